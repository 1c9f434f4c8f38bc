# paxbench serve writes this file at each start.
name: serve-omnipaxos
protocol: omnipaxos
options:
  keep: 0.01
replicas:
  - 127.0.0.1:29251
  - 127.0.0.1:29252
  - 127.0.0.1:29253
  - 127.0.0.1:29254
spares: 1
loads:
  - 127.0.0.1:29255
durability: fsync
data: .
