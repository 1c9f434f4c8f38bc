{
  "name": "fixture",
  "protocol": "raft",
  "replicas": ["127.0.0.1:17500"],
  "partitions": [{}, { "from": "m" }],
  "manager": { "replicas": ["127.0.0.1:17501"] },
  "loads": ["127.0.0.1:17502"],
  "durability": "fsync"
}
