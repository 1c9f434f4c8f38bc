name: slow-replica
summary: "latency at each site while the leader or a follower is slow but does not fail; simulated"
run:
  protocol: [multipaxos, raft, omnipaxos, epaxos]
  transport: sim
  # With equal distances it does not matter which replica is slow.
  topology: even-20ms
  # In a closed loop the delayed clients would send fewer requests, and so count less.
  rate: 250
  repeat: 5
vary:
  scenario: [leader-slow, follower-slow]
