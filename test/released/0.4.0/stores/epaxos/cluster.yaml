{"name":"epaxos","protocol":"epaxos","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:31005"],"durability":"fsync","replicas":["127.0.0.1:31004","127.0.0.1:31003","127.0.0.1:31002"]}
