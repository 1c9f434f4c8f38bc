title: "EPaxos, SOSP 2013, Fig. 4: median commit latency at 5 sites"
paper: "I. Moraru, D. Andersen, M. Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013"
figure: "Figure 4 (right), 5 wide-area replicas"
setup: >-
  5 replicas on EC2, 10 closed-loop clients beside each, updates only; Multi-Paxos led by CA; share of commands on one key as
  labelled
inferred:
  - "round trips are those that the figure prints"
  - "VA-OR (81 ms), VA-JP (190 ms) and OR-EU (172 ms) are not printed: they are read from the figure's bars of protocols that take one round trip. So EPaxos at OR and JP is not an independent test"
  - "Mencius has no conflicts, and executes commands out of order; we compare its latency at the client with the paper's commit latency"
  - "how soon an idle Mencius replica gives up its slots (skipDelay): where that matters, we run with 5 ms and with 1 s, and the range of the two results may agree at only one end"
  - "execution=hold: EPaxos executes each cycle of dependencies as a whole, and old commands go first, as in the paper"
differs:
  - "Generalized Paxos is not implemented"
tolerance: { share: 0.1, why: "the paper's own talk shows another run of this setup that is off by up to 25 ms; processing is not simulated" }
unit: ms
x: site
y: median commit latency
run: { topology: epaxos-sosp13-5, leader: CA, duration: 20s, set: { run.batch: 1 } }
series:
  - name: "EPaxos 0 %"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: log
    run: { protocol: epaxos, conflict: 0, set: { execution: hold } }
    points:
      - { at: VA, value: 81, readOffPlot: true, error: 2 }
      - { at: CA, value: 78, readOffPlot: true, error: 2 }
      - { at: OR, value: 81, readOffPlot: true, error: 2 }
      - { at: JP, value: 135, readOffPlot: true, error: 2 }
      - { at: EU, value: 151, readOffPlot: true, error: 2 }
  - name: "EPaxos 2 %"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: log
    run: { protocol: epaxos, conflict: 0.02, set: { execution: hold } }
    points:
      - { at: VA, value: 81, readOffPlot: true, error: 2 }
      - { at: CA, value: 77, readOffPlot: true, error: 2 }
      - { at: OR, value: 81, readOffPlot: true, error: 2 }
      - { at: JP, value: 135, readOffPlot: true, error: 2 }
      - { at: EU, value: 151, readOffPlot: true, error: 2 }
  - name: "EPaxos 100 %"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: conflicting
    run: { protocol: epaxos, conflict: 1, set: { execution: hold } }
    points:
      - { at: VA, value: 163, readOffPlot: true, error: 2 }
      - { at: CA, value: 155, readOffPlot: true, error: 2 }
      - { at: OR, value: 163, readOffPlot: true, error: 2 }
      - { at: JP, value: 265, readOffPlot: true, error: 2 }
      - { at: EU, value: 303, readOffPlot: true, error: 2 }
  - name: "Multi-Paxos"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: log
    run: { protocol: multipaxos, conflict: 0 }
    points:
      - { at: VA, value: 170, readOffPlot: true, error: 2 }
      - { at: CA, value: 85, readOffPlot: true, error: 2 }
      - { at: OR, value: 107, readOffPlot: true, error: 2 }
      - { at: JP, value: 211, readOffPlot: true, error: 2 }
      - { at: EU, value: 250, readOffPlot: true, error: 2 }
  - name: "Mencius best"
    measure: { kind: latency, of: response, statistic: p50, over: site, inputs: [{ name: "skips after 5 ms", run: {} }, { name: "after 1 s", run: { set: { skipDelay: 1000 } } }] }
    run: { protocol: mencius, conflict: 0, set: { outOfOrder: true } }
    points:
      - { at: VA, value: 128, readOffPlot: true, error: 2 }
      - { at: CA, value: 130, readOffPlot: true, error: 2 }
      - { at: OR, value: 130, readOffPlot: true, error: 2 }
      - { at: JP, value: 132, readOffPlot: true, error: 2 }
      - { at: EU, value: 173, readOffPlot: true, error: 2 }
  - name: "Mencius worst"
    measure: { kind: latency, of: response, statistic: p50, over: site }
    theory: log
    run: { protocol: mencius, conflict: 0, set: { outOfOrder: true } }
    points:
      - { at: VA, value: 205, readOffPlot: true, error: 2, run: { topology: "epaxos-sosp13-5@VA" } }
      - { at: CA, value: 175, readOffPlot: true, error: 2, run: { topology: "epaxos-sosp13-5@CA" } }
      - { at: OR, value: 173, readOffPlot: true, error: 2, run: { topology: "epaxos-sosp13-5@OR" } }
      - { at: JP, value: 282, readOffPlot: true, error: 2, run: { topology: "epaxos-sosp13-5@JP" } }
      - { at: EU, value: 284, readOffPlot: true, error: 2, run: { topology: "epaxos-sosp13-5@EU" } }
