/** Members that change in a walk, and what is expected of them once all is healed. */
import { expect, test } from "vitest";
import { RecordedHistory } from "../../../src/check/recorded-history.ts";
import { membersOf } from "../../../src/sdk/core/ids.ts";
import { parseOptions } from "../../../src/sdk/core/option.ts";
import { loadProtocol, loadWorkload, resolvePlugin } from "../../../src/hosts/plugins/modules.ts";
import { settle } from "../../../src/extras/walk/settle.ts";
import { Walk } from "../../../src/extras/walk/walk.ts";

const protocol = await loadProtocol(resolvePlugin("protocol", "raft", "."));
const workload = await loadWorkload(resolvePlugin("workload", "mixed", "."));

/** Replicas 0, 1 and 2 are members. */
const newWalk = (): Walk =>
  new Walk(
    {
      protocol,
      options: parseOptions<object>("raft", protocol.options, new Map()),
      workload,
      workloadOptions: parseOptions<object>("mixed", workload.options, new Map()),
      replicas: 5,
      spares: 2,
      clients: 3,
      seed: 1,
    },
    new RecordedHistory(),
  );

test("what the operator wants comes to be, then others take the place of all members, and a majority of them goes on alone", () => {
  const walk = newWalk();
  expect(membersOf(walk.operator.members)).toEqual([0, 1, 2]);
  expect(walk.do({ type: "change", replica: 1, members: [0, 3] })).toBe(true);
  expect(settle(walk)).toBe(true);
  expect(walk.violation).toBeUndefined();
  expect(membersOf(walk.operator.members)).toEqual([1, 2, 4]);
  expect(walk.nodes.map(({ up }) => up)).toEqual([false, true, true, false, false]);
});

test("a wanted for nobody, or at a replica that is down, is no step", () => {
  const walk = newWalk();
  expect(walk.do({ type: "change", replica: 1, members: [] })).toBe(false);
  walk.do({ type: "crash", replica: 1, records: 0 });
  expect(walk.do({ type: "change", replica: 1, members: [0] })).toBe(false);
  expect(walk.operator.pending).toBeNull();
});
