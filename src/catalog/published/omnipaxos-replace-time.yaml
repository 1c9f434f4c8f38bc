title: "Omni-Paxos, EuroSys 2023, Fig. 9: how long throughput is reduced while servers are replaced"
paper: "H. Ng, S. Haridi, P. Carbone: Omni-Paxos: Breaking the Barriers of Partial Connectivity, EuroSys 2023"
figure: "Figure 9, in the words of the README of the artifact (haraldng/omnipaxos-artifacts), claim C3"
setup: >-
  5 servers of 8 in one region of Google Cloud, e2-standard-8; each begins with a log of 5,000,000 entries of 8 bytes; 500 or 50,000
  proposals in flight from one client; throughput in windows of 5 s; one server, or three, replaced at once
inferred:
  - "the bandwidth of a server is not printed: our result is a range from network cards of 100 Mbit/s to those of 10 Gbit/s"
  - "CPU: the costs are not printed; here they are the sample values of A. Charapko's model for Paxos (costs even)"
differs:
  - "Omni-Paxos has an election timeout of 10 s, because loading the state through a slow card would otherwise depose its first leader"
  - "new members get the executed state as a snapshot, not entry by entry: 40 MB, as much as 5,000,000 entries of 8 bytes"
  - "500 closed-loop clients that read: a read goes through the log like a write, and the state keeps its size. The first leader is not replaced"
  - "throughput in windows of 0.1 s: reduced as long as it is below nine tenths of what it was"
  - "with a snapshot Raft stays far below the paper's bounds, so they say little about it. Over fast links the snapshot arrives sooner, but meanwhile the leader has less CPU time for clients"
  - "Omni-Paxos' new members get the state from followers, which have CPU time to spare. A snapshot comes over one link, so a change is not up to 8 times faster than in Raft, as it is in the paper"
tolerance: { share: 0, why: "the paper has bounds" }
unit: s
x: replaced
y: time
run: { replicas: 5, costs: even, clients: 100, duration: 8s, workload: ycsb, set: { mix: c, records: 40000, run.ask: leader, run.batch: 1 } }
series:
  - name: "Omni-Paxos, reduced"
    measure:
      kind: change
      of: reduced
      inputs: [{ name: 100 Mbit/s, run: { topology: lan-100mbps, duration: 12s } }, { name: 10 Gbit/s, run: { topology: lan-10gbps } }]
    run: { protocol: omnipaxos, set: { electionTimeout: 10000 } }
    points:
      - { at: one server, value: 15, readOffPlot: false, atMost: true, run: { scenario: replace-one, spares: 1 } }
      - { at: a majority, value: 15, readOffPlot: false, atMost: true, run: { scenario: replace-majority, spares: 3 } }
  - name: "Raft, reduced"
    measure:
      kind: change
      of: reduced
      inputs: [{ name: 100 Mbit/s, run: { topology: lan-100mbps, duration: 50s } }, { name: 10 Gbit/s, run: { topology: lan-10gbps } }]
    run: { protocol: raft, set: { preVote: false, checkQuorum: false } }
    points:
      - { at: one server, value: 55, readOffPlot: false, atMost: true, run: { scenario: replace-one, spares: 1 } }
      - { at: a majority, value: 120, readOffPlot: false, atMost: true, run: { scenario: replace-majority, spares: 3 } }
  - name: "Raft, down"
    measure:
      kind: change
      of: stall
      inputs: [{ name: 100 Mbit/s, run: { topology: lan-100mbps, duration: 50s } }, { name: 10 Gbit/s, run: { topology: lan-10gbps } }]
    run: { protocol: raft, set: { preVote: false, checkQuorum: false } }
    points:
      - { at: a majority, value: 40, readOffPlot: false, atMost: true, run: { scenario: replace-majority, spares: 3 } }
