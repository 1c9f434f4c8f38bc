# This replaces the ConfigMap of deploy/kubernetes/cluster.yaml. Apply it before the replicas first start.
apiVersion: v1
kind: ConfigMap
metadata:
  name: paxbench
data:
  cluster.yaml: |
    name: kubernetes
    protocol: raft
    replicas:
      - paxbench-replica-0.paxbench:7000
      - paxbench-replica-1.paxbench:7000
      - paxbench-replica-2.paxbench:7000
    partitions: 3
    manager:
      replicas:
        - paxbench-manager-0.paxbench:7000
        - paxbench-manager-1.paxbench:7000
        - paxbench-manager-2.paxbench:7000
    loads:
      - paxbench-load-0.paxbench:7000
      - paxbench-load-1.paxbench:7000
    durability: fsync
    data: /var/lib/paxbench
    tls:
      ca: /etc/paxbench/tls/ca.pem
      cert: /etc/paxbench/tls/node.pem
      key: /etc/paxbench/tls/node.key
