# paxbench serve writes this file at each start.
name: serve-mencius
protocol: mencius
options:
  keep: 0.01
replicas:
  - 127.0.0.1:13251
  - 127.0.0.1:13252
  - 127.0.0.1:13253
spares: 0
loads:
  - 127.0.0.1:13254
durability: fsync
data: .
