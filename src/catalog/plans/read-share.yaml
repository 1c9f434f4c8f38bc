name: read-share
question: Which kind of read gives the highest throughput as reads get more common?
measure: throughput
summary: "throughput by share of reads and kind of read, on five CPU-bound replicas; Raft, simulated"
run:
  protocol: raft
  transport: sim
  costs: even
  replicas: 5
  clients: 20
  warmup: 1s
  duration: 2s
  # With batches, the result would depend on how many requests share a command.
  # Without short random pauses, requests can travel in waves, between which the leader is idle.
  set: { run.batch: 1, run.think: 0.05 }
vary:
  reads: [0, 0.5, 0.75, 0.9, 0.95, 1]
  read-by: [log, index, lease, quorum, local]
# Without reads, all kinds are level, and showing that takes more requests.
longer:
  - { at: { reads: 0 }, duration: 6s }
