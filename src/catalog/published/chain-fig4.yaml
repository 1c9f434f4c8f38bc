title: "Chain Replication, OSDI 2004, Fig. 4: throughput by share of updates"
paper: "R. van Renesse, F. Schneider: Chain Replication for Supporting High Throughput and Availability, OSDI 2004"
figure: "Figure 4, the curve of the chain; itself a simulation"
setup: >-
  25 closed-loop clients; a message takes 1 ms, a query 5 ms at the tail, an update 50 ms at the head and 20 ms at each other
  server. With a share u of updates the head allows 1000 / 50u requests per second, and the tail 1000 / (5(1 − u) + 20u); the closed
  form is the smaller one
differs:
  - "three servers; the paper has one curve for 2, 3 and 10"
  - "heartbeats are a minute apart, because the paper has none; they would wait behind a second of updates, and each writes a record"
  - "the seed may draw slightly more queries than their share, so throughput can exceed the closed form although the head is the bottleneck"
  - "the curves of primary/backup and of the weak variants are not run"
tolerance: { share: 0.02, why: "all constants are printed; which requests are updates is random" }
unit: ops/s
x: updates, %
y: throughput
run:
  protocol: chain
  topology: chain-osdi04
  costs: chain-osdi04
  durability: wal
  clients: 25
  conflict: 0
  warmup: 10s
  duration: 600s
  set: { run.batch: 1, heartbeat: 60000, suspect: 600000 }
series:
  - name: "Chain Replication"
    measure: { kind: throughput }
    points:
      - { at: 0, value: 200, readOffPlot: true, error: 3, theory: 200, run: { set: { reads: 1 } } }
      - { at: 3, value: 183, readOffPlot: true, error: 3, theory: 183.5, run: { set: { reads: 0.97 } } }
      - { at: 6, value: 169, readOffPlot: true, error: 3, theory: 169.5, run: { set: { reads: 0.94 } } }
      - { at: 9, value: 157, readOffPlot: true, error: 3, theory: 157.5, run: { set: { reads: 0.91 } } }
      - { at: 12, value: 147, readOffPlot: true, error: 3, theory: 147.1, run: { set: { reads: 0.88 } } }
      - { at: 15, value: 133, readOffPlot: true, error: 3, theory: 133.3, run: { set: { reads: 0.85 } } }
      - { at: 18, value: 110, readOffPlot: true, error: 3, theory: 111.1, run: { set: { reads: 0.82 } } }
      - { at: 21, value: 94, readOffPlot: true, error: 3, theory: 95.2, run: { set: { reads: 0.79 } } }
      - { at: 24, value: 84, readOffPlot: true, error: 3, theory: 83.3, run: { set: { reads: 0.76 } } }
