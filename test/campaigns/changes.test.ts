import { createRandom } from "paxbench";
import { describe, expect, test } from "vitest";
import { changeOf, changingProtocols, complaintsOf, exists, kinds, leaders, nameOf, quietRun } from "./changing.ts";
import { simulation } from "../support/kinds.ts";
import { rowsWith, sampled } from "../support/wide.ts";

test("there are 98 kinds of change among 7 replicas", () => {
  expect(new Set(kinds.map(nameOf)).size).toBe(98);
});

/** Some kinds, with one crash each; `node test/campaigns/changes.ts` has them all. */
sampled(
  describe,
  await changingProtocols(),
  rowsWith("raft"),
)("members of $spec change, and a replica crashes", ({ protocol }) => {
  test.each(leaders)("led by one that %s", simulation, (leader) => {
    const random = createRandom(2, leader);
    const failures = Array.from({ length: 15 }, () => kinds[random.below(kinds.length)]!).flatMap((kind) => {
      const change = changeOf(protocol, kind, leader, 1 + random.below(1000));
      if (!exists(change)) return [];
      const { complaints, crashes } = quietRun(change);
      const crash = crashes[random.below(crashes.length)]!;
      const all = [...complaints, ...complaintsOf(change, crash)];
      return all.length === 0 ? [] : [{ kind: nameOf(kind), seed: change.seed, ...crash, all }];
    });
    expect(failures).toEqual([]);
  });
});
