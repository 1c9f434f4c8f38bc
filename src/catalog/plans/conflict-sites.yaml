name: conflict-sites
question: Who has the lowest latency with 3, 5 and 7 regions as conflicts rise?
measure: siteMean.mean
versus: [epaxos, multipaxos]
summary: "latency as conflicts rise, for eight protocols on the first 3, 5 and 7 of twenty sites; simulated"
run:
  protocol: [atlas, chain, craq, epaxos, mencius, multipaxos, omnipaxos, raft]
  transport: sim
  topology: fantoch-gcp-20
vary:
  conflict: [0, 0.02, 0.1, 0.3, 0.5, 1]
  replicas: [3, 5, 7]
