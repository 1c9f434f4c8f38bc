title: "Mencius, OSDI 2008, Fig. 4: throughput where links are the limit"
paper: "Y. Mao, F. Junqueira, K. Marzullo: Mencius: Building Efficient Replicated State Machines for WANs, OSDI 2008"
figure: "Figure 4, and its text"
setup: "3 sites, 50 ms one way and 20 Mbit/s between any two; values of 4,000 B; as many clients as saturate the links"
differs:
  - "links carry no headers of TCP and IP, so the ratio is compared"
  - "300 clients per site; half as many do not fill the links, and give a lower ratio"
tolerance: { share: 0.1, why: "the paper's runs use 83 to 86 % of the links" }
unit: ops/s
x: values of
y: throughput
relativeTo: Paxos
run: { topology: mencius-osdi08-3, conflict: 0, clients: 300, duration: 20s, set: { run.batch: 1, valueBytes: 4000 } }
series:
  - name: "Paxos"
    measure: { kind: throughput }
    run: { protocol: multipaxos }
    points:
      - { at: 4000 B, value: 540, readOffPlot: false }
  - name: "Mencius"
    measure: { kind: throughput }
    run: { protocol: mencius }
    points:
      - { at: 4000 B, value: 1550, readOffPlot: false }
