# paxbench serve writes this file at each start.
name: serve-atlas
protocol: atlas
options:
  keep: 0.01
replicas:
  - 127.0.0.1:14751
  - 127.0.0.1:14752
  - 127.0.0.1:14753
spares: 0
loads:
  - 127.0.0.1:14754
durability: fsync
data: .
