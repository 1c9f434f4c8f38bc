name: ycsb-clients
question: Who has the highest throughput on YCSB A as clients are added?
measure: throughput
versus: [epaxos, multipaxos]
summary: "YCSB A with 1 and 5 replicas and 1 to 30 clients in total; four protocols, in threads"
run:
  protocol: main
  workload: ycsb
  duration: 2s
  # Single live runs cannot be ranked.
  repeat: 3
  set: { mix: a }
vary:
  total-clients: [1, 2, 5, 10, 20, 30]
  replicas: [1, 5]
