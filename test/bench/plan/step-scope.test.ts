import { expect, test } from "vitest";
import { bandsOf } from "../../../src/cluster/faults/bands.ts";
import { fewestMembers } from "../../../src/cluster/faults/fewest-members.ts";
import { faultShape } from "../../../src/bench/plan/draft/scenario.ts";
import { faultText } from "../../../src/report/faults.ts";

const sites = ["A", "B", "C"];
const shape = faultShape(sites, { count: 2, managers: 5 });

test.each([
  [{ crash: { replica: "leader", partition: 1 } }, "crash leader of partition 1"],
  [{ crash: { manager: 4, unsynced: "lost" } }, "crash replica 4 of the manager, unsynced lost"],
  [{ restart: { replica: "B", partition: 0 } }, "restart replica 1 of partition 0"],
  [{ pause: { manager: "leader", for: "2s" } }, "pause leader of the manager for 2 s"],
  [{ isolate: { manager: "all" } }, "isolate all of the manager"],
  [{ cut: { from: 0, to: "all", manager: true } }, "cut 0 → all in the manager"],
  [{ partition: { groups: [[0], [1]], partition: 1 } }, "partition 0 | 1 in partition 1"],
  [{ members: { members: [0, 1], partition: 1 } }, "members 0, 1 in partition 1"],
  [{ crashNewLeader: { partition: 1 } }, "crash the next leader in partition 1"],
  [{ heal: { partition: 1 } }, "heal in partition 1"],
  [{ move: { range: 1, to: 0 } }, "move range 1 to partition 0"],
])("%j is: %s", (step, text) => expect(faultText(shape.parse(step))).toBe(text));

const complaint = (schema, step) =>
  schema.safeParse(step).error.issues.map(({ path, message }) => `${path.join(".")}: ${message}`)[0];

test.each([
  [{ move: { range: 2, to: 0 } }, "move.range: no range 2: allowed: 0..1"],
  [{ move: { range: 0, to: 2 } }, "move.to: no partition 2: allowed: 0..1"],
  [{ crash: { replica: 0, partition: 2 } }, "crash.partition: no partition 2: allowed: 0..1"],
  [{ crash: { replica: 3, partition: 1 } }, "crash.replica: no replica 3"],
  [{ crash: { manager: 5 } }, "crash.manager: no replica 5"],
  [{ crash: { partition: 1 } }, "crash.replica: missing"],
  [{ crash: { manager: 0, partition: 1 } }, "give partition or manager, not both"],
  [{ restart: { replica: 0, partitoin: 1 } }, "no field partitoin"],
  [{ remove: { manager: 0 } }, "the manager keeps its members"],
])("%j is refused", (step, text) => expect(complaint(shape, step)).toContain(text));

test.each([{ crash: { manager: "leader" } }, { crash: { replica: 0, partition: 0 } }, { move: { range: 0, to: 0 } }])(
  "%j needs partitions",
  (step) => expect(complaint(faultShape(sites), step)).toContain("allowed with --partitions"),
);

test("each partition has its own members to lose", () => {
  const steps = [0, 1, 1].map((partition) => ({ at: 0, fault: { type: "remove", replica: "leader", partition } }));
  expect(fewestMembers(steps, 3)).toEqual([2, 2, 1]);
});

test("a fault ends only with a restart or heal of its own nodes", () => {
  const faults = [
    { type: "crash", replica: 0, partition: 1 },
    { type: "cut", from: 0, to: 1, partition: 1 },
    { type: "restart", replica: 0, partition: 0 },
    { type: "heal", partition: 0 },
    { type: "restart", replica: 0, partition: 1 },
  ];
  const events = faults.map((fault, at) => ({ at, fault }));
  const ends = (nodesOf) =>
    bandsOf(events, 3, 9, nodesOf)
      .slice(0, 2)
      .map(({ until }) => until);
  expect(ends(({ partition }) => [0, 1, 2].map((replica) => 3 * partition + replica))).toEqual([4, 9]);
  expect(ends(() => [0, 1, 2])).toEqual([2, 3]);
});
