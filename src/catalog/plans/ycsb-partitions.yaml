name: ycsb-partitions
question: Who has the highest throughput on the YCSB workloads with partitions?
measure: throughput
summary: "YCSB A to F with 1, 3 and 5 replicas and 1, 3 and 5 partitions; four protocols, simulated in a LAN with CPU costs"
run:
  protocol: [multipaxos, omnipaxos, raft, epaxos]
  transport: sim
  topology: lan
  # On one machine the groups would share its cores, so the figures would show the machine.
  costs: even-serial
  spread: true
  workload: ycsb
  clients: 30
  duration: 250ms
  # The clients start within 100 ms, and a request takes less than 30 ms.
  warmup: 150ms
vary:
  partitions: [1, 3, 5]
  replicas: [1, 3, 5]
  mix: [a, b, c, d, e, f]
