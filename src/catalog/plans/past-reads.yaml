name: past-reads
question: How much throughput is gained if reads may see slightly old data?
measure: throughput
summary: "throughput by share of reads, with reads that are 100 ms stale, on five CPU-bound replicas; Raft, simulated"
run:
  protocol: raft
  transport: sim
  costs: even-serial
  replicas: 5
  clients: 20
  warmup: 200ms
  duration: 300ms
  set: { run.staleness: 100ms }
vary:
  reads: [0.5, 0.75, 0.9, 0.95, 1]
  read-by: [log, lease, snapshot]
