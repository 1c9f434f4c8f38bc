/** The figures of a report about faults, and above all that of each site's service over time. */
import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import simulateTask from "../../../src/bench/run/simulate-task.ts";
import { mixedCurveOf } from "../../../src/cluster/measure/distribution.ts";
import { inColumn, sizeOf } from "../../../src/report/figures/column.ts";
import { metaOf } from "../../../src/report/figures/figures.ts";
import { columnWidth } from "../../../src/report/figures/medium.ts";
import { stretchesAt } from "../../../src/report/figures/service.ts";
import { renderReport } from "../../../src/report/index.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";
import { folderWith } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { decidedBy, figuresOf, resultOf, run, sourceOf } from "../fixture.ts";

const events = [{ atMs: 1000, fault: { type: "crash", replica: 0 } }];
const faults = { injected: { crash: 1 }, excluded: {}, recoveredAfterMs: null, events };

/** Returns a site of a run of 10 s from its replies, each of which is [time, latency] in ms. */
function siteWith(replies, unanswered = 0) {
  const windows = Array.from({ length: 100 }, (_, index) => replies.filter(([at]) => Math.floor(at / 100) === index));
  const meanMs = windows.map((own) => (own.length > 0 ? own.reduce((sum, [, ms]) => sum + ms, 0) / own.length : null));
  const response = { p50: replies[0]?.[1] ?? 0, max: Math.max(0, ...replies.map(([, ms]) => ms)) };
  const timeline = { windowMs: 100, completed: windows.map(({ length }) => length), meanMs };
  return { timeline, latencyMs: { response }, unanswered };
}

const every = (step, from, to, ms = step) =>
  Array.from({ length: Math.ceil((to - from) / step) }, (_, index) => [from + index * step, ms]);
const [closed, open] = [null, { rateOpsPerSec: 1 }];
const before = every(20, 0, 1000);

test.each([
  ["requests of 300 ms", closed, every(300, 0, 10_000), "served 0"],
  [
    "a failover",
    closed,
    [...before, [3000, 2020], ...every(20, 3020, 10_000)],
    "served 0, no reply 1, slow 3, served 3.1",
  ],
  [
    "a failover that fast replies dilute",
    open,
    [...before, [3000, 2020], ...every(1, 3001, 10_000, 20)],
    "served 0, no reply 1, served 3",
  ],
  ["a longer path", closed, [...before, ...every(400, 1400, 10_000)], "served 0, slow 1"],
  [
    "twice the latency, with jitter",
    closed,
    [...before, ...every(100, 1000, 10_000).map(([at], i) => [at, 41 - (i % 7)])],
    "served 0, slow 1",
  ],
  ["a reply after the run", closed, [...before, [11_000, 10_000]], "served 0, no reply 1"],
  ["only a reply that came too late", closed, [[7000, 7000]], "no reply 0, slow 7, no reply 7.1"],
  ["few requests", open, every(700, 0, 10_000, 20), "served 0"],
  ["an idle time", open, [...before, ...every(20, 6000, 10_000)], "served 0, no request 1, served 6"],
  [
    "an idle time before a wait",
    open,
    [
      [0, 20],
      [900, 20],
      [7050, 2000],
    ],
    "served 0, no request 1, no reply 5, slow 7, no request 7.1",
  ],
])("a site with %s", (_, openLoop, replies, expected) => {
  const stretches = stretchesAt(siteWith(replies), run(0, { faults, openLoop }));
  expect(
    stretches.map(({ state, fromMs }) => `${state.replace("er than before", "")} ${fromMs / 1000}`).join(", "),
  ).toBe(expected);
});

test("the replies in a standstill are no service", () => {
  const standstills = [{ fromMs: 1000, toMs: 10_000 }];
  const site = siteWith([...before, [3000, 2020]], 1);
  const stretches = stretchesAt(site, run(0, { faults: { ...faults, standstills }, openLoop: closed }));
  expect(stretches.map(({ state }) => state)).toEqual(["served", "no reply"]);
});

test.each([
  [0, "no request"],
  [1, "no reply"],
])("a site without replies and with %i unanswered requests has %s", (unanswered, state) =>
  expect(stretchesAt(siteWith([], unanswered), run(0, { faults, openLoop: open }))).toMatchObject([{ state }]),
);

test.for([
  { scenario: "ring", set: ["ask=own"], clients: "2" },
  { scenario: "leader-isolated", rate: "5" },
])("the figure agrees with the history of %j", simulation, async (flags) => {
  const usual = { protocol: ["raft"], topology: "epaxos5-aws-2020", warmup: "1s", duration: "8s", history: true };
  const plan = await planOf(flagsOf({ ...usual, ...flags }), ".");
  const result = await simulatedResult(plan);
  const { history } = await simulateTask({ plan, run: runsOf(plan)[0], progress: { postMessage() {} } });
  const requests = [];
  for (const { process, type, time } of history.jsonLines.trim().split("\n").map(JSON.parse)) {
    const at = (time / 1e6 - result.warmupMs) / 1000;
    if (type === "invoke")
      requests.push({ process, site: result.sites[process % 5].site, sent: at, answered: Infinity });
    if (type === "ok") requests.findLast((one) => one.process === process).answered = at;
  }
  const rows = figuresOf(sourceOf(resultOf(result)))[0].spec.data.values.filter(
    ({ site, kind }) => site && kind !== "leader",
  );
  expect(rows.map(({ kind }) => kind)).toEqual(expect.arrayContaining(["served", "no reply"]));
  for (const { site, kind, from, until } of rows) {
    const own = requests.filter((one) => one.site === site);
    const replies = own.map(({ answered }) => answered).filter((at) => from <= at && at < until);
    const waitsAt = (at) => own.some(({ sent, answered }) => sent <= at && at < answered);
    // The ends of a stretch are exact only to a window, and no window has a request that was under way when the run ended.
    const isWaiting =
      kind.startsWith("no ") && [from + 0.15, (from + until) / 2, Math.min(until - 0.15, 7.6)].map(waitsAt);
    const ends = [from, ...replies.toSorted((a, b) => a - b), until];
    const pause = Math.max(...ends.slice(1).map((at, index) => at - ends[index]));
    const seen = isWaiting ? { replies, isWaiting } : { isSteady: pause < (kind === "slower than before" ? 1.5 : 1.2) };
    const expected = isWaiting ? { replies: [], isWaiting: Array(3).fill(kind === "no reply") } : { isSteady: true };
    expect(seen, `${site}, ${kind} from ${from} s`).toEqual(expected);
  }
});

const { timeline } = siteWith(every(20, 0, 10_000));
const faulty = (id, changes = {}) => {
  const one = run(id, { faults, longestWaitMs: 500, ...changes });
  return { ...one, sites: one.sites.map((site) => ({ ...site, healthy: true, stalls: [], timeline })) };
};
const scenarios = (changes = {}) =>
  ["a", "b"].flatMap((scenario) => [0, 1].map((id) => faulty(id, { scenario, varied: { scenario }, ...changes })));

test(
  "a report that ranks waits begins with the sites' service, and has no other measure and no empty table",
  simulation,
  async () => {
    const { files, sections } = await renderReport([sourceOf(decidedBy("longestWait", scenarios()))], folderWith({}));
    expect(sections.flatMap(({ figures }) => figures.map(({ name }) => name))).toEqual([
      "service-by-site-by-scenario",
      "longestWait-by-scenario",
      "throughput-over-time,scenario=a",
      "latency-by-site-by-scenario",
      "latency-cdf-by-scenario",
      "throughput-over-time,scenario=b",
    ]);
    expect(files.filter((file) => /faults|moves/.test(file))).toEqual(["tables/faults.csv", "tables/faults.md"]);
  },
);

const namesIn = (result) => figuresOf(sourceOf(result)).map(({ name }) => name);

test("so does a comparison without a sweep, and other reports with a scenario gain the figure", simulation, () => {
  const kinds = ["service-by-site", "longestWait", "throughput-over-time", "latency-cdf", "latency-by-site"];
  expect(namesIn(resultOf(faulty(0), faulty(1)))).toEqual(kinds);
  const other = namesIn(decidedBy("throughput", scenarios()));
  expect(other.filter((name) => /^(service|bytes)/.test(name)).sort()).toEqual([
    "bytes-by-scenario",
    "service-by-site-by-scenario",
  ]);
  expect(namesIn(resultOf(run(0, { faults })))).not.toContain("service-by-site");
});

test("of several seeds, both figures over time show the one with the median wait, and its leaders", () => {
  const leaders = [0, 2].map((replica) => ({ replica, site: run(0).sites[replica].site, atMs: 1000 * replica }));
  const runs = [900, null, 300, 700, 100].map((max, seed) => {
    const one = faulty(0, { seed, leaders, unknown: Number(max === null) });
    const sites = one.sites.map(({ latencyMs, ...site }) => ({
      ...site,
      healthy: true,
      latencyMs: { ...latencyMs, response: { ...latencyMs.response, max: max ?? 1 } },
    }));
    return { ...one, sites, timeline: { windowMs: 100, completed: Array(100).fill(seed + 1) } };
  });
  const figures = figuresOf(sourceOf(resultOf(...runs)));
  const [figure, throughput] = [figures[0], figures.find(({ name }) => name === "throughput-over-time")];
  expect(throughput.spec.data.values.find((row) => row.run === 0).rate).toBe(40);
  const marks = figure.spec.data.values.flatMap(({ kind, place }) => (kind === "served" ? [] : place));
  expect(marks).toEqual(["1 to 10 s, seed 3", "Virginia, at 0 s, seed 3", "Ireland, at 2 s, seed 3"]);
  expect(metaOf(figure).notes[0]).toMatch(/5 runs.*median/);
});

test("panels of 13 sites fit into the column of a paper, in parts", simulation, async () => {
  const parts = await inColumn(figuresOf(sourceOf(decidedBy("longestWait", scenarios({ siteCount: 13 }))))[0]);
  expect(parts.map(({ svg }) => [sizeOf(svg).width <= columnWidth, svg.match(/>site-12</g).length])).toEqual([
    [true, 2],
    [true, 2],
  ]);
});

test.each([
  ["stuck", { buckets: [50_000, 195, 15_000_000, 5], unanswered: 0 }, { ms: 15_000 }],
  ["unanswered", { buckets: [50_000, 195], unanswered: 5 }, { ms: 100, isUnanswered: true }],
])("a curve of percentiles shows five %s requests", (_, part, end) => {
  const curves = [{ run: 0, kind: "sites", ...mixedCurveOf([{ ...part, weight: 1 }]) }];
  const figures = figuresOf(sourceOf(resultOf(run(0, { faults })), curves));
  const rows = figures.find(({ name }) => name === "latency-cdf").spec.data.values;
  const first = rows.find(({ ms }) => ms > 50);
  expect(first).toMatchObject(end);
  expect(100 - 100 * 10 ** -first.nines).toBeCloseTo(97.5, 0);
});

test("a long condition is broken into lines, so that it does not widen the picture", () => {
  const topology = Array.from({ length: 13 }, (_, index) => `ap-southeast-${index}`).join(", ");
  const [{ spec }] = figuresOf(sourceOf(resultOf(run(0, { topology }))));
  expect(spec.title.subtitle.join(" ")).toContain(topology);
  expect(spec.title.subtitle.filter((line) => line.length > 120)).toEqual([]);
});
