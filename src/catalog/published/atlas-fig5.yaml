title: "Atlas, EuroSys 2020, Fig. 5: mean latency over 13 sites, 3 to 13 of them with a replica"
paper: "V. Enes, C. Baquero, T. Rezende, A. Gotsman, M. Perrin, P. Sutra: State-Machine Replication for Planet-Scale Systems, EuroSys 2020"
figure: "Figure 5, scale-out from 3 to 13 sites"
setup: >-
  1000 closed-loop clients spread evenly over 13 Google Cloud regions, each using the closest replica, or in FPaxos the leader;
  2 % of commands on one key, 100 B
inferred:
  - "which regions, and in what order they get replicas: the paper names none. The authors' fantoch_bote has a list of regions whose closed-form optimum is within 1 % of the published one at all six sizes"
  - "round trips: the authors' measurements of 2019, published with fantoch"
  - "the leader of FPaxos, southamerica-east1: the paper has the site with the least standard deviation; this one fits 9 of 11 points within 1 %. The two at 7 sites are 10 % off, so the regions or the leader may differ there"
  - "execution=hold: Atlas and EPaxos execute whole components, as first published, without the pruning of EPaxos Revisited"
differs:
  - "77 clients per site, 1001 in all"
tolerance: { share: 0.1, why: "the round trips were measured on another day; processing is not simulated" }
unit: ms
x: sites with a replica
y: mean response latency
run: { topology: atlas-gcp-13, leader: southamerica-east1, conflict: 0.02, clients: 77, warmup: 1s, duration: 3s, set: { run.batch: 1, valueBytes: 100 } }
series:
  - name: EPaxos
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: epaxos, set: { execution: hold } }
    points:
      - { at: 3, value: 300, readOffPlot: true, error: 3, run: { replicas: 3 } }
      - { at: 5, value: 287, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 331, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 288, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 288, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 272, readOffPlot: true, error: 3, run: { replicas: 13 } }
  - name: "FPaxos f=1"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: multipaxos, set: { run.ask: leader, phase2Quorum: 2 } }
    points:
      - { at: 3, value: 431, readOffPlot: true, error: 3, run: { replicas: 3 } }
      - { at: 5, value: 421, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 372, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 337, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 337, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 336, readOffPlot: false, run: { replicas: 13 } }
  - name: "FPaxos f=2"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: multipaxos, set: { run.ask: leader, phase2Quorum: 3 } }
    points:
      - { at: 5, value: 432, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 467, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 425, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 393, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 358, readOffPlot: false, run: { replicas: 13 } }
  - name: "Atlas f=1"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: atlas, set: { execution: hold } }
    points:
      - { at: 3, value: 300, readOffPlot: true, error: 3, run: { replicas: 3 } }
      - { at: 5, value: 282, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 223, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 210, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 190, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 172, readOffPlot: false, run: { replicas: 13 } }
  - name: "Atlas f=2"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: atlas, set: { execution: hold, f: 2 } }
    points:
      - { at: 5, value: 331, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 292, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 249, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 219, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 200, readOffPlot: false, run: { replicas: 13 } }
  - name: "Mencius"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    theory: log
    run: { protocol: mencius }
    points:
      - { at: 3, value: 472, readOffPlot: true, error: 3, run: { replicas: 3 } }
      - { at: 5, value: 471, readOffPlot: true, error: 3, run: { replicas: 5 } }
      - { at: 7, value: 443, readOffPlot: true, error: 3, run: { replicas: 7 } }
      - { at: 9, value: 459, readOffPlot: true, error: 3, run: { replicas: 9 } }
      - { at: 11, value: 413, readOffPlot: true, error: 3, run: { replicas: 11 } }
      - { at: 13, value: 431, readOffPlot: true, error: 3, run: { replicas: 13 } }
