/** What scripts can rely on in the files of a report, whatever was measured. */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "csv-parse/sync";
import { expect, it, onTestFinished } from "vitest";
import { csvOf } from "../../src/bench/result/result-csv.ts";
import { overallTables } from "../../src/report/page/page.ts";
import { headingOf } from "../../src/report/page/sections.ts";
import { compactTables } from "../../src/report/paper/compact-tables.ts";
import { csvOfTable, markdownOf } from "../../src/report/tables/table.ts";
import { pairingOf } from "../../src/bench/analysis/paired.ts";
import { toSvg } from "../../src/report/figures/draw.ts";
import { sourceName } from "../../src/report/series/source.ts";
import { kneeAnswer } from "../../src/report/tables/knees.ts";
import { summary } from "../../src/report/terminal/summary.ts";
import { isValidSpec } from "../support/vega-schema.ts";
import { simulation } from "../support/kinds.ts";
import { figuresOf, resultOf, run, sectionsOf, silent, sourceOf } from "./fixture.ts";
import { sweepOf } from "./paper/sources.ts";

const { response } = run(0).latencyMs;
const loop = { rateOpsPerSec: 1000, arrivals: "poisson", outstanding: 64, arrived: 10_000, offeredOpsPerSec: 1000 };
const dropping = (dropped) => ({ openLoop: { ...loop, dropped, lateMs: response, coordinatedMs: response } });
const events = [{ atMs: 1000, fault: { type: "crash", replica: 0 } }];
const faults = { injected: { crash: 1 }, excluded: {}, recoveredAfterMs: 250, events };
const leaders = [0, 1].map((replica) => ({ replica, site: run(0).sites[replica].site, atMs: 2000 * replica }));
const transactions = { commits: 9, writeCommits: 9, aborts: 3, retries: 0, commitsPerSec: 1 };

const shortened = { durationMs: 7, warmupMs: 1, planned: { durationMs: run(0).durationMs, warmupMs: run(0).warmupMs } };

const changed = ({ result }, change) =>
  sourceOf({ ...result, runs: result.runs.map((one) => ({ ...one, ...change(one) })) });
const tablesOf = (source) => [...sectionsOf(source).flatMap(({ tables }) => tables), ...overallTables([source])];
const rowsOf = (text) => parse(text, { columns: true });
const headersOf = (source) => Object.fromEntries(tablesOf(source).map((one) => [one.name, parse(csvOfTable(one))[0]]));

it("one plan gives the same CSV headers for all outcomes, and without a scenario the same files", simulation, () => {
  const { completed, throughputOpsPerSec, latencyMs, sites } = silent(0);
  const catchUp = { replica: 0, fromMs: 1, toMs: 2, sent: [], throughputOpsPerSec: { before: 1, during: 1 } };
  const outcomes = [
    { completed, throughputOpsPerSec, latencyMs, sites, limit: null },
    ...["suspended", "quorum", "machine"].map((rule) => ({ warnings: [{ rule, detail: "" }], limit: null })),
    dropping(50_000),
    shortened,
    { checks: { ...run(0).checks, ledger: false } },
    { throughputOpsPerSec: 99_999 },
    { transactions: { ...transactions, aborts: 0 } },
    { leaders },
  ];
  const planned = { ...dropping(0), transactions, limit: { by: "latency", detail: "" } };
  const plan = changed(sweepOf(2, { conflict: [0, 1] }), () => planned);
  const expected = headersOf(plan);
  expect(expected["crossings-by-conflict"]).toContain("falls behind.name");
  for (const outcome of outcomes) expect(headersOf(changed(plan, () => outcome))).toEqual(expected);
  let seed = 1;
  const drawn = () => outcomes[(seed = (seed * 48_271) % 2_147_483_647) % outcomes.length];
  for (let round = 0; round < 30; round++) expect(headersOf(changed(plan, drawn))).toEqual(expected);

  const { "catch-ups": added, ...withFaults } = headersOf(
    changed(plan, () => ({ faults: { ...faults, catchUps: [catchUp] } })),
  );
  expect(added).toContain("caughtUp");
  for (const outcome of outcomes)
    expect(headersOf(changed(plan, () => ({ faults, ...outcome })))).toMatchObject(withFaults);
});

it("a shortened run stays in the tables of its plan", simulation, () => {
  const [cut, whole] = [shortened, {}].map((changes) => headersOf(sourceOf(resultOf(run(0), run(1, changes)))));
  expect(cut).toEqual(whole);
});

const knee = (id, rateOpsPerSec) => ({ protocol: `protocol-${id}`, rateOpsPerSec, brokeAtOpsPerSec: null, steps: [] });

it("a ramp of one step has the files and columns of a longer one", simulation, () => {
  const [short, long] = [[1], [1, 2]].map((values) => {
    const runs = values.map((rate) =>
      run(0, { seed: rate, varied: { rate }, openLoop: { ...dropping(0).openLoop, rateOpsPerSec: rate } }),
    );
    const result = { ...resultOf(...runs), sweep: { vary: [{ key: "rate", values }] }, knees: [knee(0, 1)] };
    return Object.entries(headersOf(sourceOf(result))).map(([name, columns]) => [name, new Set(columns)]);
  });
  expect(short).toEqual(long);
});

it("a ramp that failed a check is not listed first", () => {
  const result = resultOf(run(0, { checks: { ...run(0).checks, ledger: false } }), run(1));
  const { cells } = kneeAnswer([sourceOf({ ...result, knees: [knee(0, 9), knee(1, 5)] })]);
  expect(cells[1][0]).toBe("Protocol B");
});

it("a result is named without the folder that its user chose to put it in", () => {
  const folders = ["/home/ada/before", "/home/ada/results/raft/2026-01-02T03-04-05Z"];
  expect(folders.map((folder) => sourceName({ folder }))).toEqual(["before", "raft/2026-01-02T03-04-05Z"]);
});

it("the median of the replies does not stand for that of far more requests", () => {
  const [whole, shed] = [run(0, dropping(0)), run(1, dropping(4000))];
  expect(rowsOf(csvOf([shed], []))[0]["response.p50"]).toBe("");
  const ratios = [pairingOf(whole, whole), pairingOf(shed, whole), pairingOf(whole, shed)].map((one) => one.ratios);
  expect(ratios).toEqual([{ throughput: 1, medianLatency: 1 }, null, null]);
});

it("only the site that dropped requests loses its latency", () => {
  const sites = run(0).sites.map((site, index) => ({ ...site, unanswered: index === 0 ? 9000 : 0 }));
  const one = run(0, { ...dropping(9000), sites });
  const served = sites.slice(1).map(({ site }) => site);
  const [{ figures, tables }] = sectionsOf(sourceOf(resultOf(one)));
  const row = rowsOf(csvOfTable(tables.find(({ name }) => name === "sites"))).at(-1);
  expect(sites.flatMap(({ site }) => (row[`${site} p99`] ? site : []))).toEqual(served);
  expect(rowsOf(csvOf([one], [])).flatMap((own) => (own["response.p99"] ? own.site : []))).toEqual(served);
  expect(figures.find(({ name }) => name === "latency-by-site").spec.data.values.map(({ x }) => x)).toEqual(served);
});

it("the terminal shows no messages or conflicts for a run without replies", () =>
  expect(summary([silent(0)])).toMatch(/^protocol-0 +0\.00( +–){8}/m));

it("no line crosses a point whose latency is unknown", simulation, async () => {
  const source = changed(sweepOf(1, { clients: [1, 2, 3, 4, 5] }), ({ varied }) =>
    dropping(varied.clients === 3 ? 50 : 0),
  );
  const linesIn = async (kind) => {
    const svg = await toSvg(figuresOf(source).find(({ name }) => name === `${kind}-by-clients`).spec);
    return svg.match(/class="mark-line /g).length;
  };
  expect([await linesIn("p50"), await linesIn("p99"), await linesIn("latency-over-throughput")]).toEqual([1, 2, 4]);
});

it(
  "only CSV has empty columns, so that protocols with and without a fast path have the same header",
  simulation,
  () => {
    const [fast, plain] = [0, 1].map((id) => headersOf(sourceOf(resultOf(run(id)))).points);
    expect(plain).toEqual(fast);
    expect(plain).toContain("fast-path");
    expect(markdownOf(tablesOf(sourceOf(resultOf(run(1))))[0])).not.toMatch(/fast|accident|write/);
  },
);

it("runs.csv has empty cells for what was not measured", () => {
  const [none] = rowsOf(csvOf([{ ...silent(0), scenario: "chaos" }], []));
  expect(none).toMatchObject({ "response.count": "0", "response.p50": "", messagesPerCommand: "", scenario: "chaos" });
  expect(rowsOf(csvOf([run(0, dropping(500))], []))[0]).toMatchObject({ "response.p50": "75", "response.p99": "" });
});

it("the sites' completed requests leave out late replies, as the run's do", () => {
  const sites = [30, 44.3].map((throughputOpsPerSec, index) => ({ ...run(0).sites[index], throughputOpsPerSec }));
  const rows = rowsOf(csvOf([run(0, { sites, completed: 743, throughputOpsPerSec: 74.3 })], []));
  expect(rows.map((row) => row.completed)).toEqual(["743", "300", "443"]);
});

it("a p99 that one repeat lacks is in no table or figure, and they say why", simulation, () => {
  const source = changed(sweepOf(1, { clients: [1, 2, 3], seed: [1, 2] }), ({ varied }) =>
    dropping(varied.clients === 3 && varied.seed === 2 ? 50 : 0),
  );
  const [{ figures, setting }] = sectionsOf(source);
  const last = Object.fromEntries(tablesOf(source).map((one) => [one.name, rowsOf(csvOfTable(one)).at(-1)]));
  expect([
    last["points-by-clients"].p99,
    last["sites-by-clients"]["Tokyo p99"],
    last.measurements["response p99, ms"],
    last["open-loop"].p99,
  ]).toEqual(["", "", "", ""]);
  expect(compactTables(setting, "clients")[2].rows[0][3].text).toBe("unanswered");
  const specOf = (kind) => figures.find(({ name }) => name === `${kind}-by-clients`).spec;
  expect(["p50", "p99"].map((kind) => specOf(kind).data.values.length)).toEqual([3, 2]);
  expect(specOf("latency-by-site").data.values.at(-1).high).toBeNull();
  for (const kind of ["p99", "latency-over-throughput", "latency-by-site", "latency-commit-execute"])
    expect(specOf(kind).description).toContain("unanswered: Protocol 0 at 3 clients per site");
  expect(specOf("p50").description).not.toContain("unanswered");
});

it("a paired ratio of medians that fall among dropped requests is not exported", simulation, () => {
  const pairing = { baseline: "protocol-0", clusters: 2, ratios: { throughput: 1, medianLatency: 1 } };
  const ratios = [0, 50_000].map((dropped) => {
    const [table] = tablesOf(changed(sweepOf(2, { seed: [1, 2] }), () => ({ ...dropping(dropped), pairing })));
    return rowsOf(csvOfTable(table))[0]["medianLatency.ratio"];
  });
  expect(ratios).toEqual(["1", ""]);
});

it.each(["cdf", "commit-execute", "open-loop"])("the curves of latency-%s end at the answered share", (kind) => {
  const { spec } = figuresOf(sourceOf(resultOf(run(0, dropping(10_000))))).find(
    ({ name }) => name === `latency-${kind}`,
  );
  const ends = spec.data.values.filter(({ clock }) => !clock?.includes("closed")).map(({ nines }) => nines);
  expect(1 - 10 ** -Math.max(...ends)).toBeCloseTo(0.5);
});

it("a report removes the files of the earlier one, and no others", simulation, async () => {
  const { renderReport } = await import("../../src/report/index.ts");
  const folder = mkdtempSync(join(tmpdir(), "paxbench-files-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  await renderReport([{ ...sweepOf(1, { "a b": [1, 2] }), folder }], folder);
  const mine = [join("plots", "p50-by-hand.png"), join("tables", "mine.csv")];
  for (const file of mine) writeFileSync(join(folder, file), "");
  for (const from of [folder, "/elsewhere"]) {
    const { files } = await renderReport([sourceOf(resultOf(silent(0)), [], from)], folder);
    expect(new Set(readdirSync(folder, { recursive: true }))).toEqual(new Set(["plots", "tables", ...files, ...mine]));
  }
});

const withReads = (all) => ({ ...all, byOperation: { read: all.response, write: all.response } });
const timeline = { windowMs: 100, completed: [1, 0], meanMs: [5, null] };
const rich = ({ latencyMs, sites, varied, seed, protocol }) => ({
  ...dropping(seed === 2 && protocol === "protocol-1" ? 50 : 0),
  faults,
  leaders,
  leaderChanges: 1,
  transactions,
  readBy: varied["read-by"],
  limit: { by: "generator", detail: "" },
  latencyMs: withReads(latencyMs),
  sites: sites.map((site) => ({ ...site, timeline, latencyMs: withReads(site.latencyMs) })),
  pairing: { baseline: "protocol-0", clusters: 2, ratios: { throughput: seed, medianLatency: seed } },
});
const partitioned = (one) => ({
  partitioning: { partitions: 2, ranges: 2, spread: false, managerReplicas: 3, nodes: [] },
  partitions: [0, 1].map((partition) => ({ ...one, partition, ranges: [partition], nodes: [], leaders: [] })),
});

const byMedian = ({ result }) => ({ result: { ...result, sweep: { ...result.sweep, measure: "response.p50" } } });

it("every kind of figure is valid by Vega-Lite's schema", simulation, () => {
  const figures = [
    changed(byMedian(sweepOf(2, { "read-by": ["log", "lease"], seed: [1, 2] })), rich),
    changed(byMedian(sweepOf(2, { clients: [1, 2], seed: [1, 2] })), rich),
    changed(sourceOf(resultOf(run(0), run(1))), partitioned),
    sweepOf(2, { conflict: [0, 1], replicas: [3, 5] }),
  ].flatMap((source) => figuresOf(source));
  const kinds =
    "paired-p50 longestStall latency-by-site latency-by-operation latency-cdf throughput partition-throughput partition-latency messages latency-commit-execute latency-open-loop throughput-over-time read-cost-by-read-by p50-by-read-by p50-by-clients paired-p50-by-clients latency-over-throughput-by-clients latency-commit-execute-by-clients winners-by-conflict service-by-site-by-clients";
  expect(kinds.split(" ").filter((kind) => !figures.some(({ name }) => name.split(",")[0] === kind))).toEqual([]);
  expect(figures.filter(({ spec }) => !isValidSpec(spec)).map(({ name }) => name)).toEqual([]);
});

const p99With = (unknown) => rowsOf(csvOf([run(0, { ...dropping(0), unknown })], []))[0]["coordinated.p99"];

it("the columns of a closed loop's view are empty where they may depend on requests without a reply", () => {
  expect([Number(p99With(0)), p99With(5000)]).toEqual([response.p99, ""]);
});

const swept = (key, values, id) => {
  const runs = values.map((value) =>
    run(id, { varied: { [key]: value }, ...(key === "read-by" && { readBy: value }) }),
  );
  return sourceOf({ ...resultOf(...runs), sweep: { vary: [{ key, values }] } }, [], `/results/${id}`);
};

it("a section that varies a setting is not named after one value of it", simulation, () => {
  const sections = sectionsOf(swept("read-by", ["log", "lease"], 0), swept("conflict", [0, 1], 1));
  expect(sections.flatMap((section) => [headingOf(section), section.title]).join()).not.toContain("none");
});

it("each case of a sweep is named after its values", simulation, () => {
  const points = ["ring", "chained"].flatMap((scenario) => ["log", "lease"].map((readBy) => ({ scenario, readBy })));
  const runs = points.map((point) =>
    run(0, { ...point, varied: { scenario: point.scenario, "read-by": point.readBy } }),
  );
  const vary = [
    { key: "scenario", values: ["ring", "chained"] },
    { key: "read-by", values: ["log", "lease"] },
  ];
  const cases = sectionsOf(sourceOf({ ...resultOf(...runs), sweep: { vary } })).filter(({ answer }) => answer === null);
  expect(cases.map(headingOf)).toEqual([
    "With ring and reads through the log",
    "With ring and lease reads",
    "With chained and reads through the log",
    "With chained and lease reads",
  ]);
});
