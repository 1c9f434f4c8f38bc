title: "EPaxos, SOSP 2013, §7.2: median execution latency where every command conflicts"
paper: "I. Moraru, D. Andersen, M. Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013"
figure: "text of Section 7.2"
setup: "as in Figure 4, 10 closed-loop clients per site, all commands on one key: the smallest and the largest median of all sites"
inferred:
  - "round trips are those that Figure 4 prints; VA-OR, VA-JP and OR-EU are not printed, see epaxos-fig4-5"
  - "execution=hold: EPaxos executes each cycle of dependencies as a whole, and old commands go first, as in the paper"
differs:
  - "a client sends its next command after execution; the paper does not say whether it waits for commit or for execution"
tolerance: { share: 0.1, why: "as for epaxos-fig4-5" }
unit: ms
x: sites
y: median execution latency
run: { protocol: epaxos, conflict: 1, duration: 30s, set: { execution: hold, run.batch: 1 } }
series:
  - name: lowest site
    measure: { kind: latency, of: execute, statistic: p50, over: min }
    points:
      - { at: 3, value: 125, readOffPlot: false, run: { topology: epaxos-sosp13-3 } }
      - { at: 5, value: 304, readOffPlot: false, run: { topology: epaxos-sosp13-5 } }
  - name: highest site
    measure: { kind: latency, of: execute, statistic: p50, over: max }
    points:
      - { at: 3, value: 139, readOffPlot: false, run: { topology: epaxos-sosp13-3 } }
      - { at: 5, value: 319, readOffPlot: false, run: { topology: epaxos-sosp13-5 } }
