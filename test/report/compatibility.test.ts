/** What scripts read from reports and comparisons, and names that are properties of every object. */
import { parse } from "csv-parse/sync";
import { expect, it } from "vitest";
import { toSvg } from "../../src/report/figures/draw.ts";
import { csvOfTable } from "../../src/report/tables/table.ts";
import { conditionTable, runTable, verdictTable } from "../../src/report/tables/tables.ts";
import { compareResults } from "../../src/bench/analysis/comparison.ts";
import { exported, figuresOf, resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";
import { simulation } from "../support/kinds.ts";

const sweepOf = (vary, runs) => sourceOf({ ...resultOf(...runs), sweep: { vary } });

it("CSV has the protocol's name beside each label, which depends on the other protocols", simulation, () => {
  const runs = [1, 2].flatMap((clients) =>
    [0, 1].map((protocol) =>
      run(protocol, {
        clientsPerSite: clients,
        varied: { clients },
        toleratedFailures: protocol,
        throughputOpsPerSec: protocol + 1 === clients ? 2000 : 1000,
      }),
    ),
  );
  const [{ tables }] = sectionsOf(sweepOf([{ key: "clients", values: [1, 2] }], runs));
  const all = [...tables, exported(runTable(runs)), exported(verdictTable(runs))];
  const rows = all.flatMap((table) => parse(csvOfTable(table), { columns: true }));
  const pairs = (column) =>
    new Set(rows.filter((row) => column in row).map((row) => [row[column], row[`${column}.name`]].join()));
  expect(pairs("protocol")).toEqual(
    new Set(["Protocol A (f=0),protocol-0", "Protocol B (f=1),protocol-1", "floor: nearest majority,"]),
  );
  expect(pairs("falls behind")).toEqual(new Set(["Protocol B (f=1),protocol-1"]));
});

it("each panel of a sweep has findings of its own", simulation, () => {
  const runs = [3, 5].flatMap((replicas) =>
    [1, 2].flatMap((clients) =>
      [0, 1].map((protocol) =>
        run(protocol, {
          replicas,
          clientsPerSite: clients,
          varied: { clients, replicas },
          throughputOpsPerSec: (protocol === 0) === (replicas === 3) ? 2000 : 1000,
        }),
      ),
    ),
  );
  const vary = [
    { key: "clients", values: [1, 2] },
    { key: "replicas", values: [3, 5] },
  ];
  const [{ byPanel }] = sectionsOf(sourceOf({ ...resultOf(...runs), sweep: { vary, measure: "throughput" } }));
  expect(byPanel.map(({ about, findings }) => [about, /Protocol [AB]/.exec(findings[0].text)[0]])).toEqual([
    ["3 replicas", run(0).title],
    ["5 replicas", run(1).title],
  ]);
});

it("a protocol is one line in a sweep while its timers follow the one that varies", () => {
  const runs = [100, 600].map((heartbeat) =>
    run(0, { varied: { heartbeat }, options: { heartbeat, suspect: 10 * heartbeat } }),
  );
  const [{ tables }] = sectionsOf(sweepOf([{ key: "heartbeat", values: [100, 600] }], runs));
  expect(tables[0].rows.map((row) => row[1].text)).toEqual([run(0).title, run(0).title]);
});

it("a compared point has a key without prose", () => {
  const conditions = {
    protocol: "mine",
    transport: "sim",
    topology: null,
    replicas: 3,
    clientsPerSite: 2,
    openLoop: { rateOpsPerSec: 50, arrivals: "poisson", outstanding: 64 },
    workload: { name: "zipf", keys: 10, exponent: 1 },
    options: { trim: 8, keep: 1 },
    varied: { trim: 8 },
    durationMs: 1000,
  };
  const { points, unmatched } = compareResults(
    [run(0, conditions)],
    [run(0, conditions), run(0, { ...conditions, readBy: "lease" })],
  );
  const key =
    "protocol=mine&transport=sim&replicas=3&clients=2&rate=50&arrivals=poisson&outstanding=64" +
    "&workload=zipf&workload.exponent=1&workload.keys=10&options.trim=8&durationMs=1000";
  expect([points[0].key, unmatched[0].key]).toEqual([key, `${key}&readBy=lease`]);
});

it.each(["run.think", "mine.think"])("the points of a sweep over %s are not compared as repeats", (key) => {
  const runs = [0, 5].map((think) => run(0, { protocol: "mine", options: { think }, varied: { [key]: think } }));
  expect(compareResults(runs, runs).points.map(({ repeats }) => repeats)).toEqual([
    [1, 1],
    [1, 1],
  ]);
});

it.each(["then", "constructor", "__proto__"])("a protocol and a site named %s are drawn", simulation, async (name) => {
  const named = (each) => ({ ...each, sites: each.sites.map((site, i) => (i === 0 ? { ...site, site: name } : site)) });
  const figures = figuresOf(
    sourceOf(resultOf(named(run(0, { title: name, siteCount: 2 })), named(run(1, { siteCount: 2 })))),
  );
  for (const kind of ["latency-by-site", "latency-cdf"])
    expect(await toSvg(figures.find((figure) => figure.name === kind).spec)).toContain(`>${name}<`);
});

it.each(["constructor", "__proto__"])("an option named %s is reported like any other", simulation, async (key) => {
  const runs = [1, 2].flatMap((value) => [
    run(0, { varied: { [key]: value }, options: { [key]: value }, throughputOpsPerSec: 1 }),
    run(1, { varied: { [key]: value }, throughputOpsPerSec: 9 }),
  ]);
  const [{ title, answer, figures }] = sectionsOf(sweepOf([{ key, values: [1, 2] }], runs));
  expect(title).toBe(`Over ${key}, simulated`);
  expect(answer.parts[0].sentences[0].text).toContain(`${key}=`);
  expect(await toSvg(figures[0].spec)).toContain(`>${key}<`);
  expect(csvOfTable(exported(conditionTable([run(0, { options: { [key]: 1 } }), run(1)])))).not.toMatch(
    /native code|object Object/,
  );
});
