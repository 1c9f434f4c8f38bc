name: ycsb-reads
question: Which kind of read gives the highest throughput on YCSB B and C?
measure: throughput
summary: "YCSB B and C with five kinds of read; the protocols with a leader, over TCP with fsync"
run:
  protocol: [multipaxos, raft, omnipaxos]
  workload: ycsb
  transport: tcp
  durability: fsync
  clients: 30
  duration: 3s
  # Single live runs cannot be ranked.
  repeat: 3
vary:
  read-by: [log, index, lease, quorum, local]
  mix: [b, c]
