{"name":"mencius","protocol":"mencius","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:11755"],"durability":"fsync","replicas":["127.0.0.1:11754","127.0.0.1:11753","127.0.0.1:11752"]}
