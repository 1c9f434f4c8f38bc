{"name":"multipaxos","protocol":"multipaxos","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:21505"],"durability":"fsync","replicas":["127.0.0.1:21504","127.0.0.1:21503","127.0.0.1:21502"]}
