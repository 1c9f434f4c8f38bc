name: variants
question: Which variant of the protocols has the lowest latency as conflicts rise?
measure: siteMean.mean
summary: "eight protocols as conflicts rise, plus Atlas with f=2, out-of-order Mencius, votes sent to all and Flexible Paxos; simulated"
titles:
  atlas-f2: Atlas with f=2
  mencius-ooo: Mencius out of order
  paxos-2b: MultiPaxos with votes to all
  paxos-flexible: Flexible Paxos
run:
  protocol: [atlas, chain, craq, epaxos, mencius, multipaxos, omnipaxos, raft, atlas-f2=atlas, mencius-ooo=mencius, paxos-2b=multipaxos, paxos-flexible=multipaxos]
  transport: sim
  topology: epaxos5-aws-2020
  leader: CA
  set:
    atlas-f2.f: 2
    mencius-ooo.outOfOrder: true
    paxos-2b.tellAll: true
    paxos-flexible.phase2Quorum: 2
vary:
  conflict: [0, 0.02, 0.1, 0.3, 0.5, 1]
