name: client-scaling
summary: "throughput as clients are added, on five sites, simulated; nothing saturates without CPU costs: see capacity and client-saturation"
run:
  protocol: all
  transport: sim
  topology: epaxos5-aws-2020
  leader: CA
  conflict: 0.02
vary:
  clients: [1, 2, 4, 8, 16, 32]
