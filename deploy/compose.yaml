# Three replicas and two loads on one machine, each in a container of its own. From the project's root:
#   docker compose -f deploy/compose.yaml up -d --build
#   docker compose -f deploy/compose.yaml run --rm run
#   docker compose -f deploy/compose.yaml down --volumes
name: paxbench

x-node: &node
  image: paxbench
  pull_policy: never
  volumes:
    - ./compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro
  networks: [cluster]
  init: true

services:
  replica-0:
    <<: *node
    # For all services: two builds of one image at once fail.
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    command: [replica, --cluster, /etc/paxbench/cluster.yaml, --id, "0"]
    volumes:
      - ./compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro
      - journal-0:/var/lib/paxbench
  replica-1:
    <<: *node
    command: [replica, --cluster, /etc/paxbench/cluster.yaml, --id, "1"]
    volumes:
      - ./compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro
      - journal-1:/var/lib/paxbench
  replica-2:
    <<: *node
    command: [replica, --cluster, /etc/paxbench/cluster.yaml, --id, "2"]
    volumes:
      - ./compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro
      - journal-2:/var/lib/paxbench
  load-0:
    <<: *node
    command: [load, --cluster, /etc/paxbench/cluster.yaml, --id, "0"]
  load-1:
    <<: *node
    command: [load, --cluster, /etc/paxbench/cluster.yaml, --id, "1"]
  # Not started by "up": a run is asked for, with flags of its own after the name if needed.
  run:
    <<: *node
    profiles: [run]
    command: [run, --cluster, /etc/paxbench/cluster.yaml, --duration, 10s, --clients, "10"]
    volumes:
      - ./compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro
      - results:/var/lib/paxbench

# It is unreachable from outside, because its traffic is not encrypted.
networks:
  cluster:
    internal: true

volumes:
  journal-0:
  journal-1:
  journal-2:
  results:
