/** conformance.test.ts has the patterns in a healthy cluster. Here every third one follows another, and clients also read. */
import { expect, test } from "vitest";
import { listPlugins } from "../../src/hosts/plugins/modules.ts";
import { underPatterns } from "./link-patterns.ts";

const subjects: [string, Record<string, string>][] = [
  ...listPlugins("protocol").map((name): [string, Record<string, string>] => [
    name,
    name === "raft" ? { preVote: "true", checkQuorum: "true" } : {},
  ]),
  ["atlas", { f: "2" }],
  ["mencius", { outOfOrder: "true" }],
];

test.each(subjects)("%s %j serves after a change from one link pattern to another", async (name, options) => {
  const results = await underPatterns(name, options, { changing: true, step: 3 });
  expect(results.filter(({ state, violations }) => state !== "serves" || violations.length > 0)).toEqual([]);
});
