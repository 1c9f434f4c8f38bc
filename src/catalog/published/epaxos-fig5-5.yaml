title: "EPaxos, SOSP 2013, Fig. 5: throughput by conflict rate, 5 replicas"
paper: "I. Moraru, D. Andersen, M. Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013"
figure: "Figure 5, 16 B commands"
setup: >-
  5 replicas in one EC2 cluster (0.4 ms round trip), open loop up to the highest throughput, no batching between replicas, replies
  after execution. Multi-Paxos and EPaxos are thrifty. A slow replica shares its machine with two busy loops
inferred:
  - "CPU: what a message costs is not printed. Here it is the same for all protocols, which share their code in the paper: the sample values of A. Charapko's model for Paxos (costs even-serial). Ratios depend on which share of the work is receiving messages, not on how fast the machine is"
  - "the speed of a slow replica is not printed. A simulated replica has one core, so beside two busy loops it gets a third of it (scenario leader-busy)"
  - "execution=hold: EPaxos executes each cycle of dependencies as a whole, and old commands go first, as in the paper"
differs:
  - "closed loop with enough clients that no replica is idle"
  - "the costs do not include finding dependencies and ordering their graph"
tolerance: { share: 0.15, why: "read off plots; CPU is a model of four numbers" }
unit: ops/s
x: replicas
y: throughput
relativeTo: "EPaxos 0 %"
# With turns that take all waiting inputs, requests can travel in waves, between which replicas are idle even with thousands of clients.
run: { topology: lan, replicas: 5, costs: even-serial, clients: 100, warmup: 500ms, duration: 2s, set: { run.batch: 1, valueBytes: 16 } }
series:
  - name: "EPaxos 0 %"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 0, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 50900, readOffPlot: true, error: 300 }
  - name: "EPaxos 2 %"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 0.02, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 48100, readOffPlot: true, error: 300 }
  - name: "EPaxos 25 %"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 0.25, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 41800, readOffPlot: true, error: 300 }
  - name: "EPaxos 100 %"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 1, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 31100, readOffPlot: true, error: 300 }
  - name: Multi-Paxos
    measure: { kind: throughput }
    run: { protocol: multipaxos, conflict: 0, set: { run.ask: leader, thrifty: true } }
    points:
      - { at: 5 replicas, value: 27100, readOffPlot: true, error: 300 }
  - name: Mencius
    measure: { kind: throughput }
    run: { protocol: mencius, conflict: 0 }
    points:
      - { at: 5 replicas, value: 41400, readOffPlot: true, error: 300 }
  - name: "EPaxos 0 % with slow replica"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 0, scenario: leader-busy, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 35600, readOffPlot: true, error: 300 }
  - name: "EPaxos 100 % with slow replica"
    measure: { kind: throughput }
    run: { protocol: epaxos, conflict: 1, scenario: leader-busy, set: { execution: hold } }
    points:
      - { at: 5 replicas, value: 20800, readOffPlot: true, error: 300 }
  - name: "Mencius with slow replica"
    measure: { kind: throughput }
    run: { protocol: mencius, conflict: 0, scenario: leader-busy }
    points:
      - { at: 5 replicas, value: 19700, readOffPlot: true, error: 300 }
  - name: "Multi-Paxos with slow leader"
    measure: { kind: throughput }
    run: { protocol: multipaxos, conflict: 0, scenario: leader-busy, set: { run.ask: leader, thrifty: true } }
    points:
      - { at: 5 replicas, value: 8500, readOffPlot: true, error: 300 }
