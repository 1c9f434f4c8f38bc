{"name":"atlas","protocol":"atlas","options":{"trim":1,"keep":0.01},"loads":["127.0.0.1:16755"],"durability":"fsync","replicas":["127.0.0.1:16754","127.0.0.1:16753","127.0.0.1:16752"]}
