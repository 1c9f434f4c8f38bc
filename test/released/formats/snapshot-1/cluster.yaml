{"name":"writes","protocol":"raft","options":{"trim":1},"loads":["127.0.0.1:16253"],"durability":"fsync","replicas":["127.0.0.1:16252"]}
