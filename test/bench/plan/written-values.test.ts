/** A value means what was written: as a flag, and in a file with or without quotes. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";
import { isRounded, parseBoolean, parseNumber, parseWhole } from "../../../src/sdk/core/spelling.ts";
import { onNotice } from "../../../src/sdk/text/notices.ts";
import { readClusterFile } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { readTopology } from "../../../src/bench/plan/draft/distances/topology-file.ts";
import { replicaNamed } from "../../../src/bench/plan/draft/replica-name.ts";
import { loadScenario } from "../../../src/bench/plan/draft/scenario.ts";
import { sweepAskedFor } from "../../../src/bench/sweep/folder.ts";
import { loadPlan } from "../../../src/bench/sweep/plan-file.ts";
import { planSweep, sweepOf } from "../../../src/bench/sweep/plan.ts";
import { parseAxis } from "../../../src/bench/sweep/vary.ts";
import { flagsOf } from "../../support/flags.ts";
import { folderWith, saved } from "../../support/saved.ts";
import { simulation } from "../../support/kinds.ts";

const known = "3 00250 4e00 2024.10 3074457345618258602 2.000 0x1F 1_000 .inf true True yes OFF".split(" ");

const drawn = (seed: number): string => {
  const random = createRandom(seed, "values");
  const pick = (...choices) => choices[random.below(choices.length)];
  const digits = Array.from({ length: pick(1, 1, 2, 5, 19) }, () => random.below(10)).join("");
  const fraction = pick("", "", "", ".", ".0", ".000", ".50", ".00000000000000000001");
  return pick("", "", "", "", "+", "-", "00", "0x", "0o") + digits + fraction + pick("", "", "", "e0", "E+01", "e-1");
};

const unlessRefused = (read) => {
  try {
    return read();
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
};

const cluster = (more) => `{"name": "c", "protocol": "raft", "replicas": 1, "manager": {"replicas": 1}, ${more}}`;
const step = (fault) => `{"name": "s", "steps": [{"at": "1s", ${fault}}]}`;
const faultIn = (file) => loadScenario(file, ["A", "B", "C"], { count: 2, managers: 3 }).steps[0].fault;
const within = (min, max) => (text) => [parseNumber(text)].find((number) => number >= min && number <= max);
const onlyTrue = (text) => parseBoolean(text) || undefined;

// Each row has a file with ? for the value, what is read from it, and how a flag of that type is parsed.
test.each([
  [cluster('"partitions": [{}, {"from": ?}]'), (file) => readClusterFile(file).partitions[1].from, String],
  [cluster('"partitions": ?'), (file) => readClusterFile(file).partitions.length, (text) => parseWhole(text, 1, 250)],
  [cluster('"seed": ?'), (file) => readClusterFile(file).seed, parseWhole],
  [cluster('"insecure": ?'), (file) => readClusterFile(file).insecure, parseBoolean],
  [cluster('"options": {"x": ?}'), (file) => String(readClusterFile(file).options.x), String],
  ['{"name": "p", "run": {"set": {"x": ?}}, "vary": {}}', (file) => loadPlan(file).run.set, (text) => [`x=${text}`]],
  ['{"name": "p", "vary": {"x": [?]}}', (file) => loadPlan(file).axes[0], (text) => parseAxis(`x=${text}`)],
  ['{"sites": ["A", ?], "rttMs": [[0, 9], [9, 0]]}', (file) => readTopology(file).sites[1], String],
  ['{"A": {?: 9.0}}', (file) => readTopology(file).sites[1], String],
  ['[{"from": "A", "to": ?, "rtt": 9.0}]', (file) => readTopology(file).sites[1], String],
  [
    '{"sites": ["A", "B"], "rttMs": [[0, 9], [9, 0]], "mbps": ?}',
    (file) => readTopology(file).mbps,
    within(1e-99, 1e99),
  ],
  [step('"clock": {"replica": 0, "rate": ?}'), (file) => faultIn(file).rate, within(0.01, 100)],
  [step('"crash": ?'), (file) => faultIn(file).replica, (text) => parseWhole(text, 0, 2)],
  [step('"crash": {"replica": 0, "manager": ?}'), (file) => faultIn(file).manager, onlyTrue],
  [step('"crashNewLeader": ?'), (file) => faultIn(file).type === "crashNewLeader", onlyTrue],
])("a value means the same as a flag, quoted and unquoted: %s", simulation, (template, read, asFlag) => {
  const file = saved("");
  // The schema of a scenario is built anew for each file, which is slow.
  const length = template.includes("steps") ? 4 : 60;
  for (const text of [...known, ...Array.from({ length }, (_, seed) => drawn(seed))]) {
    const [bare, quoted] = [text, `"${text}"`].map((value) => template.replace("?", value));
    // A line of dashes makes YAML of what would be JSON.
    for (const content of [bare, `---\n${bare}`, quoted]) {
      writeFileSync(file, content);
      expect([content, unlessRefused(() => read(file))]).toEqual([content, asFlag(text)]);
    }
  }
});

test("a number counts as rounded only if it loses digits", () => {
  const kept = ["0.10", "-0.0", "1e300", "9007199254740991", "0.10000000000000001", "1.0000076293945312", "4.9E-324"];
  const lost = [
    "9007199254740993",
    "1152921504606846976",
    "90071992547409.93",
    "1.00000000000000000001",
    "1e400",
    "1e-400",
  ];
  expect([...kept, ...lost].filter((text) => isRounded(text, Number(text)))).toEqual(lost);
  expect(lost.filter((text) => parseWhole(text, 0, Infinity) !== undefined)).toEqual([]);
});

test.each(["09: [0, 1, 2]\n11: [1, 0, 3]\n10: [2, 3, 0]", '{"09": [0, 1, 2], "11": [1, 0, 3], "10": [2, 3, 0]}'])(
  "rows with numbers for names keep their order: %j",
  (text) => {
    const { sites, rttMs } = readTopology(saved(text));
    expect([sites, rttMs[0]]).toEqual([
      ["09", "11", "10"],
      [0, 1, 2],
    ]);
  },
);

test.each(["512,1,024", "10,000ms", "0,05", "1..2,000"])("the list %s is ambiguous", (list) => {
  expect(() => parseAxis(`x=${list}`)).toThrow("may be one number or two");
  expect(() => loadPlan(saved(`name: p\nvary: { x: [${list}] }`))).toThrow("may be one number or two");
});

const planned = (plan) => planSweep({ flags: flagsOf(), typed: new Set(), vary: [], plan }, process.cwd());

test("a plan finds its files beside it, and labels points with the names of sites", async () => {
  const folder = folderWith({
    "plan.yaml": "name: p\nrun: { protocol: raft, topology: t.yaml@01, scenario: s.yaml }\nvary: { leader: 01..02 }",
    "t.yaml": "sites: [01, 02]\nrttMs: [[0, 9], [9, 0]]",
    "s.yaml": "name: 1.10\nsteps: [{ at: 0.0, crash: 01 }]",
    raft: "",
  });
  const sweep = await planned(join(folder, "plan.yaml"));
  expect(sweepOf(sweep).vary).toEqual([{ key: "leader", values: ["01", "02"] }]);
  expect(sweep.points[0].plan.scenario).toMatchObject({ name: "1.10", steps: [{ at: 0, fault: { replica: 0 } }] });
});

const valuesVaried = async (axis) => {
  const topology = saved("sites: [1.1, 1.10]\nrttMs: [[0, 9], [9, 0]]");
  const plan = saved(`name: p\nrun: { protocol: raft, topology: ${topology} }\nvary: { ${axis} }`);
  return sweepOf(await planned(plan)).vary[0].values;
};

test("two spellings are two names, but one number or boolean", async () => {
  expect(await valuesVaried("leader: [1.1, 1.10]")).toEqual([1.1, "1.10"]);
  expect(await valuesVaried("thrifty: [True, FALSE]")).toEqual(["true", "false"]);
  await expect(valuesVaried("conflict: [0.1, 0.10]")).rejects.toThrow("conflict=0.1 is given twice, as 0.1 and 0.10");
});

test("a replica's number that resembles another site gets a notice", () => {
  const notices = [];
  onNotice((text) => notices.push(text));
  expect(["1", "01", "0"].map((text) => replicaNamed(text, ["01", "02"]))).toEqual([1, 0, 0]);
  expect(notices[0]).toBe("1 is taken for the replica of that number, which is at 02, not for the site 01");
});

const askedWith = async (share, batch) =>
  sweepAskedFor(await planned(saved(`name: p\nrun: { set: { batch: ${batch} } }\nvary: { conflict: [${share}] }`)));

test("a sweep continues whose numbers a release stored in another spelling", async () => {
  const stored = await askedWith("0.1", "100");
  expect(await askedWith("0.10", "1e2")).toBe(stored);
  expect(await askedWith("0.2", "100")).not.toBe(stored);
});
