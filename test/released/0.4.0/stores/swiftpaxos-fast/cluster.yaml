{"name":"swiftpaxos-fast","protocol":"swiftpaxos","options":{"trim":1},"loads":["127.0.0.1:28005"],"durability":"fsync","replicas":["127.0.0.1:28004","127.0.0.1:28003","127.0.0.1:28002"]}
