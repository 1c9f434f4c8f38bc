title: "Atlas, EuroSys 2020, Fig. 4: share of the fast path by conflict rate"
paper: "V. Enes, C. Baquero, T. Rezende, A. Gotsman, M. Perrin, P. Sutra: State-Machine Replication for Planet-Scale Systems, EuroSys 2020"
figure: "Figure 4"
setup: "3, 5 and 7 sites for f = 1, 2 and 3; one closed-loop client beside each replica; a share of commands on one key, 100 B"
inferred:
  - "regions and round trips: the first 3, 5 or 7 regions of Figure 5"
  - "execution=hold: Atlas and EPaxos execute whole components, as first published, without the pruning of EPaxos Revisited"
tolerance: { share: 0.1, why: "which commands are concurrent depends on the round trips, which are inferred" }
unit: "%"
x: commands on one key, %
y: fast path
run: { clients: 1, duration: 100s, set: { run.batch: 1, valueBytes: 100 } }
series:
  - name: "Atlas f=1"
    measure: { kind: fastPath }
    run: { protocol: atlas, replicas: 3, topology: "atlas-gcp-13@0+1+2", set: { execution: hold, f: 1 } }
    points:
      - { at: 0, value: 100, readOffPlot: true, error: 1, run: { conflict: 0 } }
      - { at: 10, value: 100, readOffPlot: true, error: 1, run: { conflict: 0.1 } }
      - { at: 20, value: 100, readOffPlot: true, error: 1, run: { conflict: 0.2 } }
      - { at: 40, value: 100, readOffPlot: true, error: 1, run: { conflict: 0.4 } }
      - { at: 60, value: 100, readOffPlot: true, error: 1, run: { conflict: 0.6 } }
      - { at: 80, value: 100, readOffPlot: true, error: 1, run: { conflict: 0.8 } }
      - { at: 100, value: 100, readOffPlot: true, error: 1, run: { conflict: 1 } }
  - name: "Atlas f=2"
    measure: { kind: fastPath }
    run: { protocol: atlas, replicas: 5, topology: "atlas-gcp-13@0+1+2+3+4", set: { execution: hold, f: 2 } }
    points:
      - { at: 0, value: 100, readOffPlot: true, error: 1, run: { conflict: 0 } }
      - { at: 10, value: 98.5, readOffPlot: true, error: 1, run: { conflict: 0.1 } }
      - { at: 20, value: 96.4, readOffPlot: true, error: 1, run: { conflict: 0.2 } }
      - { at: 40, value: 87.6, readOffPlot: true, error: 1, run: { conflict: 0.4 } }
      - { at: 60, value: 76.7, readOffPlot: true, error: 1, run: { conflict: 0.6 } }
      - { at: 80, value: 64.8, readOffPlot: true, error: 1, run: { conflict: 0.8 } }
      - { at: 100, value: 49.9, readOffPlot: true, error: 1, run: { conflict: 1 } }
  - name: "Atlas f=3"
    measure: { kind: fastPath }
    run: { protocol: atlas, replicas: 7, topology: "atlas-gcp-13@0+1+2+3+4+5+6", set: { execution: hold, f: 3 } }
    points:
      - { at: 0, value: 100, readOffPlot: true, error: 1, run: { conflict: 0 } }
      - { at: 10, value: 98, readOffPlot: true, error: 1, run: { conflict: 0.1 } }
      - { at: 20, value: 95.3, readOffPlot: true, error: 1, run: { conflict: 0.2 } }
      - { at: 40, value: 82.8, readOffPlot: true, error: 1, run: { conflict: 0.4 } }
      - { at: 60, value: 68.2, readOffPlot: true, error: 1, run: { conflict: 0.6 } }
      - { at: 80, value: 53.9, readOffPlot: true, error: 1, run: { conflict: 0.8 } }
      - { at: 100, value: 24.8, readOffPlot: true, error: 1, run: { conflict: 1 } }
  - name: "EPaxos f=2"
    measure: { kind: fastPath }
    run: { protocol: epaxos, replicas: 5, topology: "atlas-gcp-13@0+1+2+3+4", set: { execution: hold } }
    points:
      - { at: 0, value: 100, readOffPlot: true, error: 1, run: { conflict: 0 } }
      - { at: 10, value: 97.5, readOffPlot: true, error: 1, run: { conflict: 0.1 } }
      - { at: 20, value: 92.1, readOffPlot: true, error: 1, run: { conflict: 0.2 } }
      - { at: 40, value: 77.2, readOffPlot: true, error: 1, run: { conflict: 0.4 } }
      - { at: 60, value: 59.1, readOffPlot: true, error: 1, run: { conflict: 0.6 } }
      - { at: 80, value: 42.4, readOffPlot: true, error: 1, run: { conflict: 0.8 } }
      - { at: 100, value: 2.3, readOffPlot: true, error: 1, run: { conflict: 1 } }
  - name: "EPaxos f=3"
    measure: { kind: fastPath }
    run: { protocol: epaxos, replicas: 7, topology: "atlas-gcp-13@0+1+2+3+4+5+6", set: { execution: hold } }
    points:
      - { at: 0, value: 100, readOffPlot: true, error: 1, run: { conflict: 0 } }
      - { at: 10, value: 96.4, readOffPlot: true, error: 1, run: { conflict: 0.1 } }
      - { at: 20, value: 88.7, readOffPlot: true, error: 1, run: { conflict: 0.2 } }
      - { at: 40, value: 69.3, readOffPlot: true, error: 1, run: { conflict: 0.4 } }
      - { at: 60, value: 49.2, readOffPlot: true, error: 1, run: { conflict: 0.6 } }
      - { at: 80, value: 24.8, readOffPlot: true, error: 1, run: { conflict: 0.8 } }
      - { at: 100, value: 1.4, readOffPlot: true, error: 1, run: { conflict: 1 } }
