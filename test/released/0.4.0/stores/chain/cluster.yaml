{"name":"chain","protocol":"chain","options":{"keep":0.01},"loads":["127.0.0.1:19255"],"durability":"fsync","replicas":["127.0.0.1:19254","127.0.0.1:19253","127.0.0.1:19252"]}
