name: three-zones
question: Who has the lowest latency in one region, with synced writes?
measure: siteMean.mean
versus: [epaxos, raft]
summary: "latency of three replicas that are 1 ms apart and sync every write, from a fast disk to a slow one; simulated"
titles:
  epaxos-told: EPaxos with one sync
run:
  protocol: [main, epaxos-told=epaxos]
  transport: sim
  topology: even-1ms
  replicas: 3
  durability: fsync
  # An open loop gives all protocols the same load, however long their syncs take.
  rate: 1000
  conflict: 0.02
  duration: 3s
  warmup: 200ms
  set:
    # As in the paper, a fast commit is announced before it is on disk.
    epaxos-told.fastCommit: told
vary:
  run.diskSync: [100us, 300us, 1ms, 3ms, 10ms]
