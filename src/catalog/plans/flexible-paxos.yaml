name: flexible-paxos
question: How does latency depend on how many replicas must accept a write?
measure: siteMean.mean
versus: [paxos-2b, multipaxos]
summary: "Flexible Paxos with phase-2 quorums of 1 to 5: MultiPaxos (also with votes sent to all), Raft and Omni-Paxos; simulated"
titles:
  paxos-2b: MultiPaxos with votes to all
run:
  protocol: [multipaxos, paxos-2b=multipaxos, raft, omnipaxos]
  transport: sim
  topology: epaxos5-aws-2020
  leader: CA
  clients: 1
  set:
    paxos-2b.tellAll: true
vary:
  phase2Quorum: [1, 2, 3, 4, 5]
