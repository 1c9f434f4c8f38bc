{"name":"machine","protocol":"raft","options":{"trim":1},"loads":["127.0.0.1:21253"],"durability":"fsync","replicas":["127.0.0.1:21252"],"machine":"./dice.mjs"}
