{"name":"journal-7","protocol":"./empty.mjs","options":{"trim":1},"loads":["127.0.0.1:17503"],"durability":"fsync","replicas":["127.0.0.1:17502"]}
