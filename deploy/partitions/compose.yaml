# The nodes of ../compose.yaml with three partitions, and three nodes of the manager. From the project's root:
#   docker compose -f deploy/compose.yaml -f deploy/partitions/compose.yaml up -d --build
# Compose resolves paths from the folder of the first file. The name differs, so that the volumes of one group stay as they are.
name: paxbench-partitions

x-manager: &manager
  image: paxbench
  pull_policy: never
  networks: [cluster]
  init: true

# This replaces the mount at the same path.
x-partitioned: &partitioned
  volumes:
    - &cluster ./partitions/compose-cluster.yaml:/etc/paxbench/cluster.yaml:ro

services:
  replica-0: *partitioned
  replica-1: *partitioned
  replica-2: *partitioned
  load-0: *partitioned
  load-1: *partitioned
  run: *partitioned
  manager-0:
    <<: *manager
    command: [manager, --cluster, /etc/paxbench/cluster.yaml, --id, "0"]
    volumes: [*cluster, "manager-0:/var/lib/paxbench"]
  manager-1:
    <<: *manager
    command: [manager, --cluster, /etc/paxbench/cluster.yaml, --id, "1"]
    volumes: [*cluster, "manager-1:/var/lib/paxbench"]
  manager-2:
    <<: *manager
    command: [manager, --cluster, /etc/paxbench/cluster.yaml, --id, "2"]
    volumes: [*cluster, "manager-2:/var/lib/paxbench"]

volumes:
  manager-0:
  manager-1:
  manager-2:
