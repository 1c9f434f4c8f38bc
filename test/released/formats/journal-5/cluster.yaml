{"name":"journal-5","protocol":"raft","options":{"trim":1},"loads":["127.0.0.1:18005"],"durability":"fsync","replicas":["127.0.0.1:18004","127.0.0.1:18003","127.0.0.1:18002"]}
