name: independent-clients
question: Who has the highest throughput as independent clients are added?
measure: throughput
versus: [epaxos, multipaxos]
summary: "latency and throughput of four protocols whose clients each have their own TCP connection; as if each replica had its own machine"
titles:
  forwarding: MultiPaxos with forwarding
run:
  protocol: [main, forwarding=multipaxos]
  transport: tcp
  replicas: 5
  # With a larger share, the load generator would saturate before EPaxos does.
  replica-cpu: 0.2
  paired: true
  repeat: 3
  duration: 1s
  conflict: 0.02
  set:
    run.connections: per-client
    # Like EPaxos, the leaders ask only a quorum.
    multipaxos.thrifty: true
    raft.thrifty: true
    omnipaxos.thrifty: true
    forwarding.thrifty: true
    multipaxos.ask: leader
    raft.ask: leader
    omnipaxos.ask: leader
    # These clients ask their nearest replica, which passes their requests on to the leader in batches.
    forwarding.ask: nearest
vary:
  clients: [1, 5, 25, 100, 250]
