{"name":"swiftpaxos","protocol":"swiftpaxos","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:13755"],"durability":"fsync","replicas":["127.0.0.1:13754","127.0.0.1:13753","127.0.0.1:13752"]}
