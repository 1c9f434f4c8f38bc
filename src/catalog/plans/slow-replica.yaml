name: slow-replica
question: Who has the lowest latency with one slow replica, counting its clients?
measure: siteMean.mean
versus: [epaxos, multipaxos]
summary: "latency at each site while the leader or a follower is slow but does not fail, with and without conflicts; simulated"
run:
  protocol: [multipaxos, raft, omnipaxos, epaxos]
  transport: sim
  # With equal distances it does not matter which replica is slow.
  topology: even-20ms
  # In a closed loop the delayed clients would send fewer requests, and so count less.
  rate: 250
  # The replica is slow during the warm-up too, so that the protocols have adapted when the measurement begins.
  warmup: 4s
  repeat: 5
vary:
  scenario: [leader-always-slow, follower-always-slow]
  conflict: [0, 0.1]
