{"name":"craq","protocol":"craq","options":{"keep":0.01},"loads":["127.0.0.1:20255"],"durability":"fsync","replicas":["127.0.0.1:20254","127.0.0.1:20253","127.0.0.1:20252"]}
