# paxbench serve writes this file at each start.
name: serve-epaxos
protocol: epaxos
options:
  keep: 0.01
replicas:
  - 127.0.0.1:28001
  - 127.0.0.1:28002
  - 127.0.0.1:28003
spares: 0
loads:
  - 127.0.0.1:28004
durability: fsync
data: .
