name: cross-group
question: How much slower are transactions that span several groups of replicas?
measure: siteMean.mean
versus: [epaxos, raft]
summary: "latency and throughput by share of cross-group transactions, without conflicts; four groups on five sites, simulated"
run:
  protocol: [raft, epaxos]
  transport: sim
  topology: epaxos5-aws-2020
  partitions: 4
  workload: list-append
  set: { keys: 1000000000, operations: 2, readOnly: 0 }
vary:
  crossGroup: [0, 0.25, 0.5, 0.75, 1]
# Where chance decides how far a transaction travels, it takes about 10,000 of them to stay well within 1 % of the closed form.
longer:
  - { at: {}, duration: 60s }
