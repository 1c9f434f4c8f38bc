import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { runDefaults, type RunFlags } from "../../../src/bench/plan/flags.ts";
import type { Plan } from "../../../src/bench/plan/planned.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { planPoints } from "../../../src/bench/sweep/refine.ts";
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

  sampled(test, seeds(60), (_, index) => index < 20)(
    "seed %i: labels are true, and what is typed holds",
    simulation,
    async (seed) => {
      const { file, typed } = drawn(seed);
      const run = { protocol: ["raft", "b=multipaxos"], ...file.flags, set: Object.fromEntries(file.set) };
      const set = typed.set.map(([key, value]) => `${key}=${value}`);
      const vary = typed.vary.map(([key, values]) => `${key}=${values.join(",")}`);
      const { points } = await swept(saved(run, Object.fromEntries(file.vary)), { ...typed.flags, set }, vary);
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
  const sweep = await swept("failover", { conflict: "0", scenario: "leader-isolated" }, ["timeoutScale=1,2"]);
  expect(sweep.points.map(timersOf)).toEqual(["500 1000 5000", "1000 2000 10000"]);
  const added = await planPoints(sweep, "timeoutScale", [{ ...sweep.points[0]!.varied, timeoutScale: 1.5 }], folder);
  expect(added.map(timersOf)).toEqual(["750 1500 7500"]);
  const { points } = await swept("failover", { set: ["timeoutScale=2", "requestTimeout=5000"] });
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

describe("flags drop what they make impossible", () => {
  test.each<[string, Partial<RunFlags>, string]>([
    ["capacity", { costs: "measured" }, "transport=tcp replica-cpu=auto paired=true"],
    ["capacity", { costs: "measured", transport: "sim" }, "replica-cpu=auto paired=true"],
    ["capacity", { repeat: "1" }, "paired=true"],
    ["capacity", { scenario: "leader-crash" }, "paired=true"],
    ["past-reads", { paired: true }, "transport=sim costs=even-serial"],
    ["flexible-paxos", { replicas: "3" }, "phase2Quorum=4,5"],
    ["flexible-paxos", { topology: "even-20ms" }, "leader=CA"],
    ["failover", { partitions: "2" }, "conflict=1"],
  ])("%s with %j runs without %s", simulation, async (plan, typed, dropped) => {
    const notices: string[] = [];
    onNotice((text) => notices.push(text));
    const { points } = await swept(plan, typed);
    expect(points[0]!.plan.typed).toMatchObject(typed);
    expect(notices.map(settingsIn)).toEqual([dropped]);
    expect(notices).toMatchSnapshot();
  });

  test("an alias goes with its setting", async () => {
    const plan = saved({
      protocol: ["raft", "a=raft", "b=raft"],
      replicas: 5,
      set: { "a.phase2Quorum": 4, "a.preVote": true, "b.phase2Quorum": 4 },
    });
    const { points } = await swept(plan, { replicas: "3" });
    expect(points[0]!.plan.protocols.map(({ name }) => name)).toEqual(["raft"]);
  });

  test.each<[string, Partial<RunFlags>, string]>([
    ["capacity", { costs: "measured", seed: "x" }, "--seed x"],
    ["failover", { duration: "100ms" }, "--duration"],
    ["conflict-rate", { sites: "JP,VA,XX" }, "XX"],
  ])("%s with %j is refused for the flag that is wrong", (plan, typed, subject) =>
    expectUsageError(swept(plan, typed), subject),
  );

  test("a refusal of a typed option does not point into the plan", async () => {
    const refused = swept("capacity", { set: ["packetLoss=0.01"] });
    await expect(refused).rejects.not.toThrow(/:\d+:\d+:/);
    await expectUsageError(refused, "--set packetLoss=0.01");
  });

  test("the plan's own mistakes are still reported", async () => {
    const plan = saved({ transport: "tcp", set: { preVot: true } });
    await expectUsageError(swept(plan, { costs: "even" }), "--set preVot:");
  });
});
