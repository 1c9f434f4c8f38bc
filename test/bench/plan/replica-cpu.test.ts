import { expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { layoutOf, runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { nodeCountOf, replicaCpuOf, shareConflict } from "../../../src/bench/plan/draft/replica-cpu.ts";
import { onNotice } from "../../../src/sdk/text/notices.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";

const flags: RunFlags = { ...runDefaults, protocol: ["raft"], set: [], "replica-cpu": "0.1" };
const planWith = (changes: Partial<RunFlags>) => planOf({ ...flags, ...changes }, ".");
const pointsOf = async (vary: string) =>
  (await planSweep({ flags: { ...flags, "replica-cpu": "auto" }, typed: new Set(), vary: [vary] }, ".")).points;

test.each([
  ["0.125", 5, 2, 0.125],
  ["12.5 %", 5, 2, 0.125],
  ["1/8", 5, 2, 0.125],
  ["0.25", 5, 2, 0.25],
  ["1", 1, 2, 1],
  ["auto", 5, 2, 0.2],
  ["auto", 9, 2, 0.13],
  ["auto", 3, 2, 0.25],
  ["auto", 1, 2, 0.25],
  ["auto", 5, 7, 0.25],
  ["auto", 5, 64, 0.25],
])("%s for %i replicas on %i cores is %d", (text, nodes, cores, share) => {
  expect(replicaCpuOf(text, nodes, 1, cores, cores)).toBe(share);
});

test.each([
  [5, 2, 64, 0.5],
  [5, 8, 64, 1],
  [5, 4, 10, 1],
  [5, 4, 8, 0.6],
  [3, 8, 10, 0.3],
  [3, 4, 4, 0.25],
  [5, 4, 2, 0.2],
])("auto for %i replicas and %i generators on %i cores is %d", (nodes, generators, cores, share) => {
  expect(replicaCpuOf("auto", nodes, generators, cores, cores)).toBe(share);
});

test.each(["", "0", "8", "1/0", "1/", "1/2/2", "-0.1", "half"])("the share %j is refused", (text) => {
  expect(() => replicaCpuOf(text, 3, 1, 64, 64)).toThrow("allowed: auto, or a share");
});

test("auto counts no hardware threads, and a share that needs them gets a notice", () => {
  const notices: string[] = [];
  onNotice((text) => notices.push(text));
  expect([replicaCpuOf("auto", 5, 1, 2, 4), notices.length]).toEqual([0.2, 0]);
  expect([replicaCpuOf("1", 5, 1, 4, 8), notices]).toEqual([1, [expect.stringContaining("hardware threads")]]);
});

test("what cannot work is refused", async () => {
  expect(shareConflict("0.4", 0.4, 5, 2)?.message).toContain("allowed: auto, or at most 0.3333");
  await expect(planWith({ transport: "inproc" })).rejects.toThrow("allowed with --transport tcp");
  await expect(planWith({ transport: "sim" })).rejects.toThrow("allowed with --transport tcp");
  await expect(planWith({ protocol: [], cluster: "c.yaml" })).rejects.toThrow("--replica-cpu with --cluster");
});

test.each([false, true])("every node of the layout counts, with spread=%s", async (spread) => {
  const plan = await planWith({ "replica-cpu": "0.01", partitions: "2", spares: "1", spread });
  expect(await nodeCountOf(plan.typed, 3, 1)).toBe(layoutOf(plan).nodes);
});

test.each<[Partial<RunFlags>, number, number]>([
  [{}, 1000, 20_000],
  [{ set: ["timeoutScale=1"] }, 100, 2000],
  [{ set: ["electionTimeout=300"] }, 30, 20_000],
  [{ scenario: "leader-crash", durability: "wal" }, 100, 2000],
])("with %j, the heartbeat is %i ms and clients wait %i ms", async (changes, heartbeat, requestTimeout) => {
  expect(await planWith(changes)).toMatchObject({
    protocols: [{ options: { heartbeat } }],
    harness: { requestTimeout },
  });
});

test("auto is one share for a whole sweep, and replays give the number", async () => {
  const share = replicaCpuOf("auto", 9, 1);
  for (const { plan } of await pointsOf("replicas=1,9")) {
    expect(plan.replicaCpu).toBe(share);
    expect(replayOf(plan, runsOf(plan)[0]!)).toContain(`--replica-cpu ${share} `);
  }
});

test("varied shares are numbers", async () => {
  expect((await pointsOf("replica-cpu=1/16,10%")).map(({ varied }) => varied["replica-cpu"])).toEqual([0.0625, 0.1]);
});

test("a backlog that builds up after the fast warm-up is answered before clients retry", async () => {
  const { openLoop, harness } = await planWith({ rate: "9000" });
  expect((30 * openLoop!.outstanding) / (9000 * 0.1)).toBeLessThan(harness.requestTimeout / 1000);
});
