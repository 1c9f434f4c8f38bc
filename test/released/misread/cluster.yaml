name: 2024.10
protocol: raft
replicas: [127.0.0.1:17510]
partitions: [{}, { from: 00250 }, { from: 00500 }]
manager: { replicas: [127.0.0.1:17511] }
loads: [127.0.0.1:17512]
durability: fsync
data: 01
