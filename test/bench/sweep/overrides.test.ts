import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/state/flags.ts";
import type { Plan } from "../../../src/bench/plan/planned.ts";
import { automaticShare } from "../../../src/bench/plan/draft/replica-cpu.ts";
import { experimentKeys, loadPlan, textsIn } from "../../../src/bench/sweep/plan-file.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planPoints } from "../../../src/bench/sweep/refine.ts";
import { builtInPlugin } from "../../../src/hosts/plugins/modules.ts";
import { physicalCores } from "../../../src/hosts/runtime/coordinator/machine.ts";
import { UsageError } from "../../../src/sdk/core/errors.ts";
import { createRandom, shuffled } from "../../../src/sdk/core/random.ts";
import { onNotice } from "../../../src/sdk/text/notices.ts";
import { simulation } from "../../support/kinds.ts";
import { expectUsageError } from "../../support/refusal.ts";
import { seeds } from "../../support/seeds.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-overrides-"));
afterAll(() => rmSync(folder, { recursive: true }));

const saved = (run: object, vary: object = { clients: [1] }): string => {
  const path = join(folder, "plan.json");
  writeFileSync(path, JSON.stringify({ name: "p", run: { protocol: "raft", ...run }, vary }));
  return path;
};

const swept = (plan: string | undefined, typed: Partial<RunFlags>, vary: readonly string[] = []) =>
  planSweep(
    { flags: { ...runDefaults, protocol: [], set: [], ...typed }, typed: new Set(Object.keys(typed)), vary, plan },
    folder,
  );

/** Returns the values that the runs of a point have for a flag or an option, which may be qualified. */
const valuesIn = ({ protocols, harness, workload, clientsPerSite, replicas }: Plan, key: string): string[] =>
  [
    ...protocols.map(({ name, options, ask = harness.ask }) => [name, { ...options, ask }] as const),
    ["run", harness] as const,
    ["", { ...workload.options, clients: clientsPerSite, replicas }] as const,
  ].flatMap(([owner, options]) =>
    Object.entries(options).flatMap(([name, value]) => ([name, `${owner}.${name}`].includes(key) ? `${value}` : [])),
  );

describe("drawn plans and flags", () => {
  const flags = ["clients", "replicas", "conflict"];
  const domains: [keys: string[], values: string[]][] = [
    [
      ["thrifty", "raft.thrifty", "b.thrifty"],
      ["true", "false"],
    ],
    [
      ["electionTimeout", "raft.electionTimeout", "b.electionTimeout"],
      ["700", "900", "3000"],
    ],
    [
      ["batch", "run.batch"],
      ["1", "2", "8"],
    ],
    [
      ["ask", "run.ask", "b.ask"],
      ["leader", "nearest"],
    ],
    [["conflict"], ["0", "0.5", "1"]],
    [["clients"], ["1", "2", "3"]],
    [["replicas"], ["3", "5"]],
  ];

  const drawn = (seed: number) => {
    const random = createRandom(seed, "overrides");
    // Each side names an option once, so it is valid by itself.
    const side = () => {
      const chosen = shuffled(domains, random).slice(0, 4);
      const [first, second, ...rest] = chosen.map(
        ([keys, values]) => [shuffled(keys, random)[0]!, shuffled(values, random).slice(0, 2)] as const,
      );
      const set = rest.map(([key, [value]]) => [key, value!] as const);
      const isFlag = set.map(([key]) => flags.includes(key) && (key !== "conflict" || random.below(2) === 0));
      return {
        vary: [first!, second!],
        flags: Object.fromEntries(set.filter((_, index) => isFlag[index])),
        set: set.filter((_, index) => !isFlag[index]),
      };
    };
    return { file: side(), typed: side() };
  };

  sampled(test, seeds(60), (_, index) => index < 10)(
    "seed %i: labels are true, and what is typed holds",
    simulation,
    async (seed) => {
      const { file, typed } = drawn(seed);
      const run = { protocol: ["raft", "b=multipaxos"], ...file.flags, set: Object.fromEntries(file.set) };
      const set = typed.set.map(([key, value]) => `${key}=${value}`);
      const vary = typed.vary.map(([key, values]) => `${key}=${values.join(",")}`);
      const sweep = swept(saved(run, Object.fromEntries(file.vary)), { ...typed.flags, set }, vary);
      // A value for one protocol would make the labels of a whole axis false.
      const hidesAxis = [...typed.set, ...typed.vary].some(([key]) =>
        file.vary.some(([axis]) => [`raft.${axis}`, `b.${axis}`].includes(key)),
      );
      if (hidesAxis) return expect(sweep).rejects.toThrow("would also hold in the runs that are labelled");
      const { points } = await sweep;
      for (const { varied, plan } of points)
        for (const [key, value] of [...Object.entries({ ...varied, ...typed.flags }), ...typed.set])
          expect([key, ...new Set(valuesIn(plan, key))]).toEqual([key, `${value}`]);
      for (const [key, values] of typed.vary)
        expect(new Set(points.map(({ varied }) => `${varied[key]}`))).toEqual(new Set(values));
    },
  );
});

test("a qualified name leaves the plan's value to the others", async () => {
  const plan = saved({ protocol: ["raft", "b=raft"], set: { thrifty: true } });
  const { points } = await swept(plan, { set: ["b.thrifty=false"] });
  expect(valuesIn(points[0]!.plan, "thrifty")).toEqual(["true", "false"]);
});

test("a label that would be false is refused", async () => {
  const typed = { protocol: ["raft"], set: ["raft.thrifty=true"] };
  await expectUsageError(swept(undefined, typed, ["thrifty=true,false"]), "raft.thrifty=true");
  const plan = saved({ set: { "raft.thrifty": true } }, { thrifty: [true, false] });
  await expectUsageError(swept(plan, { seed: "2" }), "raft.thrifty=true");
});

const timersOf = ({ plan }: { plan: Plan }) =>
  ["omnipaxos.electionTimeout", "raft.electionTimeout", "requestTimeout"]
    .flatMap((key) => valuesIn(plan, key))
    .join(" ");

test("timeoutScale multiplies a plan's timers, also at refined points, but not typed ones", async () => {
  const plan = saved({ protocol: ["omnipaxos", "raft"], transport: "sim", set: { "run.requestTimeout": 5000 } });
  const sweep = await swept(plan, { clients: "1" }, ["timeoutScale=1,2"]);
  expect(sweep.points.map(timersOf)).toEqual(["500 1000 5000", "1000 2000 10000"]);
  const added = await planPoints(sweep, "timeoutScale", [{ ...sweep.points[0]!.varied, timeoutScale: 1.5 }], folder);
  expect(added.map(timersOf)).toEqual(["750 1500 7500"]);
  const { points } = await swept(plan, { set: ["timeoutScale=2", "requestTimeout=5000"] });
  expect(timersOf(points[0]!)).toBe("1000 2000 5000");
});

const settingsIn = (notice: string) => notice.match(/\S+=\S*\w/g)?.join(" ");

test("a notice says that an alias has lost the setting after which it may be named", async () => {
  const notices: string[] = [];
  onNotice((text) => notices.push(text));
  const plan = saved({ protocol: ["raft", "voting=raft"], set: { "voting.preVote": true, "raft.thrifty": true } });
  await swept(plan, { set: ["preVote=false", "thrifty=false"] });
  expect(notices.map(settingsIn)).toEqual(["voting.preVote=true"]);
  expect(notices).toMatchSnapshot();
});

// 31 replicas with a core each do not fit into such a machine.
test.runIf(cpus().length < 32)(
  "a plan's share of a core yields to one that fits, and a typed one does not",
  async () => {
    const plan = saved({ "replica-cpu": 1, replicas: 31 });
    expect((await swept(plan, {})).points[0]!.plan.replicaCpu).toBe(automaticShare(31, 1, physicalCores()));
    await expect(swept(plan, { "replica-cpu": "1" })).rejects.toThrow(UsageError);
  },
);

describe("flags drop what they make impossible", () => {
  test.each<[string, Partial<RunFlags>, string]>([
    ["capacity", { costs: "measured" }, "transport=tcp replica-cpu=0.2 paired=true"],
    ["capacity", { costs: "measured", transport: "sim" }, "replica-cpu=0.2 paired=true"],
    ["client-scaling-live", { transport: "inproc" }, "replica-cpu=0.2"],
    ["capacity", { repeat: "1" }, "paired=true"],
    ["capacity", { scenario: "leader-crash" }, "paired=true"],
    ["past-reads", { paired: true }, "transport=sim costs=even-serial"],
    ["flexible-paxos", { replicas: "3" }, "phase2Quorum=4,5"],
    ["flexible-paxos", { topology: "even-20ms" }, "leader=CA"],
    ["failover", { partitions: "2" }, "conflict=1"],
  ])("%s with %j runs without %s", simulation, async (plan, typed, dropped) => {
    const notices: string[] = [];
    onNotice((text) => notices.push(text));
    const { points, asked } = await swept(plan, typed);
    expect(points[0]!.plan.typed).toMatchObject(typed);
    // The question still fits, because each thing that it is about is the plan's or the user's.
    const file = loadPlan(plan);
    expect(asked).toEqual(file.asked);
    for (const key of experimentKeys.filter((each) => !(each in typed) && textsIn(file, each).length > 0))
      expect(new Set(points.flatMap((point) => point.plan.typed[key]))).toEqual(new Set(textsIn(file, key)));
    expect(notices.map(settingsIn)).toEqual([dropped]);
    expect(notices).toMatchSnapshot();
  });

  test("a plug-in's refusal, whatever it says, costs only the option that caused it", async () => {
    writeFileSync(
      join(folder, "picky.ts"),
      `import { UsageError } from "paxbench";
      import raft from ${JSON.stringify(builtInPlugin("protocol", "raft"))};
      export default { ...raft, name: "picky", validate(replicas, { thrifty }) {
        if (thrifty && replicas < 5) throw new UsageError("too few for --leader or preVote");
      } };`,
    );
    const plan = saved({ protocol: "./picky.ts", replicas: 5, leader: 1, set: { preVote: true, thrifty: true } });
    const { points } = await swept(plan, { replicas: "3" });
    expect(points[0]!.plan.typed).toMatchObject({ leader: "1", set: ["preVote=true"] });
  });

  test("a plan's sites go with the topology that the user replaces", async () => {
    const plan = saved({ topology: "epaxos5-aws-2020", sites: ["JP", "VA", "EU"] });
    expect((await swept(plan, { topology: "even-20ms" })).points[0]!.plan.topology!.name).toBe("even-20ms");
    await expectUsageError(swept(plan, { topology: "epaxos5-aws-2020", replicas: "5" }), "3 sites");
  });

  test.each<[string, Partial<RunFlags>, string]>([
    ["capacity", { costs: "measured", seed: "x" }, "--seed x"],
    ["failover", { duration: "100ms" }, "--duration"],
    ["conflict-rate", { sites: "JP,VA,XX" }, "XX"],
  ])("%s with %j is refused for the flag that is wrong", simulation, (plan, typed, subject) =>
    expectUsageError(swept(plan, typed), subject),
  );

  test("a refusal of a typed option does not point into the plan", simulation, async () => {
    const refused = swept("capacity", { set: ["packetLoss=0.01"] });
    await expect(refused).rejects.not.toThrow(/:\d+:\d+:/);
    await expectUsageError(refused, "--set packetLoss=0.01");
  });

  test("the plan's own mistakes are still reported", async () => {
    const plan = saved({ transport: "tcp", set: { preVot: true } });
    await expectUsageError(swept(plan, { costs: "even" }), "--set preVot:");
  });
});

describe("flags never drop what a plan is about", () => {
  const regions = "us-east-1,us-west-2,eu-west-1,eu-central-1,ap-northeast-1,ap-south-1,sa-east-1";

  test("who-wins with seven replicas needs seven regions", simulation, async () => {
    const typed = { replicas: "7", protocol: ["raft"], rate: "30", leader: "best" };
    await expectUsageError(swept("who-wins", typed), "--sites or another --topology with 7 sites");
    for (const placement of [{ sites: regions }, { topology: "fantoch-gcp-20" }]) {
      const { points, asked } = await swept("who-wins", { ...typed, ...placement });
      expect(asked!.question).toContain("between regions");
      expect(Math.min(...points[0]!.plan.topology!.rttMs[0]!.slice(1))).toBeGreaterThan(10);
      expect(points[0]!.plan.replicas).toBe(7);
    }
  });

  test("on a LAN, who-wins does not ask about regions", simulation, async () => {
    const { asked } = await swept("who-wins", { replicas: "7", protocol: ["raft"], topology: "lan" });
    expect(asked!.question).toBeUndefined();
    expect(asked!.measure).toEqual(loadPlan("who-wins").asked.measure);
  });

  test.each<[string, Partial<RunFlags>, string]>([
    ["three-zones", { transport: "inproc" }, "varies diskSync"],
    ["conflict-rate", { workload: "zipf" }, "paxbench list conflict-rate"],
    ["capacity", { rate: "500" }, "--rate"],
    ["capacity", { transport: "sim" }, "--costs"],
    ["independent-clients", { transport: "inproc" }, "connections=per-client"],
    ["ycsb-partitions", { topology: "even-900ms" }, "electionTimeout"],
    ["capacity", { workload: "ycsb" }, "have no option valueBytes"],
    ["partition-scaling", { protocol: ["raft"], set: ["ask=own"] }, "partitions=2,4"],
    ["cross-group", { protocol: ["raft"], set: ["ask=own"] }, "partitions=4"],
    ["past-reads", { set: ["generators=2"] }, "read-by=lease,snapshot"],
  ])("%s with %j could not answer its question", simulation, (plan, typed, subject) =>
    expectUsageError(swept(plan, typed), subject),
  );

  test("a single replica is not enough to keep the axis of replicas", () =>
    expectUsageError(swept(saved({ transport: "sim" }, { replicas: [1, 7] }), { topology: "epaxos5-aws-2020" }), "7"));

  test.each(["diskSync=1ms", "run.diskSync=1ms"])("%s gives an axis one value", async (setting) => {
    const { points } = await swept("three-zones", { protocol: ["raft"], set: [setting] });
    expect(points.map(({ plan }) => plan.harness.diskSync)).toEqual([1000]);
  });

  test("the values of a workload's option are workloads", simulation, async () => {
    await expectUsageError(swept("ycsb-mixes", { protocol: ["abd"] }), "--vary mix=a,b,c,d");
    const { points } = await swept("ycsb-mixes", { protocol: ["abd"] }, ["mix=a,b,c,d"]);
    expect(new Set(points.map(({ varied }) => varied.mix))).toEqual(new Set("abcd"));
  });

  const aliases = { protocol: ["raft", "a=raft", "b=raft"], set: { "a.phase2Quorum": 4, "b.preVote": true } };
  const five = "epaxos5-aws-2020";

  test.each<[string, object, object, Partial<RunFlags>, string]>([
    ["an alias", { ...aliases, replicas: 5 }, {}, { replicas: "3" }, "-p raft,b=raft"],
    [
      "a varied alias",
      { set: aliases.set, replicas: 5 },
      { protocol: aliases.protocol },
      { replicas: "3" },
      "-p raft,b=raft",
    ],
    ["a protocol", { protocol: ["epaxos", "raft"] }, {}, { spares: "1" }, "-p raft"],
    ["the sites", { sites: regions }, {}, { replicas: "4" }, "other --sites"],
    ["one placement", { topology: five }, { sites: ["CA+VA", "CA+VA+EU"] }, { replicas: "3" }, "--vary sites=CA+VA+EU"],
    ["one topology", {}, { topology: ["epaxos-sosp13-3", five] }, { replicas: "5" }, `--vary topology=${five}`],
    [
      "a topology without these sites",
      {},
      { topology: ["even-20ms", five] },
      { sites: "CA,JP" },
      `--vary topology=${five}`,
    ],
    ["the workload", { workload: "zipf" }, {}, { conflict: "0.3" }, "another --workload"],
    ["one workload", {}, { workload: ["zipf", "conflict"] }, { conflict: "0.3" }, "--vary workload=conflict"],
    ["one scenario", {}, { scenario: ["ring", "leader-deaf"] }, { replicas: "3" }, "--vary scenario=leader-deaf"],
    [
      "one scenario at given sites",
      {},
      { scenario: ["ring", "leader-deaf"] },
      { sites: "us-east-1,eu-west-1,ap-northeast-1" },
      "--vary scenario=leader-deaf",
    ],
    ["any scenario", { scenario: "leader-isolated" }, {}, { paired: true }, "or the plan"],
  ])("%s", simulation, async (_, run, vary, typed, remedy) => {
    const plan = saved({ transport: "sim", ...run }, { clients: [1], ...vary });
    await expectUsageError(swept(plan, typed), remedy);
    const [flag, value] = remedy.split(" ") as [string, string];
    if (flag === "-p") await swept(plan, { ...typed, protocol: [value] });
    if (flag === "--vary") await swept(plan, typed, [value]);
  });

  test("a list is refused for its value that does not fit", () =>
    expectUsageError(swept(saved({ topology: five }), { replicas: "5,7" }), "--replicas 7"));
});

test("the refusal of a plan's alias shows the form that keeps its settings", async () => {
  const plan = saved({ protocol: ["raft", "careful=raft"], set: { "careful.preVote": false } });
  await expect(swept(plan, { protocol: ["raft,careful"] })).rejects.toThrow(/ careful=raft$/);
  const { points } = await swept(plan, { protocol: ["raft,careful=raft"] });
  expect(valuesIn(points[0].plan, "preVote")).toEqual(["true", "false"]);
});

const countsOf = ({ points }) => points.map(({ plan }) => plan.totalClients ?? `${plan.clientsPerSite} each`);

describe("the two flags for the number of clients", () => {
  test.each([
    [{ "total-clients": 10 }, { seed: [1] }, { clients: "2" }, [], ["2 each"]],
    [{ clients: 10 }, { seed: [1] }, { "total-clients": "2" }, [], [2]],
    [{ clients: 10 }, { seed: [1] }, {}, ["total-clients=1,5"], [1, 5]],
    [{}, { clients: [1, 2], seed: [1] }, { "total-clients": "4" }, [], [4]],
    [{}, { "total-clients": [1, 2] }, { clients: "3,4" }, [], ["3 each", "4 each"]],
  ])("replace each other in a plan with %o and %o", async (run, vary, typed, varied, counts) =>
    expect(countsOf(await swept(saved(run, vary), typed, varied))).toEqual(counts),
  );

  test("a replaced axis stays the first, so the plan keeps its question", async () => {
    const { axes, asked } = await swept("ycsb-clients", { protocol: ["raft"], clients: "1,2" });
    expect([axes[0].key, asked.question]).toEqual(["clients", loadPlan("ycsb-clients").asked.question]);
  });

  test("exclude each other", async () => {
    await expectUsageError(swept(undefined, { clients: "2" }, ["total-clients=1,2"]), "--total-clients with --clients");
    await expectUsageError(swept(saved({ "total-clients": 3 }), {}), "either clients or total-clients");
  });
});
