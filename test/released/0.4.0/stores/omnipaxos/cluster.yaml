{"name":"omnipaxos","protocol":"omnipaxos","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:11005"],"durability":"fsync","replicas":["127.0.0.1:11004","127.0.0.1:11003","127.0.0.1:11002"]}
