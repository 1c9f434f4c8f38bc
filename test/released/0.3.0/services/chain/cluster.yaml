# paxbench serve writes this file at each start.
name: serve-chain
protocol: chain
options:
  keep: 0.01
replicas:
  - 127.0.0.1:23751
  - 127.0.0.1:23752
  - 127.0.0.1:23753
spares: 0
loads:
  - 127.0.0.1:23754
durability: fsync
data: .
