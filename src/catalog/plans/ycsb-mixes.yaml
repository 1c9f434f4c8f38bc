name: ycsb-mixes
question: Who has the highest throughput on each of the YCSB workloads?
measure: throughput
summary: "YCSB A to F with 1, 3 and 5 replicas and 10 clients in total; four protocols, in threads"
run:
  protocol: main
  workload: ycsb
  total-clients: 10
  duration: 2s
  # Single live runs cannot be ranked.
  repeat: 3
vary:
  mix: [a, b, c, d, e, f]
  replicas: [1, 3, 5]
