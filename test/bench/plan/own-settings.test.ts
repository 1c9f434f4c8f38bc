/** A protocol's timers, its leader and the number of seeds follow from the defaults and from what was stated. */
import { describe, expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { replayOf } from "../../../src/bench/plan/replay.ts";
import { upgraded } from "../../../src/bench/plan/migrations/upgrade.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planRun } from "../../../src/cli/run/plan.ts";
import { listPlugins } from "../../../src/hosts/plugins/modules.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { notices, saved } from "../../support/saved.ts";
import { simulatedResult } from "../../support/simulated-result.ts";

const flagsWith = (flags) => ({ ...runDefaults, protocol: ["omnipaxos"], set: [], transport: "sim", ...flags });
const planWith = (flags) => planOf(flagsWith(flags), ".");

/** The first two sites are 10 ms apart, and the third is `far` ms from both. */
const topologyOf = (sites, far) => {
  const rttMs = [0, 1, 2].map((a) => [0, 1, 2].map((b) => (a === b ? 0 : a + b === 1 ? 10 : far)));
  return saved(JSON.stringify({ name: "own", sites, rttMs }), "topology.json");
};
const oneFar = () => topologyOf(["A", "B", "C"], 700);

/** D hears B and C within 500 ms. E hears a majority only within the 770 ms that would be enough for D. */
const farFromLeader = () => {
  const rttMs = [
    [0, 40, 40, 510, 790],
    [40, 0, 80, 480, 760],
    [40, 80, 0, 480, 760],
    [510, 480, 480, 0, 900],
    [790, 760, 760, 900, 0],
  ];
  return saved(JSON.stringify({ name: "own", sites: ["A", "B", "C", "D", "E"], rttMs }), "topology.json");
};

const settingsOf = async (stored) => {
  const resumed = await upgraded(stored);
  return runsOf(resumed).map((run) => replayOf(resumed, run).match(/(?<=--set )\S+/g));
};

describe("timers", () => {
  test("every built-in protocol begins to suspect after 1 s", simulation, async () => {
    const { protocols } = await planWith({ protocol: listPlugins("protocol"), replicas: "4" });
    const soonest = protocols.flatMap(({ failureDetection: { silenceMs } }) => silenceMs?.[0] ?? []);
    expect(new Set(soonest)).toEqual(new Set([1000]));
  });

  test.each([
    [{}, 500],
    [{ scenario: "leader-isolated", set: ["packetLoss=0.05"], topology: "even-120ms" }, 500],
    [{ scenario: "leader-isolated", topology: "lan-100mbps" }, 500],
    [{ topology: "even-499ms" }, 500],
    [{ topology: "even-600ms", set: ["timeoutScale=2"] }, 1000],
  ])("with %j, a round of Omni-Paxos takes %d ms", async (flags, ms) => {
    expect((await planWith(flags)).protocols[0].options.electionTimeout).toBe(ms);
  });

  test.each([
    ["every site is far", () => ({ topology: "even-500ms", protocol: ["mine=omnipaxos"] })],
    ["the timer was shortened", () => ({ topology: "even-100ms", set: ["timeoutScale=0.1"] })],
    ["the leader is far", () => ({ topology: oneFar(), leader: "C" })],
    ["a partition's leader is far", () => ({ topology: oneFar(), partitions: "3" })],
    ["jitter lengthens the round trips", () => ({ topology: "even-480ms", set: ["jitter=30ms"] })],
    ["a follower hears a majority in time, but not the leader", () => ({ topology: farFromLeader(), leader: "A" })],
    ["a failure leaves only a far majority", () => ({ topology: oneFar(), scenario: "leader-crash" })],
  ])("a run is refused if %s, with a setting that works", simulation, async (_, flagsOf) => {
    const flags = flagsWith(flagsOf());
    await expectUsageError(planWith(flags), "electionTimeout");
    const [setting] = /(?<=--set )\S+$/.exec(await planWith(flags).catch(({ message }) => message));
    await expect(planWith({ ...flags, set: [...flags.set, setting] })).resolves.toBeDefined();
  });

  test("a far follower is no obstacle, and a set leaves out the protocol whose timer is too short", async () => {
    await expect(planWith({ topology: oneFar() })).resolves.toBeDefined();
    const told = notices();
    const { protocols } = await planWith({ topology: "even-600ms", protocol: ["main"] });
    expect(protocols.map(({ name }) => name).sort()).toEqual(["epaxos", "multipaxos", "raft"]);
    expect(told).toEqual([expect.stringContaining("leaves out omnipaxos")]);
  });

  test("a stored plan keeps its values, and its replay commands name those that the flags do not give", async () => {
    const plan = await planWith({ protocol: ["omnipaxos", "raft"], set: ["checkQuorum=false"] });
    expect(await settingsOf(plan)).toEqual([null, ["checkQuorum=false"]]);
    const then = [{ electionTimeout: 1000 }, { preVote: false, checkQuorum: false }];
    const protocols = plan.protocols.map((use, index) => ({
      ...use,
      options: { ...use.options, ...then[index] },
      defaults: { ...use.defaults, ...then[index] },
    }));
    expect(await settingsOf({ ...plan, protocols })).toEqual([
      ["omnipaxos.electionTimeout=1000"],
      ["checkQuorum=false", "raft.preVote=false"],
    ]);
  });
});

describe("the default leader", () => {
  const regions = { topology: "epaxos5-aws-2020", sites: "JP,EU,VA,CA,OR" };

  test.each([
    ["is the best", () => regions, "CA"],
    ["is the first by name of two equally good ones", () => ({ topology: topologyOf(["Y", "X", "A"], 50) }), "X"],
    ["is replica 0 if all distances are equal", () => ({ topology: topologyOf(["Y", "X", "A"], 10) }), "Y"],
    ["is at the first site with partitions", () => ({ ...regions, partitions: "2" }), "JP"],
    ["is the best if the one partition is typed", () => ({ ...regions, partitions: "1" }), "CA"],
    ["is not used with partitions if another is typed", () => ({ ...regions, partitions: "2", leader: "best" }), "CA"],
  ])("%s, and its site is in the replay command", async (_, flagsOf, site) => {
    const plan = await planWith(flagsOf());
    expect(plan.sites[plan.initialLeader]).toBe(site);
    expect(replayOf(plan, runsOf(plan)[0])).toContain(`--leader ${site} `);
  });

  test("follows where all clients ask, but not where those of one protocol do", async () => {
    // The clients at D are nearest to A, which is nearest to B. Their direct way to B is long.
    const rttMs = [
      [0, 10, 30, 5],
      [10, 0, 8, 90],
      [30, 8, 0, 90],
      [5, 90, 90, 0],
    ];
    const own = { name: "own", sites: ["A", "B", "C", "D"], rttMs, clients: ["B", "C", "D"] };
    const flags = { topology: saved(JSON.stringify(own), "topology.json"), replicas: "3" };
    const leaderWith = async (...set) => (await planWith({ ...flags, set })).initialLeader;
    expect([await leaderWith(), await leaderWith("omnipaxos.ask=leader"), await leaderWith("ask=leader")]).toEqual([
      1, 1, 0,
    ]);
  });

  test.each([
    ["leader-busy", {}, { replica: 3 }],
    ["replace-majority", { spares: "3" }, { members: [3, 0, 5, 6, 7] }],
  ])("is the replica that %s means", simulation, async (scenario, size, fault) => {
    const flags = {
      scenario,
      ...size,
      topology: "atlas-gcp-13",
      replicas: "5",
      leader: "3",
      clients: "1",
      duration: "3s",
    };
    expect((await simulatedResult(await planWith(flags))).faults.events[0].fault).toMatchObject(fault);
  });
});

describe("seeds", () => {
  test.each([
    [{ protocol: ["raft,epaxos"] }, 5],
    [{ protocol: [] }, 5],
    [{ protocol: ["raft,epaxos"], transport: undefined, costs: "even" }, 5],
    [{ protocol: ["raft,epaxos"], repeat: "1" }, 1],
    [{ protocol: ["raft"] }, 1],
    [{ protocol: ["raft,epaxos"], transport: "tcp" }, 3],
  ])("a run with %j has %d", async (given, seeds) => {
    const typed = new Set(Object.keys(given).filter((key) => given[key] !== undefined));
    expect((await planRun(flagsWith(given), typed)).repeats).toBe(seeds);
  });

  test.each([
    ["conflict=0,1", 5],
    ["seed=1,2", 1],
    ["transport=sim,tcp", 1],
  ])("a sweep over %s has %d at each point", async (vary, seeds) => {
    const { points } = await planSweep({ flags: flagsWith({}), typed: new Set(), vary: [vary] }, ".");
    expect(points.map(({ plan }) => plan.repeats)).toEqual([seeds, seeds]);
  });
});
