title: "Tempo, EuroSys 2021: mean latency at the lowest load, 5 sites"
paper: "V. Enes, C. Baquero, A. Gotsman, P. Sutra: Efficient Replication via Timestamp Stability, EuroSys 2021"
figure: "the plot of latency under increasing load, as the README of the authors' fantoch shows it"
setup: >-
  5 AWS regions with a replica and 32 closed-loop clients each, values of 4,096 B; 2 % or 10 % of commands on one key
inferred:
  - "the setup is that of the plotting code in fantoch, and the round trips are its measurements of 13 February 2021"
  - "the mean is taken over the sites' own means, so fast sites do not weigh more for sending more requests"
  - "execution=hold: Atlas executes each cycle of dependencies as a whole, as first published, without the pruning of EPaxos Revisited"
differs:
  - "the higher loads are left out, because they measure the authors' machines"
  - "FPaxos is left out, because the plot does not name its leader, and Caesar is not implemented"
tolerance: { share: 0.05, why: "a day's drift of wide-area round trips; processing is not simulated" }
unit: ms
x: conflict rate
y: mean response latency
run: { topology: fantoch-aws-5-2021-02-13, clients: 32, warmup: 2s, duration: 10s, set: { run.batch: 1, valueBytes: 4096 } }
series:
  - name: "Tempo f=1"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: tempo }
    points:
      - { at: 2 %, value: 140, readOffPlot: true, error: 6, run: { conflict: 0.02 } }
      - { at: 10 %, value: 157, readOffPlot: true, error: 8, run: { conflict: 0.1 } }
  - name: "Tempo f=2"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: tempo, set: { f: 2 } }
    points:
      - { at: 2 %, value: 182, readOffPlot: true, error: 6, run: { conflict: 0.02 } }
      - { at: 10 %, value: 208, readOffPlot: true, error: 8, run: { conflict: 0.1 } }
  - name: "Atlas f=1"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: atlas, set: { execution: hold } }
    points:
      - { at: 2 %, value: 140, readOffPlot: true, error: 6, run: { conflict: 0.02 } }
      - { at: 10 %, value: 164, readOffPlot: true, error: 8, run: { conflict: 0.1 } }
  - name: "Atlas f=2"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: atlas, set: { execution: hold, f: 2 } }
    points:
      - { at: 2 %, value: 182, readOffPlot: true, error: 6, run: { conflict: 0.02 } }
      - { at: 10 %, value: 248, readOffPlot: true, error: 8, run: { conflict: 0.1 } }
