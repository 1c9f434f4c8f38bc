name: capacity
question: Who has the highest throughput in a data centre?
measure: throughput
# This holds for cores of full speed. At a fifth of a core it becomes 50 ms.
latencyBound: 10ms
summary: "the highest throughput of four protocols, with small and large values; over TCP, as if each replica had its own machine"
titles:
  epaxos-whole: EPaxos with whole batches
run:
  protocol: [multipaxos, raft, omnipaxos, epaxos, epaxos-whole=epaxos]
  transport: tcp
  replicas: 5
  # With a larger share, the load generator would saturate before any replica does.
  replica-cpu: 0.2
  paired: true
  repeat: 3
  duration: 2500ms
  conflict: 0.02
  set:
    # Like EPaxos, the leaders ask only a quorum. All clients ask the nearest replica, which saves a leader work.
    multipaxos.thrifty: true
    raft.thrifty: true
    omnipaxos.thrifty: true
    # By default, requests on a hot key get commands of their own. The code of EPaxos' authors keeps batches whole.
    epaxos-whole.split: never
vary:
  # The sweep begins in the middle, and runs only the loads that it needs to enclose the bound.
  clients: [2, 10, 50, 220, 800, 3200, 10000]
  valueBytes: [16, 4096]
