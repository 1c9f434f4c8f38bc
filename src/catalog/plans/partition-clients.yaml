name: partition-clients
summary: "YCSB A with 1 to 30 clients per site and 1, 3 and 5 partitions; Raft in a LAN, simulated with CPU costs"
run:
  protocol: raft
  transport: sim
  topology: lan
  costs: even-serial
  spread: true
  workload: ycsb
  duration: 500ms
  warmup: 250ms
  set: { mix: a }
vary:
  clients: [1, 2, 5, 10, 15, 20, 25, 30]
  partitions: [1, 3, 5]
