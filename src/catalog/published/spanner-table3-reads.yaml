title: "Spanner, OSDI 2012, Table 3: throughput of snapshot reads"
paper: "J. Corbett et al.: Spanner: Google's Globally-Distributed Database, OSDI 2012"
figure: "Table 3, its last column"
setup: "1, 3 or 5 zones with one timeshared server each, less than 1 ms apart; 50 groups with 2,500 directories; reads of 4 KB from memory, enough to saturate the servers' CPUs"
inferred:
  - "the paper gives no CPU costs, so we use those of even-serial, and compare ratios to one replica"
  - "each zone has 50 clients, which read the state of 1 s ago; a directory is one key; epsilon is 4 ms (§3)"
differs:
  - "the other two columns of throughput are left out, because their ratios depend on those costs and on where the paper's leaders happened to be"
tolerance: { share: 0.15, why: "the same as for the other ratios of throughput, whose CPU costs are not the paper's either" }
unit: ops/s
x: replicas
y: throughput
relativeTo: snapshot read
run:
  protocol: multipaxos
  topology: lan
  costs: even-serial
  partitions: 50
  workload: zipf
  read-by: snapshot
  clients: 50
  warmup: 250ms
  duration: 500ms
  set: { keys: 2500, exponent: 0, writes: 0, valueBytes: 4096, run.epsilon: 4ms, run.staleness: 1s }
series:
  - name: "snapshot read"
    measure: { kind: throughput }
    points:
      - { at: 1, value: 13500, readOffPlot: false, run: { replicas: 1 } }
      - { at: 3, value: 38500, readOffPlot: false, run: { replicas: 3 } }
      - { at: 5, value: 50000, readOffPlot: false, run: { replicas: 5 } }
