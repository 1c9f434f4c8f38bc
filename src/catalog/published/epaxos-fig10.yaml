title: "EPaxos, SOSP 2013, Fig. 10: service while one of three replicas fails"
paper: "I. Moraru, D. Andersen, M. Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013"
figure: "Figure 10, commit throughput over time; only its shape is compared"
setup: 3 replicas, an open loop of about 10,000 requests a second; one replica fails, which in Multi-Paxos is the leader
inferred:
  - "the failure is silent, so every protocol detects it by a timeout, here of 1 s; the paper's timeouts are not known"
  - "the replicas share a LAN, and no commands conflict"
  - "execution=hold: EPaxos executes each cycle of dependencies as a whole, and old commands go first, as in the paper"
differs:
  - "replies are counted, not commits, and work takes no CPU time"
  - "the replica is cut off from the others and returns after 4 s; its clients move to another replica"
tolerance: { share: 0, why: "the figure is compared in words" }
unit: ""
x: failure
y: service
run: { replicas: 3, conflict: 0, rate: 10000, scenario: leader-isolated, warmup: 500ms, duration: 4500ms, set: { run.outstanding: 2000 } }
series:
  - name: Multi-Paxos
    measure: { kind: outage, atLeastMs: 500 }
    run: { protocol: multipaxos }
    points:
      - { at: one of three, value: stops, readOffPlot: false, note: "until a new leader is elected" }
  - name: Mencius
    measure: { kind: outage, atLeastMs: 500 }
    run: { protocol: mencius }
    points:
      - { at: one of three, value: stops, readOffPlot: false, note: "the delayed commands then make a spike" }
  - name: EPaxos
    measure: { kind: outage, atLeastMs: 500 }
    run: { protocol: epaxos, set: { execution: hold } }
    points:
      - { at: one of three, value: continues, readOffPlot: false, note: "only the failed replica's clients are affected" }
