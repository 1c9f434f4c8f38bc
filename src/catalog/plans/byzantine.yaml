name: byzantine
question: How much throughput does PBFT cost, also with tentative or signed messages?
measure: throughput
versus: [pbft, multipaxos]
summary: "latency and throughput of MultiPaxos and PBFT, also with early replies or signatures; four replicas, simulated in a LAN"
titles:
  tentative: PBFT with tentative execution
  signed: PBFT with signatures
run:
  protocol: [multipaxos, pbft, tentative=pbft, signed=pbft]
  transport: sim
  # The clients have a site without a replica, so their number and distance are the same for every size of cluster.
  topology: lan-10gbps@S7
  costs: even
  conflict: 0
  replicas: 4
  warmup: 300ms
  duration: 1s
  set: { run.ask: leader, tentative.tentative: true, signed.signatures: true }
vary:
  clients: [1, 4, 16, 64, 256]
