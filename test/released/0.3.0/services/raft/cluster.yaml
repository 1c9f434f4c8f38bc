# paxbench serve writes this file at each start.
name: serve-raft
protocol: raft
options:
  keep: 0.01
replicas:
  - 127.0.0.1:30001
  - 127.0.0.1:30002
  - 127.0.0.1:30003
  - 127.0.0.1:30004
spares: 1
loads:
  - 127.0.0.1:30005
durability: fsync
data: .
