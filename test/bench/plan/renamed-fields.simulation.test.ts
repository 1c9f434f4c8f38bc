/** If a field of a valid file is renamed or dropped, the file gives the same result or is refused. */
// @module-tag simulation
import { writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { UsageError } from "paxbench";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { readClusterFile } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { loadCosts } from "../../../src/bench/plan/draft/load-costs.ts";
import { loadScenario } from "../../../src/bench/plan/draft/scenario.ts";
import { topologyFor } from "../../../src/bench/plan/draft/topology.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";

type Mapping = Record<string, unknown>;

interface Sample {
  readonly content: object;
  readonly read: (file: string) => unknown;
  /** The fields that have a documented default. Dropping one of them may change the result. */
  readonly optional?: readonly string[];
  /** A table has its fields in the first line, so they change in all records at once. */
  readonly isTable?: boolean;
}

const sites = ["A", "B", "C"];
const delay = (from: number, to: number) => (from === to ? 0 : 20 + 10 * from + 7 * to);
const matrix = sites.map((_, from) => sites.map((_, to) => delay(from, to)));
const pairs = (record: (from: string, to: string, ms: number) => Mapping) =>
  sites.flatMap((a, from) => sites.flatMap((b, to) => (from === to ? [] : [record(a, b, delay(from, to))])));
const bySite = (cell: (ms: number) => unknown) =>
  Object.fromEntries(sites.map((a, from) => [a, Object.fromEntries(sites.map((b, to) => [b, cell(delay(from, to))]))]));

const topology = (file: string) => ({ ...topologyFor(file, null).topology, name: "" });
const lists = {
  pings: pairs((source, destination, avg) => ({ source, destination, stamp: "noon", min: avg - 1, avg, max: avg + 9 })),
  "the receiver first": pairs((from, to, rtt) => ({ to, from, loss: 1, rtt })),
  "one-way delays": pairs((from, to, ms) => ({ from, to, one_way_ms: ms, hops: 3 })),
  "numbered sites": pairs((a, b, rtt) => ({ src: sites.indexOf(a), dst: sites.indexOf(b), rtt, jitter_ms: 2 })),
  units: pairs((from, to, ms) => ({ from, to, latency: ms / 1000, unit: "s" })),
};

const samples: Record<string, Sample> = {
  ...Object.fromEntries(
    Object.entries(lists).flatMap(([name, content]) => [
      [`pairs in CSV with ${name}`, { content, read: topology, optional: ["unit"], isTable: true }],
      [`pairs in JSON with ${name}`, { content, read: topology, optional: ["unit"] }],
    ]),
  ),
  "a topology": {
    content: { name: "x", sites, replicas: ["A", "B"], clients: ["C"], oneWayMs: matrix, mbps: 10 },
    read: topology,
    optional: ["replicas", "mbps"],
  },
  "a topology without a name": { content: { sites, oneWayMs: matrix }, read: topology, optional: ["sites"] },
  "a map of maps": {
    content: { metadata: { unit: "s" }, data: bySite((ms) => ms / 1000) },
    read: topology,
    optional: ["metadata", "unit"],
  },
  "a map of statistics": { content: bySite((avg) => ({ min: avg / 2, avg })), read: topology },
  "a scenario": {
    content: {
      name: "x",
      summary: "some faults",
      steps: [
        { at: "1s", crash: { replica: "leader", unsynced: "torn" } },
        { at: "2s", loss: { from: "A", to: "all", share: 0.1 } },
        { at: "3s", clock: { replica: 1, rate: 2, jump: "1s" } },
        { at: "4s", pause: { replica: 2, for: "1s" } },
        { at: "5s", replace: { old: 0, new: 2 } },
      ],
    },
    read: (file) => loadScenario(file, sites),
    optional: ["summary", "rate", "jump"],
  },
  "a plan": {
    content: { name: "x", run: { protocol: "raft", duration: "3s", set: { batch: 8 } }, vary: { valueBytes: [8, 9] } },
    read: (plan) => planSweep({ flags: flagsOf({ protocol: [] }), typed: new Set(), vary: [], plan }, "."),
    optional: ["run", "protocol", "duration", "set", "batch", "valueBytes"],
  },
  "a cost file": {
    content: { name: "x", source: "a guess", costs: { turn: 1, read: 2 }, load: { write: 3 } },
    read: loadCosts,
    optional: ["turn", "read", "load", "write"],
  },
  "a cluster file": {
    content: {
      name: "x",
      protocol: "raft",
      replicas: ["a:1"],
      loads: ["a:2"],
      seed: 7,
      tls: { ca: "a", cert: "b", key: "c" },
    },
    read: readClusterFile,
    // Discovery needs no `loads`. Without it `readCluster` requires them, as cluster-file.test.ts shows.
    optional: ["seed", "tls", "loads"],
  },
};

/** Returns each field with the mapping that has it. Sites as keys are data, not fields. */
const fieldsIn = (value: unknown): [Mapping, string][] => {
  if (typeof value !== "object" || value === null) return [];
  const own = Array.isArray(value) ? [] : Object.keys(value).filter((key) => !sites.includes(key));
  return [...own.map((key): [Mapping, string] => [value as Mapping, key]), ...Object.values(value).flatMap(fieldsIn)];
};

/** Renames a field in its place, or drops it if `name` is null. */
const change = (mapping: Mapping, field: string, name: string | null) => {
  for (const [key, value] of Object.entries(mapping)) {
    delete mapping[key];
    if (key !== field || name !== null) mapping[key === field ? name! : key] = value;
  }
};

const csvOf = (records: Mapping[]) => [Object.keys(records[0]!), ...records.map(Object.values)].join("\n");

const changes = fc.record({
  which: fc.nat(),
  name: fc.constantFrom(null, null, "other", "x1", "Feld", "column b"),
  isEverywhere: fc.boolean(),
  isYaml: fc.boolean(),
});

test.each(Object.entries(samples))("%s", async (_, { content, read, optional = [], isTable = false }) => {
  const file = saved("");
  const resultOf = async (given: object, isYaml: boolean) => {
    writeFileSync(file, isTable ? csvOf(given as Mapping[]) : isYaml ? stringify(given) : JSON.stringify(given));
    return await read(file);
  };
  const expected = await resultOf(content, false);
  expect(expected).toBeTypeOf("object");
  const property = fc.property(changes, async ({ which, name, isEverywhere, isYaml }) => {
    const changed = structuredClone(content);
    const fields = fieldsIn(changed);
    const [chosen, field] = fields[which % fields.length]!;
    fc.pre(name !== null || !optional.includes(field));
    for (const [mapping, key] of fields)
      if (key === field && (isEverywhere || isTable || mapping === chosen)) change(mapping, field, name);
    const result = await resultOf(changed, isYaml).catch((error: unknown) => error);
    if (!(result instanceof UsageError)) return isDeepStrictEqual(result, expected);
    return (
      /^[^\n]*(?:allowed|; (?:add|choose|give|keep|name|put|see|use) |exactly one of)[^\n]*$/.test(result.message) &&
      result.message.includes(name ?? "")
    );
  });
  await fc.assert(property, { seed: 53, numRuns: 60 });
});
