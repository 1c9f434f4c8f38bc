name: client-saturation
question: Who has the highest throughput once the replicas' CPUs are the limit?
measure: throughput
versus: [epaxos, multipaxos]
summary: "latency and throughput up to saturation, with few and many conflicts; eight protocols, simulated in a LAN with CPU costs"
run:
  protocol: [atlas, chain, craq, epaxos, mencius, multipaxos, omnipaxos, raft]
  transport: sim
  topology: lan
  replicas: 5
  # All protocols pay the same for a message, so the curves differ by what the protocols send. These costs allow no
  # batches, with which the knees would come at hundreds of clients and most commands would conflict at either rate.
  costs: even-serial
  duration: 500ms
  warmup: 250ms
  # Like EPaxos, the leaders ask only a quorum.
  set: { multipaxos.thrifty: true, raft.thrifty: true, omnipaxos.thrifty: true }
vary:
  clients: [1, 2, 4, 8, 16, 32]
  conflict: [0.02, 1]
