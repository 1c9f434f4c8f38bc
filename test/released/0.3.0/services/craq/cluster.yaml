# paxbench serve writes this file at each start.
name: serve-craq
protocol: craq
options:
  keep: 0.01
replicas:
  - 127.0.0.1:15001
  - 127.0.0.1:15002
  - 127.0.0.1:15003
spares: 0
loads:
  - 127.0.0.1:15004
durability: fsync
data: .
