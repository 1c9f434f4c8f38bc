/** Compares every cell of the manual's table "What works with what" with what the planner accepts. */
import { chmodSync } from "node:fs";
import { delimiter, dirname } from "node:path";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { UsageError } from "paxbench";
import type { RunFlags } from "../../src/bench/plan/state/flags.ts";
import { planOf } from "../../src/bench/plan/plan.ts";
import { transports } from "../../src/bench/plan/planned.ts";
import { listPlugins } from "../../src/hosts/plugins/modules.ts";
import { readKinds } from "../../src/sdk/core/read-kind.ts";
import { flagsOf } from "../support/flags.ts";
import { saved } from "../support/saved.ts";
import { pageAt, root } from "./markdown.ts";

type Flags = Partial<RunFlags>;

const [header, , ...rows] = /^\| with \|.*?(?=\n\n)/ms
  .exec(pageAt("docs/README.md").text)![0]
  .replaceAll("`", "")
  .split("\n")
  .map((line) => line.split(/ *\| */).slice(1, -1));

const machine = "./test/cluster/machines/user/bank.ts";
const placeholders: Record<string, string> = { N: "2", FILE: machine, "exec:COMMAND": `exec:${process.execPath}` };

/** Returns the flags of each run that a row stands for. */
const runsOf = (label: string): Flags[] => {
  const [flag, values] = label.split(" ");
  return values
    .split(",")
    .map((value) => placeholders[value] ?? value)
    .map((value) => (flag === "-p" ? { protocol: [value] } : { [flag.slice(2)]: value }));
};

const withStep = (step: string): Flags => ({ scenario: saved(`name: one\nsteps: [{ at: 1s, ${step} }]`, "one.yaml") });

/** Returns the flags behind each word that a column may have. One step stands for each kind of fault. */
const columnsFor = ({ partitions }: Flags): Record<string, Record<string, Flags>> => ({
  "--transport": Object.fromEntries(transports.map((transport) => [transport, { transport }])),
  "--read-by": Object.fromEntries(readKinds.map((kind) => [kind, { "read-by": kind }])),
  faults: {
    pauses: withStep("pause: { replica: 1, for: 1s }"),
    links: withStep("cut: [0, 1]"),
    crashes: withStep("crash: 1"),
    traitors: withStep("lie: 1"),
    membership: withStep(partitions === undefined ? "remove: 1" : "remove: { partition: 0, replica: 1 }"),
    slowdowns: withStep("slow: { replica: 1, each: 1ms }"),
  },
  "--partitions": { yes: { partitions: "2" } },
  "--machine": { yes: { machine } },
});

const wordsIn = (cell: string, all: string[]): string[] => {
  if (cell === "all") return all;
  if (cell === "no") return [];
  const named = cell.replace("all but ", "").split(", ");
  return cell.startsWith("all but ") ? all.filter((word) => !named.includes(word)) : named;
};

/** If the flags name no transport, any one may accept them. */
const isAccepted = async (flags: Flags): Promise<boolean> => {
  for (const transport of flags.transport === undefined ? transports : [flags.transport]) {
    try {
      await planOf(flagsOf({ ...flags, transport }), root);
      return true;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
    }
  }
  return false;
};

beforeEach(() => {
  // The plan asks etcd for its version.
  const etcd = saved("#!/bin/sh\necho 3.5.0\n", "etcd");
  chmodSync(etcd, 0o755);
  vi.stubEnv("PATH", `${dirname(etcd)}${delimiter}${process.env["PATH"]}`);
});

afterEach(() => vi.unstubAllEnvs());

it("has a row for every protocol and transport", () => {
  const named = rows.flatMap(([label]) => label.split(/[ ,]/));
  expect(named).toEqual(expect.arrayContaining([...listPlugins("protocol"), ...transports]));
});

it.each(rows)("says what works with %s", async (...row) => {
  for (const run of runsOf(row[0])) {
    for (const [column, choices] of Object.entries(columnsFor(run))) {
      if (row[0].startsWith(column)) continue;
      const accepted: string[] = [];
      for (const [word, flags] of Object.entries(choices))
        if (await isAccepted({ ...run, ...flags })) accepted.push(word);
      const stated = wordsIn(row[header.indexOf(column)], Object.keys(choices));
      expect.soft(accepted, `${column} with ${JSON.stringify(run)}`).toEqual(stated);
    }
  }
});
