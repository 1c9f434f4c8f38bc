name: client-scaling-live
question: Who has the highest throughput as clients are added?
measure: throughput
versus: [epaxos, multipaxos]
summary: "latency and throughput of four protocols, from light load to saturation; over TCP, as if each replica had its own machine"
titles:
  epaxos-whole: EPaxos with whole batches
run:
  protocol: [main, epaxos-whole=epaxos]
  transport: tcp
  replicas: 5
  # With a larger share, the load generator would saturate before any replica does.
  replica-cpu: 0.2
  paired: true
  repeat: 3
  duration: 1s
  conflict: 0.02
  set:
    # Like EPaxos, the leaders ask only a quorum.
    multipaxos.thrifty: true
    raft.thrifty: true
    omnipaxos.thrifty: true
    # By default, requests on a hot key get commands of their own. The code of EPaxos' authors keeps batches whole.
    epaxos-whole.split: never
vary:
  clients: [1, 50, 500, 2000]
