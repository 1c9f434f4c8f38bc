{"name":"full-etcd","protocol":"raft","options":{"trim":1},"loads":["127.0.0.1:13503"],"durability":"fsync","replicas":["127.0.0.1:13502"]}
