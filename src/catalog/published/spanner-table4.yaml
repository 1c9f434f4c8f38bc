title: "Spanner, OSDI 2012, Table 4: latency of two-phase commit"
paper: "J. Corbett et al.: Spanner: Google's Globally-Distributed Database, OSDI 2012"
figure: "Table 4, its means"
setup: "3 zones with 25 servers each; transactions with 1 to 200 participants"
inferred:
  - "the paper states nothing else, so the conditions are those of spanner-table3: round trips of 1 ms, 9 ms for a sync of the log, an epsilon of 4 ms, and no queues"
  - "a transaction writes one key in each participant, without conflicts. So the closed form is one command of 11 ms with one participant, and two with more"
differs:
  - "each group has three nodes of its own. In the paper, more than 25 participants must share servers"
  - "all commands take about the same time, and the client sends them at no cost. So the slowest of 200 participants is hardly slower than one, whereas the paper's p99 for one participant is 75 ms"
  - "for the same reason, the paper's column of 99th percentiles is left out"
tolerance: { share: 0.2, why: "the paper's standard deviations over ten runs are 7 to 20 % of these values" }
unit: ms
x: participants
y: mean latency
run:
  protocol: multipaxos
  topology: spanner-osdi12
  durability: fsync
  replicas: 3
  spread: true
  workload: list-append
  clients: 1
  rate: 10
  warmup: 500ms
  duration: 500ms
  set: { run.arrivals: fixed, run.diskSync: 9000, run.ask: leader, run.epsilon: 4ms, keys: 1000000000, operations: 1, readOnly: 0, reads: 0, crossGroup: 1 }
series:
  - name: "write"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    points:
      - { at: 1, value: 17.0, readOffPlot: false, theory: 11, run: { partitions: 1 } }
      - { at: 2, value: 24.5, readOffPlot: false, theory: 22, run: { partitions: 2, set: { span: 2 } } }
      - { at: 5, value: 31.5, readOffPlot: false, theory: 22, run: { partitions: 5, set: { span: 5 } } }
      - { at: 10, value: 30.0, readOffPlot: false, theory: 22, run: { partitions: 10, set: { span: 10 } } }
      - { at: 25, value: 35.5, readOffPlot: false, theory: 22, run: { partitions: 25, set: { span: 25 } } }
      - { at: 50, value: 42.7, readOffPlot: false, theory: 22, run: { partitions: 50, set: { span: 50 } } }
      - { at: 100, value: 71.4, readOffPlot: false, theory: 22, run: { partitions: 100, set: { span: 100 } } }
      - { at: 200, value: 150.5, readOffPlot: false, theory: 22, run: { partitions: 200, set: { span: 200 } } }
