name: commit-wait
question: How much do uncertain clocks slow down writes?
measure: siteMean.mean
versus: [epaxos, raft]
summary: "write latency by the clocks' uncertainty, on five sites 20 ms apart; Raft and EPaxos, simulated"
run:
  protocol: [raft, epaxos]
  transport: sim
  topology: even-20ms
  conflict: 0
  clients: 1
  duration: 3s
  set: { run.transactions: true }
vary:
  run.epsilon: [0, 4, 7, 10, 15, 20, 25, 30]
