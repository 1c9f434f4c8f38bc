/** Tries each of `inputLimits`: an input at the limit is accepted, and a larger one is refused. */
// @module-tag simulation
import { truncateSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { expect, test } from "vitest";
import { defineWorkload, file, inputLimits, UsageError, type Workload } from "paxbench";
import { readResult } from "../../../src/bench/read-result.ts";
import { loadPlan } from "../../../src/bench/sweep/plan-file.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { readClusterFile } from "../../../src/bench/plan/cluster/cluster-file.ts";
import { noHints } from "../../../src/bench/plan/draft/distances/hints.ts";
import { Measured } from "../../../src/bench/plan/draft/distances/measured.ts";
import type { RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { loadCosts } from "../../../src/bench/plan/draft/load-costs.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { loadScenario } from "../../../src/bench/plan/draft/scenario.ts";
import { loadTopology } from "../../../src/bench/plan/draft/topology.ts";
import { withFiles } from "../../../src/hosts/plugins/option-files.ts";
import { linesOf } from "../../../src/sdk/text/file.ts";
import { readProperties } from "../../../src/sdk/text/properties.ts";
import { flagsOf } from "../../support/flags.ts";
import { saved } from "../../support/saved.ts";

/** Reads an input of the given size. */
type Attempt = (size: number) => unknown;

interface Probe {
  readonly attempts: readonly Attempt[];
  /** Huge attempts are tried only beyond the limit, where nothing is loaded. */
  readonly cost?: "huge";
}

const plan = (flags: Partial<RunFlags>) => planOf(flagsOf(flags), ".");
const sweep = (flags: Partial<RunFlags>, ...vary: string[]) =>
  planSweep({ flags: flagsOf(flags), typed: new Set(Object.keys(flags)), vary }, ".");
const scenario = (path: string) => loadScenario(path, ["A", "B", "C"]);
const costs = (calibration: string) => loadCosts(saved(`name: x\nsource: x\ncosts: {}\ncalibration: ${calibration}`));
const trace = (key: string, value: string) =>
  plan({ workload: "trace", set: [`file=${saved(JSON.stringify({ f: "write", key, value }))}`] });
const numbers = (length: number) => Array.from({ length }, (_, index) => index + 1);
const addresses = (length: number) => numbers(length).map((port) => `a:${port}`);
const cluster = (replicas: number, loads: number) =>
  readClusterFile(
    saved(JSON.stringify({ name: "x", protocol: "raft", replicas: addresses(replicas), loads: addresses(loads) })),
  );
const location = () => "file";
const nested = (depth: number) => "[".repeat(depth) + "]".repeat(depth);

/** Fills a file to its size with lines of spaces. */
const padded = (text: string, size: number) => saved(`${text}\n`.padEnd(size, `${" ".repeat(999)}\n`));

/** The file takes no space on disk. */
const sparse = (size: number, name?: string) => {
  const path = saved(" ".repeat(1000), name);
  truncateSync(path, size);
  return path;
};

const reader = defineWorkload<{ text: string }>({
  name: "reader",
  summary: "reads a file",
  source: "a test",
  options: { text: file("a text", (text) => text) },
  create: () => ({ next: () => ({ operation: { type: "get", key: "k" }, shared: true }) }),
}) as Workload;

const probes: Record<keyof typeof inputLimits, Probe> = {
  settings: {
    attempts: [
      (size) => loadTopology(padded(",A,B\nA,0,1\nB,1,0", size)),
      (size) => loadTopology(padded('{"A": {"B": 1}}', size)),
      (size) => scenario(padded('{"name": "x", "steps": []}', size)),
      (size) => loadPlan(padded('{"name": "x", "vary": {}}', size)),
      (size) => readClusterFile(padded('{"name": "x", "protocol": "x", "replicas": ["a:1"], "loads": ["a:2"]}', size)),
      (size) => loadCosts(padded('{"name": "x", "source": "x", "costs": {}}', size)),
      (size) => readProperties(padded("a=1", size)),
    ],
  },
  yaml: { attempts: [(size) => scenario(saved(`name: x${"\n".repeat(size - 2)}steps: []`))] },
  aliases: { attempts: [(size) => costs(`[&a 1${", *a".repeat(size)}]`)] },
  workloadFile: { cost: "huge", attempts: [(size) => withFiles(reader, { text: sparse(size) })] },
  result: { cost: "huge", attempts: [(size) => readResult(dirname(sparse(size, "result.json")), ".")] },
  line: { attempts: [(size) => linesOf(sparse(size)).next()] },
  depth: {
    attempts: [
      (size) => costs(nested(size - 1)),
      (size) => loadCosts(saved(`{"name": "x", "source": "x", "costs": {}, "calibration": ${nested(size - 1)}}`)),
    ],
  },
  name: {
    attempts: [
      (size) => loadTopology(saved(`A,${"B".repeat(size)},1`)),
      (size) => loadTopology(saved(`name: ${"x".repeat(size)}\nsites: [A]\nrttMs: [[0]]`)),
      (size) => scenario(saved(`name: ${"x".repeat(size)}\nsteps: []`)),
      (size) => loadPlan(saved(`name: ${"x".repeat(size)}\nvary: {}`)),
      (size) => loadCosts(saved(`name: ${"x".repeat(size)}\nsource: x\ncosts: {}`)),
    ],
  },
  key: { attempts: [(size) => trace("k".repeat(size), "v")] },
  value: { attempts: [(size) => trace("k", "v".repeat(size))] },
  records: {
    attempts: [
      (size) =>
        plan({ workload: "ycsb", set: [`records=${Math.ceil(size / 2 ** 16)}`, "fields=1", "fieldBytes=65536"] }).catch(
          (error) => {
            // Records within the limit may still be too many for the machine of this test.
            if (!/MiB are usable here/.test(error.message)) throw error;
          },
        ),
    ],
  },
  sites: {
    attempts: [
      (size) =>
        loadTopology(
          saved(
            numbers(size - 1)
              .map((site) => `hub,s${site},9`)
              .join("\n"),
          ),
        ),
    ],
  },
  measurements: {
    attempts: [
      // A file of this length would take too long, so the measurements are added directly.
      (size) => {
        const measured = new Measured("file", noHints);
        const [from, to] = ["A", "B"].map((site) => measured.addSite(site, location));
        for (let count = 0; count < size; count++) measured.add(from!, to!, 1, location);
      },
    ],
  },
  roundTripMs: { attempts: [(size) => loadTopology(saved(`A,B,${size} ms`))] },
  replicas: { attempts: [(size) => plan({ replicas: String(size) }), (size) => cluster(size, 1)] },
  loads: { attempts: [(size) => cluster(1, size)] },
  clients: { attempts: [(size) => plan({ clients: String(size) })] },
  steps: {
    attempts: [(size) => scenario(saved(`name: x\nsteps:\n${"- { at: 1s, heal: all }\n".repeat(size)}`))],
  },
  runs: {
    attempts: [
      (size) => loadPlan(saved(`name: x\nvary: { seed: 1..${size} }`)),
      // Planning so many points would take seconds, so each stands for 100 runs.
      (size) => sweep({ repeat: "100" }, `clients=1..${Math.ceil(size / 200)}`, "conflict=0,1"),
    ],
  },
  repeats: { attempts: [(size) => plan({ repeat: String(size) })] },
};

test("each limit has a probe", () => {
  expect(Object.keys(probes)).toEqual(Object.keys(inputLimits));
});

test("a table of pairs may be larger than other topology files", () => {
  const path = saved("");
  writeFileSync(path, `from,to,note,rtt\n${`A,B,${"x".repeat(500)},30\n`.repeat(20_000)}A,C,,70`);
  expect(loadTopology(path).rttMs[0]).toEqual([0, 30, 70]);
});

for (const [part, { attempts, cost }] of Object.entries(probes)) {
  test(`the limit on "${part}" is real, and its refusal names it`, async () => {
    const limit = inputLimits[part];
    const stated = limit % 2 ** 20 === 0 ? limit / 2 ** 20 : limit;
    for (const attempt of attempts) {
      const tried = async (size: number) => void (await attempt(size));
      if (cost !== "huge") await tried(limit);
      const error = await tried(limit + 1).catch((thrown: unknown) => thrown);
      expect(error).toBeInstanceOf(UsageError);
      expect((error as Error).message).toMatch(new RegExp(String.raw`allowed.*(?<!\d)(?:${stated}|${limit})(?!\d)`));
    }
  });
}
