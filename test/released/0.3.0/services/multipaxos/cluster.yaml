# paxbench serve writes this file at each start.
name: serve-multipaxos
protocol: multipaxos
options:
  keep: 0.01
replicas:
  - 127.0.0.1:24751
  - 127.0.0.1:24752
  - 127.0.0.1:24753
  - 127.0.0.1:24754
spares: 1
loads:
  - 127.0.0.1:24755
durability: fsync
data: .
