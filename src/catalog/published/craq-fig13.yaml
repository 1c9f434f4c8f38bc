title: "CRAQ, USENIX ATC 2009, Fig. 13: read latency by rate of writes"
paper: "J. Terrace, M. Freedman: Object Storage on CRAQ: High-throughput chain replication for read-mostly workloads, USENIX ATC 2009"
figure: "Figure 13, as its text describes it"
setup: "a chain of 3 nodes, round trips of 80 ms between any two; one object of 500 B; the reading client is beside a node that is not the tail"
inferred:
  - "the values are deduced from the text, not read off the plot. A read of the chain always goes to the tail: 80 ms. A read of CRAQ takes almost no time without writes (taken as at most 1 ms), longer as writes increase (at most 80 ms), and always asks the tail from about 15 writes per second (80 ms)"
  - "the reader is beside the middle node, where a write is dirty for 80 ms; at the head it would be for 160 ms"
  - "writes are evenly spaced, or the object would never be dirty all the time; reads do not wait for each other. So the closed form at w writes per second is 80 ms × min(1, w × 0.08 s)"
differs:
  - "reads are 5 ms apart, so one read more or less may meet each write; this moves our value by up to 3 % from the closed form"
tolerance: { share: 0.05, why: "the text names no latency but the round trip" }
unit: ms
x: writes per second
y: mean latency of a read
run: { topology: craq-atc09, workload: one-key, clients: 1, rate: 200, duration: 20s, set: { run.arrivals: fixed, valueBytes: 500 } }
series:
  - name: "Chain Replication"
    measure: { kind: latency, of: read, statistic: mean, over: mean }
    run: { protocol: chain }
    points:
      - { at: 0, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0 } } }
      - { at: 5, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.025 } } }
      - { at: 10, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.05 } } }
      - { at: 15, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.075 } } }
      - { at: 20, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.1 } } }
  - name: "CRAQ"
    measure: { kind: latency, of: read, statistic: mean, over: mean }
    run: { protocol: craq }
    points:
      - { at: 0, value: 1, readOffPlot: false, atMost: true, theory: 0, run: { set: { writes: 0 } } }
      - { at: 5, value: 80, readOffPlot: false, atMost: true, theory: 32, run: { set: { writes: 0.025 } } }
      - { at: 10, value: 80, readOffPlot: false, atMost: true, theory: 64, run: { set: { writes: 0.05 } } }
      - { at: 15, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.075 } } }
      - { at: 20, value: 80, readOffPlot: false, theory: 80, run: { set: { writes: 0.1 } } }
