name: ycsb-partition-clients
question: Who has the highest throughput on YCSB A with 1, 3 and 5 partitions?
measure: throughput
versus: [epaxos, multipaxos]
summary: "YCSB A with 1 to 30 clients per replica and 1, 3 and 5 partitions; four protocols, simulated in a LAN with CPU costs"
run:
  protocol: [multipaxos, omnipaxos, raft, epaxos]
  transport: sim
  topology: lan
  costs: even-serial
  spread: true
  workload: ycsb
  duration: 250ms
  # The clients start within 100 ms, and a request takes less than 30 ms.
  warmup: 150ms
  set: { mix: a }
vary:
  clients: [1, 2, 5, 10, 15, 20, 25, 30]
  partitions: [1, 3, 5]
