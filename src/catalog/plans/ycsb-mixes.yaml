name: ycsb-mixes
question: Who has the highest throughput on each of the YCSB workloads?
measure: throughput
summary: "YCSB A to F with 1, 3 and 5 replicas and 10 clients in total; four protocols, in threads"
run:
  protocol: main
  workload: ycsb
  total-clients: 10
  # Warm-ups take most of the time, and the plan must fit into half an hour on two cores.
  duration: 1s
  # Single live runs cannot be ranked.
  repeat: 3
vary:
  mix: [a, b, c, d, e, f]
  replicas: [1, 3, 5]
