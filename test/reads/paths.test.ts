/** Replicas count reads by the path that answered them. */
import { millisecond, second } from "paxbench";
import { simulateProtocol, type TestRun } from "paxbench/testing";
import { expect, test } from "vitest";
import { readKinds } from "../../src/sdk/core/read-kind.ts";
import { loadProtocol, resolvePlugin } from "../../src/hosts/plugins/modules.ts";
import { simulation } from "../support/kinds.ts";

const singleKeys = { scans: "0", txns: "0", reads: "0.9", keys: "100" };

/** Returns the paths that at least one read took. */
const pathsOf = async (name: string, run: TestRun): Promise<string[]> => {
  const protocol = await loadProtocol(resolvePlugin("protocol", name, "."));
  const { recorder, violations } = simulateProtocol(protocol, { mixed: singleKeys, duration: second / 2, ...run });
  expect(violations).toEqual([]);
  return readKinds.filter((kind) => recorder.counts[kind] > 0);
};

test.each(["raft", "chain"])("%s answers lease reads by index until it has a lease", simulation, async (name) => {
  expect(await pathsOf(name, { readBy: "lease", warmup: 0 })).toEqual(["index", "lease"]);
  expect(await pathsOf(name, { readBy: "lease" })).toEqual(["lease"]);
});

test.each(["index", "quorum", "local"] as const)(
  "without faults, %s reads keep their path",
  simulation,
  async (readBy) => {
    expect(await pathsOf("raft", { readBy })).toEqual([readBy]);
  },
);

test.each([
  ["atlas", {}],
  ["mencius", { outOfOrder: "true" }],
])("%s orders reads of several keys, but not batches of single-key reads", simulation, async (name, options) => {
  const run = { readBy: "quorum", options, clientsPerSite: 8, gather: 5 * millisecond } as const;
  expect(await pathsOf(name, run)).toEqual(["quorum"]);
  expect(await pathsOf(name, { ...run, mixed: { ...singleKeys, scans: "0.2" } })).toEqual(["log", "quorum"]);
});
