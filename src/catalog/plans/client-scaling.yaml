name: client-scaling
question: Who has the lowest tail latency between regions as clients are added?
measure: siteMean.p99
versus: [epaxos, multipaxos]
summary: "p99 latency and throughput as more clients contend for one key, on five sites, simulated; see also client-scaling-live"
run:
  protocol: [all, swiftpaxos]
  transport: sim
  topology: epaxos5-aws-2020
  leader: CA
  conflict: 0.02
vary:
  clients: [1, 2, 4, 8, 16, 32]
