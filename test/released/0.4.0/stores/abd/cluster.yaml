{"name":"abd","protocol":"abd","options":{},"loads":["127.0.0.1:15253"],"durability":"fsync","replicas":["127.0.0.1:15252"]}
