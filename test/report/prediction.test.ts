import { expect, test } from "vitest";
import { pointKey } from "../../src/bench/result/conditions.ts";
import { comparisonOf } from "../../src/report/prediction/comparison.ts";
import { run } from "./fixture.ts";

const template = run(0);
const names = template.sites.map(({ site }) => site);
const summary = (mean: number) => ({ ...template.latencyMs.response, count: 1000, mean, p99: 2 * mean });
const distances = (ms: number | null) => ({
  sites: names,
  rttMs: names.map((a) => names.map((b) => (a === b ? 0 : ms))),
});

/** A run in which the first site has this mean, where 100 ms were predicted. */
const measured = (mean: number, changes = {}) => ({
  ...template,
  topology: null,
  limit: null,
  nodes: [],
  warnings: [],
  work: null,
  leaderChanges: 0,
  distances: distances(50),
  clientSites: [names[0]],
  sites: template.sites.map((site) => ({
    ...site,
    sampling: { mean: [mean, mean] },
    latencyMs: { response: summary(mean) },
  })),
  prediction: { replay: "paxbench run", sites: [{ site: names[0], latencyMs: { response: summary(100) } }] },
  ...changes,
});

test("each site has its mean and p99 beside the prediction, and those without clients are named", () => {
  const { cells, notes } = comparisonOf([measured(104)])!;
  expect(cells.slice(1)).toEqual([[names[0], "104", "100", "−3.8 %", "208", "200", "−3.8 %"]]);
  expect(notes).toEqual([expect.stringContaining(names[1]!)]);
});

test("the p99 of several sites is that of the worst one", () => {
  const sites = [100, 150].map((ms, index) => ({ site: names[index], latencyMs: { response: summary(ms) } }));
  const { cells } = comparisonOf([measured(100, { prediction: { replay: "paxbench run", sites } })])!;
  expect(cells.slice(3).map((row) => [row[0], row[2], row[5]])).toEqual([
    ["averaged over sites", "125", "–"],
    ["worst site", "150", "300"],
  ]);
});

test.each([
  [{ disks: [{ syncMs: 30 }] }, /30.0 ms.*diskSync=30000us/],
  [{ warnings: [{ rule: "late" }] }, /late/],
  [{ gone: [1] }, /down/],
  [{ limit: { by: "generator", detail: "load 0 was busy" } }, /load 0 was busy/],
  [{ nodes: [{ node: "replica 2", busy: 0.8 }] }, /replica 2/],
  [{ disks: [{ syncMs: 1 }], nodes: [{ node: "replica 2", busy: 0.1 }] }, /no cause/],
])("a large gap with %j gets one line on its cause", (changes, cause) => {
  expect(comparisonOf([measured(150), measured(150, changes)])!.notes.slice(1)).toEqual([expect.stringMatching(cause)]);
  expect(comparisonOf([measured(105, changes)])!.notes).toHaveLength(1);
});

test("a LAN has no comparison, but a gap in its round trips has a notice", () => {
  const lan = { prediction: undefined, clientSites: undefined };
  expect(comparisonOf([measured(1, lan)])).toBeNull();
  expect(comparisonOf([measured(1, { ...lan, distances: distances(null) })])!.notes).toEqual([
    expect.stringMatching(/gaps/),
  ]);
});

test("only a member that every generator has reached is said to have none", () => {
  const [first, second, third] = names;
  const notesOf = (changes) => comparisonOf([measured(100, { distances: { ...distances(50), ...changes } })])!.notes;
  expect(notesOf({ members: [first, third] })).toEqual([expect.stringContaining(`at ${third}, so`)]);
  const rttMs = [...distances(50).rttMs, names.map((site) => (site === second ? null : 50))];
  const [idle, gap] = notesOf({ sites: [...names, "load-0"], rttMs });
  expect(idle).not.toContain(second);
  expect(gap).toContain(`${second} and load-0`);
});

test("measured round trips do not keep runs from being compared", () => {
  expect(String(pointKey(measured(100)))).toBe(String(pointKey(measured(100, { distances: undefined }))));
});
