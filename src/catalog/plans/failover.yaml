name: failover
summary: "stalls and elections after the leader crashes or is cut off, at ten moments each, in five regions; simulated"
run:
  protocol: [multipaxos, raft, omnipaxos, epaxos]
  transport: sim
  topology: epaxos5-aws-2020
  clients: 2
  # In a closed loop all clients may wait for lost requests, so that a stall would measure their timeout.
  # At this rate, pauses of about 130 ms occur between requests anyway.
  rate: 50
  repeat: 10
  set:
    # A client that retries during the outage may get a stored reply, which would split the stall in two.
    requestTimeout: 5000
vary:
  scenario: [leader-crash, leader-isolated]
