# The cluster of compose.yaml.
name: compose
protocol: raft
replicas: ["replica-0:7000", "replica-1:7000", "replica-2:7000"]
partitions: 3
manager:
  replicas: ["manager-0:7000", "manager-1:7000", "manager-2:7000"]
loads: ["load-0:7000", "load-1:7000"]
durability: fsync
data: /var/lib/paxbench
# On a network that Compose makes for these containers alone.
insecure: true
