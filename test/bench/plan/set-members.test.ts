import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { upgraded } from "../../../src/bench/plan/migrations/upgrade.ts";
import { campaignsOf } from "../../../src/cli/fuzz/campaign.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { rank } from "../../../src/extras/studies/rank/rank.ts";
import { listPlugins } from "../../../src/hosts/plugins/modules.ts";
import { protocolSets } from "../../../src/hosts/plugins/protocol-sets.ts";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { onNotice } from "../../../src/sdk/text/notices.ts";
import { simulation } from "../../support/kinds.ts";

const flagsOf = (protocol, more) => ({ ...runDefaults, transport: "sim", set: [], protocol: [protocol], ...more });
const namesIn = ({ protocols }) => protocols.map(({ name }) => name);
const sweepOf = (protocol, vary, more?) =>
  planSweep({ flags: flagsOf(protocol, more), typed: new Set(["protocol", "transport"]), vary: [vary] }, ".");

test("all has each protocol that orders commands", () => {
  expect(new Set(protocolSets.get("all"))).toEqual(new Set(listPlugins("protocol").filter((name) => name !== "abd")));
});

test.each([
  ["main", { spares: "1" }, ["epaxos"]],
  ["leaderless", { replicas: "3", set: ["f=2"] }, ["atlas", "tempo"]],
  ["leaders", { set: ["ask=own"] }, ["curp", "pbft", "swiftpaxos"]],
  ["leaderless", { replicas: "5", partitions: "2", "manager-replicas": "3", set: ["atlas.f=2"] }, ["atlas"]],
])("the set %s with %j leaves out %j, which are refused if they are named", simulation, async (set, flags, absent) => {
  const notices = [];
  onNotice((text) => notices.push(text));
  const plan = await planOf(flagsOf(set, flags), ".");
  expect(namesIn(plan)).toEqual(protocolSets.get(set).filter((name) => !absent.includes(name)));
  expect(notices.flatMap((text) => /leaves out (\w+)/.exec(text)?.[1] ?? [])).toEqual(absent);
  await expect(planOf(flagsOf(`${set},${absent[0]}`, flags), ".")).rejects.toThrow(UsageError);
});

test.each([
  ["leaderless", { spares: "1" }, /members do not change/],
  ["all", { set: ["atlas.f=many"] }, /many/],
  ["all", { spares: "1", set: ["noSuchOption=1"] }, /noSuchOption/],
])("the set %s is refused with %j", async (set, flags, message) => {
  await expect(planOf(flagsOf(set, flags), ".")).rejects.toThrow(message);
});

test("a sweep has the same members at all points, and is refused if they lack what it varies", async () => {
  const { points } = await sweepOf("leaderless", "replicas=5,3", { set: ["atlas.f=2"] });
  expect(points.map(({ plan }) => namesIn(plan).join())).toEqual(["epaxos,mencius,tempo", "epaxos,mencius,tempo"]);
  await expect(sweepOf("leaderless", "f=1,2", { replicas: "3" })).rejects.toThrow(/f=2 needs 5 replicas/);
});

test(
  "a plan loses the values at which no member can run, and the set those members that cannot run at the others",
  simulation,
  async () => {
    const given = { flags: flagsOf("leaderless", {}), typed: new Set(["protocol"]), vary: [], plan: "read-cost" };
    const { points } = await planSweep(given, ".");
    expect(points.map(({ varied, plan }) => `${varied["read-by"]} ${namesIn(plan)}`)).toEqual([
      "log mencius",
      "quorum mencius",
      "local mencius",
    ]);
  },
);

test("a stored plan that names the set every names all", async () => {
  await expect(planOf(flagsOf("every", {}), ".")).rejects.toThrow(UsageError);
  const plan = await planOf(flagsOf("raft", {}), ".");
  const { typed } = await upgraded({ ...plan, typed: { ...plan.typed, protocol: ["Every,abd", "every-one=raft"] } });
  expect(typed.protocol).toEqual(["all,abd", "every-one=raft"]);
});

test.each([
  [{ "read-by": "index" }, ["multipaxos", "raft", "omnipaxos"], "epaxos"],
  [
    { partitions: "2", "manager-replicas": "2", set: ["raft.phase2Quorum=3"] },
    ["multipaxos", "omnipaxos", "epaxos"],
    "raft",
  ],
])("fuzz with %j takes %j of the set main, and refuses %s by name", simulation, async (typed, present, absent) => {
  const flags = { workload: "mixed", seed: "1", seeds: "1", mode: "both", timeout: "60s", set: [], ...typed };
  expect((await campaignsOf({ ...flags, protocol: "main" })).map(({ name }) => name)).toEqual(present);
  for (const protocol of [absent, `main,${absent}`])
    await expect(campaignsOf({ ...flags, protocol })).rejects.toThrow(UsageError);
});

const ranked = async (protocol) => {
  const plan = await planOf(flagsOf(protocol, { topology: "even-2ms", set: ["reads=0.5"] }), ".");
  return new Set((await rank([plan], ["index"], "none", undefined)).rows.map((row) => row.protocol));
};

test("rank leaves out the members without the kinds of read, and refuses such a protocol by name", async () => {
  expect(await ranked("main")).toEqual(new Set(["multipaxos", "raft", "omnipaxos"]));
  await expect(ranked("main,epaxos")).rejects.toThrow(/epaxos has no such reads/);
});
