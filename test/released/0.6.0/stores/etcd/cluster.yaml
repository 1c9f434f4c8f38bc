{"name":"etcd","protocol":"raft","options":{"trim":1},"loads":["127.0.0.1:23003"],"durability":"fsync","replicas":["127.0.0.1:23002"]}
