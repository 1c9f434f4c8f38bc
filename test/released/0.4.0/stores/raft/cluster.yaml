{"name":"raft","protocol":"raft","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:20755"],"durability":"fsync","replicas":["127.0.0.1:20754","127.0.0.1:20753","127.0.0.1:20752"]}
