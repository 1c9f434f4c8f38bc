title: "EPaxos, SOSP 2013, Fig. 4: median commit latency at 3 sites"
paper: "I. Moraru, D. Andersen, M. Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013"
figure: "Figure 4 (left), 3 wide-area replicas"
setup: >-
  3 replicas on EC2, 10 closed-loop clients beside each, updates only; Multi-Paxos led by CA; share of commands on one key as
  labelled
inferred:
  - "round trips are those that the figure prints"
  - "Mencius has no conflicts, and executes commands out of order; we compare its latency at the client with the paper's commit latency"
  - "how soon an idle Mencius replica gives up its slots (skipDelay): where that matters, we run with 5 ms and with 1 s, and the range of the two results may agree at only one end"
  - "execution=hold: EPaxos executes each cycle of dependencies as a whole, and old commands go first, as in the paper"
differs:
  - "Generalized Paxos is not implemented"
  - "Mencius imbalanced: EU has no clients here. In the paper, its clients send at half the rate, so we leave out its bar"
tolerance: { share: 0.1, why: "the paper's own talk shows another run of this setup that is off by up to 25 ms; processing is not simulated" }
unit: ms
x: site
y: median commit latency
run: { topology: epaxos-sosp13-3, leader: CA, duration: 20s, set: { run.batch: 1 } }
series:
  - name: "EPaxos 100 %"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: conflicting
    run: { protocol: epaxos, conflict: 1, set: { execution: hold } }
    points:
      - { at: CA, value: 87, readOffPlot: true, error: 2 }
      - { at: VA, value: 87, readOffPlot: true, error: 2 }
      - { at: EU, value: 95, readOffPlot: true, error: 2 }
  - name: "Multi-Paxos"
    measure: { kind: latency, of: commit, statistic: p50, over: site }
    theory: log
    run: { protocol: multipaxos, conflict: 0 }
    points:
      - { at: CA, value: 87, readOffPlot: true, error: 2 }
      - { at: VA, value: 173, readOffPlot: true, error: 2 }
      - { at: EU, value: 254, readOffPlot: true, error: 2 }
  - name: "Mencius balanced"
    measure: { kind: latency, of: response, statistic: p50, over: site }
    run: { protocol: mencius, conflict: 0, set: { outOfOrder: true } }
    points:
      - { at: CA, value: 87, readOffPlot: true, error: 2 }
      - { at: VA, value: 87, readOffPlot: true, error: 2 }
      - { at: EU, value: 95, readOffPlot: true, error: 2 }
  - name: "Mencius imbalanced"
    measure: { kind: latency, of: response, statistic: p50, over: site, inputs: [{ name: "skips after 5 ms", run: {} }, { name: "after 1 s", run: { set: { skipDelay: 1000 } } }] }
    theory: log
    run: { protocol: mencius, conflict: 0, set: { outOfOrder: true }, topology: "epaxos-sosp13-3@CA+VA" }
    points:
      - { at: CA, value: 162, readOffPlot: true, error: 2 }
      - { at: VA, value: 95, readOffPlot: true, error: 2 }
