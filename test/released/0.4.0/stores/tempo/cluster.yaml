{"name":"tempo","protocol":"tempo","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:10005"],"durability":"fsync","replicas":["127.0.0.1:10004","127.0.0.1:10003","127.0.0.1:10002"]}
