name: read-share
summary: "throughput by share of reads and kind of read: five replicas whose CPUs are the limit; Raft, simulated"
run:
  protocol: raft
  transport: sim
  costs: even
  replicas: 5
  clients: 20
  warmup: 1s
  duration: 2s
  # Else clients that march in step share commands, and how well they keep step decides.
  set: { batch: 1 }
vary:
  reads: [0, 0.5, 0.75, 0.9, 0.95, 1]
  read-by: [log, index, lease, quorum, local]
