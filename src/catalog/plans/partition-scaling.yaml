name: partition-scaling
question: How does throughput grow as the keys are split among more groups?
measure: throughput
versus: [epaxos, multipaxos]
summary: "throughput of 1 to 64 groups on nodes of their own; four protocols, simulated in a LAN with CPU costs"
run:
  protocol: [multipaxos, omnipaxos, raft, epaxos]
  transport: sim
  topology: lan
  costs: even-serial
  spread: true
  # A shared key would lie in one range, and that group would limit all others.
  conflict: 0
  # These clients saturate 64 groups. With fewer groups they only wait longer.
  clients: 512
  duration: 250ms
  warmup: 250ms
vary:
  partitions: [1, 2, 4, 8, 16, 32, 64]
