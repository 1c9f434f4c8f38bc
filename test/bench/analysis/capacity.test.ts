import { expect, test } from "vitest";
import { capacityResults } from "../../../src/bench/analysis/capacity.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { pairingOf } from "../../../src/bench/analysis/paired.ts";
import { nextLoads } from "../../../src/bench/sweep/search.ts";
import { answersOf } from "../../../src/report/terminal/answer.ts";
import { decidedBy, notesNamed, sectionsOf, sourceOf, textsIn } from "../../report/fixture.ts";
import { expectTexts } from "../../support/texts.ts";
import { localRun } from "../../report/live-runs.ts";
import { simulation } from "../../support/kinds.ts";

const loads = [2, 10, 50, 250, 800, 3200, 10_000];
const leaders = [{ atMs: 0, replica: 0, site: "A" }];

/** Returns the mean latency by clients of a protocol that serves this many ops/s at 50 ms. */
const serving = (opsPerSec) => (clients) => 5 + (45 * clients) / (opsPerSec / 100);

/** Returns paired runs at five sites. All protocols but the last have a leader. */
const block = (curves, clients, seed) =>
  curves
    .map((latencyAt, protocol) => {
      const mean = latencyAt(clients) * (1 + 0.002 * ((seed + protocol) % 3) - 0.002);
      const run = localRun(protocol, 1, {
        seed,
        repeat: seed,
        replicaCpu: 0.2,
        clientsPerSite: clients,
        varied: { clients },
      });
      return {
        ...run,
        leaders: protocol < curves.length - 1 ? leaders : [],
        throughputOpsPerSec: (5000 * clients) / mean,
        latencyMs: { ...run.latencyMs, response: { ...run.latencyMs.response, mean } },
      };
    })
    .map((run, _, all) => ({ ...run, pairing: pairingOf(run, all[0], all[0].protocol, all.length) }));

const swept = (curves, some = [50, 250]) =>
  [0, 1, 2].flatMap((seed) => some.flatMap((clients) => block(curves, clients, seed)));

function bounded(runs) {
  const result = decidedBy("throughput", runs);
  return { ...result, sweep: { ...result.sweep, latencyBoundMs: 10 } };
}

const capacityIn = (some) => {
  const { runs, sweep } = bounded(swept([serving(10_000), serving(15_000)], some));
  const [a, b] = Map.groupBy(runs, ({ protocol }) => protocol).values();
  const [{ metrics }] = compareResults(a, b, true, [sweep]).points;
  return [metrics.find(({ metric }) => metric === "capacity"), capacityResults(runs, 10)[1]];
};

test("compare has the capacities of the answer, unless they are lower bounds", () => {
  const [compared, { opsPerSec, ratio }] = capacityIn([50, 250]);
  expect(compared).toMatchObject({ b: expect.closeTo(opsPerSec), ratio: expect.closeTo(ratio), verdict: "better" });
  expect(capacityIn([2, 10])[0]).toBeUndefined();
});

const usual = [9700, 10_000, 15_000].map(serving);

test("a capacity lies between the two nearest loads, and is compared with that of the best leader", () => {
  const all = capacityResults(swept(usual), 10);
  expect(all.map(({ opsPerSec }) => Math.round(opsPerSec / 10) * 10)).toEqual([9700, 10_000, 15_000]);
  expect(all[2]).toMatchObject({ varied: {}, relativeTo: "protocol-1", latencyBoundMs: 50, reachedBound: true });
  expect([all[2].low, all[2].ratio, all[2].high].map((one) => one.toFixed(2))).toEqual(["1.49", "1.50", "1.51"]);
});

test("a protocol that collapses under load counts with its peak", () => {
  const [, collapsed] = capacityResults(swept([usual[0], (clients) => (clients > 50 ? 500 : 20)]), 10);
  expect(collapsed.opsPerSec).toBeCloseTo(12_500, -1);
});

test("the answer gives ratios and bounds, and the first figure shows the same intervals", simulation, () => {
  const [{ answer, figures }] = sectionsOf(sourceOf(bounded(swept(usual)), []));
  expect(answer.parts[0].table.cells.slice(1, 3).map(String)).toEqual([
    expect.stringMatching(/^Protocol C,\*[\d,]+,1\.50 \[1\.49, 1\.51\]$/),
    expect.stringMatching(/^Protocol B,\d/),
  ]);
  expectTexts(textsIn(answer), /Protocol C.* 1\.50 .*Protocol B.*Protocol A/);
  const { low, high } = capacityResults(swept(usual), 10)[2];
  expect(figures[0].spec.vconcat[0].data.values[2]).toMatchObject({ series: "Protocol C", low, high });
});

test("curves that all enclose the bound need no note", () =>
  expect(notesNamed("capacity", answersOf(bounded(swept(usual)))[0])).toEqual([]));

test("a curve that ends below the bound or begins above it says so, and wins nothing", () => {
  const [answer] = answersOf(bounded(swept([10_000, 1000, 90_000].map(serving))));
  expect(notesNamed("capacity", answer).join(" ")).toMatch(
    /Protocol C never reached a mean latency of 50 ms.* Protocol B had no valid run/,
  );
  expect(answer.parts[0].table.notes).toEqual([]);
  expect(textsIn(answer)[0]).toMatch(
    /^Protocol C has a capacity of ≥ 71,400 ops.s; Protocol A has a capacity of 10,000/,
  );
});

test("a protocol that missed the bound in one start gets no capacity from the others", () => {
  const late = [50, 250].flatMap((clients) => block([usual[0], serving(1000), usual[2]], clients, 3));
  expect(capacityResults([...swept(usual), ...late], 10).map(({ protocol }) => protocol)).toEqual([
    "protocol-0",
    "protocol-2",
  ]);
});

test.each([
  ["downwards", usual, ["0: 250", "0: 50", "1: 50,250"]],
  ["upwards", [200_000, 130_000].map(serving), ["0: 250", "0: 800", "0: 3200", "1: 800,3200"]],
  ["both ways", [10_000, 50_000].map(serving), ["0: 250", "0: 50,800", "1: 50,250,800"]],
  ["back to a peak", [(clients) => (clients > 50 ? 500 : 20)], ["0: 250", "0: 50", "0: 10", "1: 10,50,250"]],
  ["to the end of the list", [() => 1], ["0: 250", "0: 800", "0: 3200", "0: 10000", "1: 10000"]],
])("the search goes %s, and later repeats run only the loads that decide", (_, curves, expected) => {
  const plans = loads.map((clientsPerSite) => ({ clientsPerSite }));
  const jobs = [0, 1].flatMap((seed) =>
    plans.flatMap((plan) => block(curves, plan.clientsPerSite, seed).map((run) => ({ plan, run, varied: run.varied }))),
  );
  const [finished, rounds] = [new Map(), []];
  for (let next; (next = nextLoads(jobs, (job) => finished.get(job), 10)).length > 0;) {
    rounds.push(`${next[0].run.seed}: ${[...new Set(next.map(({ varied }) => varied.clients))].join()}`);
    for (const job of next) finished.set(job, job.run);
  }
  expect(rounds).toEqual(expected);
});
