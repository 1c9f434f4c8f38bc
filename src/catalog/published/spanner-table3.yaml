title: "Spanner, OSDI 2012, Table 3: latency of operations"
paper: "J. Corbett et al.: Spanner: Google's Globally-Distributed Database, OSDI 2012"
figure: "Table 3, its columns of latency"
setup: "1, 3 or 5 zones with one server each, less than 1 ms from each other and from the clients; 50 groups with 2,500 directories; single reads and writes of 4 KB, too few to queue. With one replica, Paxos takes about 9 ms and the commit wait about 5 ms"
inferred:
  - "the round trip is 1 ms, which is the paper's upper bound; clients ask the leader; a directory is one key"
  - "epsilon is 4 ms, which §3 gives as its usual value; the paper does not say what it was in these runs"
  - "a sync of the log takes 9 ms. That is the paper's own measurement of Paxos, so the write without a commit wait agrees by construction"
  - "there are two writes per second, so that none waits for the disk that the groups share"
  - "a read-only transaction is a read under the leader's lease, and a snapshot read is 1 s in the past"
differs:
  - "the client takes a write's time before it sends the write, so the wait of 8 ms overlaps with all of Paxos. In the paper, 5 ms of it do not"
  - "reads take no CPU time, because the paper gives no costs. Our value is only the assumed round trip"
tolerance: { share: 0.1, why: "the paper's standard deviations over ten runs are 3 to 8 % of these values" }
unit: ms
x: replicas
y: mean latency
run:
  protocol: multipaxos
  topology: spanner-osdi12
  partitions: 50
  workload: zipf
  clients: 1
  rate: 20
  warmup: 2s
  duration: 2s
  set: { run.arrivals: fixed, keys: 2500, exponent: 0, valueBytes: 4096, run.ask: leader }
series:
  - name: "write, no commit wait"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    run: { durability: fsync, rate: 2, duration: 8s, set: { run.diskSync: 9000, writes: 1 } }
    points:
      - { at: 1, value: 9.4, readOffPlot: false, theory: 10, run: { replicas: 1 } }
  - name: "write"
    measure: { kind: latency, of: response, statistic: mean, over: mean }
    run: { durability: fsync, rate: 2, duration: 8s, set: { run.diskSync: 9000, writes: 1, run.epsilon: 4ms } }
    points:
      - { at: 1, value: 14.4, readOffPlot: false, theory: 10, run: { replicas: 1 } }
      - { at: 3, value: 13.9, readOffPlot: false, theory: 11, run: { replicas: 3 } }
      - { at: 5, value: 14.4, readOffPlot: false, theory: 11, run: { replicas: 5 } }
  - name: "read-only transaction"
    measure: { kind: latency, of: read, statistic: mean, over: mean }
    run: { read-by: lease, rate: 500, set: { writes: 0, run.epsilon: 4ms } }
    points:
      - { at: 1, value: 1.4, readOffPlot: false, theory: 1, run: { replicas: 1 } }
      - { at: 3, value: 1.3, readOffPlot: false, theory: 1, run: { replicas: 3 } }
      - { at: 5, value: 1.4, readOffPlot: false, theory: 1, run: { replicas: 5 } }
  - name: "snapshot read"
    measure: { kind: latency, of: read, statistic: mean, over: mean }
    run: { read-by: snapshot, set: { writes: 0, run.epsilon: 4ms, run.staleness: 1s } }
    points:
      - { at: 1, value: 1.3, readOffPlot: false, theory: 1, run: { replicas: 1 } }
      - { at: 3, value: 1.2, readOffPlot: false, theory: 1, run: { replicas: 3 } }
      - { at: 5, value: 1.3, readOffPlot: false, theory: 1, run: { replicas: 5 } }
