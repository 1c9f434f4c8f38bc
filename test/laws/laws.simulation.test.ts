// @module-tag simulation
/** Tries to refute the laws of src/DESIGN.md with a few commands. test/campaigns/laws.ts tries a thousand. */
import { describe, expect, test } from "vitest";
import { builtIn } from "../../src/bench/plan/draft/catalog.ts";
import { hasShares } from "../../src/cluster/network/shares.ts";
import { listPlugins } from "../../src/hosts/plugins/modules.ts";
import { readKinds } from "../../src/sdk/core/read-kind.ts";
import { seedGroups, seeds } from "../support/seeds.ts";
import { sampled } from "../support/wide.ts";
import { type Change, changed, type Command, commandOf, valueIn } from "./command.ts";
import { drawCommand, overloadDuration } from "./draw.ts";
import { type Execute, executor } from "./execute.ts";
import { tryLaw, violationsIn } from "./law.ts";
import { laws } from "./laws.ts";
import { verdictsOfRun } from "./verdicts.ts";

const execute = executor();

/** A run of an overload costs several times as much as any other, so only the campaign gives it all five seeds. */
function commandFor(seed: number): Command {
  const command = drawCommand(seed);
  return valueIn(command, "--duration") === overloadDuration ? changed(command, { "--repeat": 2 }) : command;
}

// The laws share the runs of a command, so they are chosen together.
sampled(describe, seedGroups(3, 13))("with $name", (group) => {
  test.each(laws)("$name holds for drawn commands", async (law) => {
    let compared = 0;
    for (const seed of group.seeds) {
      const comparisons = await tryLaw(law, commandFor(seed), seed, execute);
      expect(violationsIn(law, seed, comparisons).join("\n")).toBe("");
      compared += comparisons?.length ?? 0;
    }
    expect(compared).toBeGreaterThan(0);
  });
});

test("the commands have everything in the catalog", () => {
  const commands = seeds(1000).map(drawCommand);
  const catalog = {
    "-p": listPlugins("protocol"),
    "--workload": listPlugins("workload"),
    "--topology": [...builtIn("topologies").keys()],
    "--scenario": [...builtIn("scenarios").keys()],
    "--read-by": readKinds,
    "--durability": ["wal", "fsync"],
  };
  for (const [flag, names] of Object.entries(catalog)) {
    const drawn = commands.flatMap((command) => valueIn(command, flag)?.split(",") ?? []);
    expect(names.filter((name) => !drawn.includes(name))).toEqual([]);
  }
});

test.each(["--sites", "--topology"])("the commands have shares in %s", (flag) => {
  const lists = seeds(100).map((seed) => valueIn(drawCommand(seed), flag)?.split("@")[1]?.split("+"));
  expect(lists.some(hasShares)).toBe(true);
});

const between = (flags: string): Command =>
  commandOf(`paxbench run --transport sim --topology epaxos5-aws-2020 --clients 1 --warmup 300ms ${flags}`);

async function violationsOf(name: string, command: Command, seed: number, through: Execute): Promise<string> {
  const law = laws.find((each) => each.name === name)!;
  const comparisons = await tryLaw(law, command, seed, through);
  expect(comparisons?.length).toBeGreaterThan(0);
  return violationsIn(law, seed, comparisons).join("\n");
}

const isolated = "-p omnipaxos,raft --scenario leader-isolated --duration 4s --rate 25";

/** A seed draws another command when the catalog grows, so those that once failed are written out. */
test.each([
  ["Company", "-p raft,epaxos --set reads=0.9 --duration 1s"],
  ["Company", "-p chain,raft --scenario down@CA --duration 1s"],
  ["Company", "-p raft,epaxos --replicas 3 --workload zipf --partitions 2 --duration 1s --seed 197"],
  ["Name", isolated],
  ["Order", "-p multipaxos,epaxos --sites JP,CA,VA,EU,OR --conflict 0.3 --duration 2s"],
  ["Order", "-p raft,craq --sites JP,EU,EU --set reads=0.5 --read-by snapshot --rate 30 --duration 1s"],
  ["Order", "-p raft,epaxos --sites JP,CA,VA,EU,OR@EU+JP+EU+EU --duration 2s"],
  ["Company", "-p raft,epaxos --sites JP,CA,VA@VA+VA+EU --rate 30 --duration 1s"],
  ["Continuity", isolated],
])("%s holds for %s", async (name, flags) => {
  const command = between(`${flags} --repeat 2`);
  for (const seed of seeds(5)) expect(await violationsOf(name, command, seed, execute)).toBe("");
});

test("Name holds for a run whose replicas differ at the end", async () => {
  const command = commandOf(
    "paxbench run -p tempo --transport sim --topology epaxos-sosp13-3 --sites EU,VA,CA --workload lin-kv --read-by snapshot --scenario follower-lies --clients 1 --set think=200ms --duration 4s --warmup 442ms --seed 368 --repeat 5",
  );
  for (const seed of seeds(2, [222])) expect(await violationsOf("Name", command, seed, execute)).toBe("");
});

/** Returns a paxbench that secretly changes the commands for which `applies` is true. */
const changing =
  (applies: (command: Command) => boolean, change: Change): Execute =>
  (command, wanted) =>
    execute(applies(command) ? changed(command, change) : command, wanted);

const farLeader = { "--leader": "worst" };

test.each([
  ["Company", changing((command) => !valueIn(command, "-p")?.includes(","), { think: "10ms" })],
  ["Company", changing(([name]) => name === "sweep", { think: "10ms" })],
  ["Name", changing((command) => valueIn(command, "-p")!.includes("="), farLeader)],
  ["Name", changing((command) => valueIn(command, "-p")!.includes("/"), farLeader)],
  ["Order", changing(() => true, { "--leader": 0 })],
  ["Continuity", changing((command) => valueIn(command, "packetLoss") !== undefined, farLeader)],
  ["Seed", changing((command) => valueIn(command, "--seed") !== undefined, { "--conflict": 0, ...farLeader })],
])("%s notices planted fault %#", async (name, faulty) => {
  const command = between("-p multipaxos,epaxos --sites JP,CA,VA,EU,OR --conflict 1 --duration 2s");
  expect(await violationsOf(name, command, 1, faulty)).toMatch(new RegExp(`^${name}, seed 1: .*\n  paxbench run `));
});

test("Continuity holds for an overload whose replies take longer than requestTimeout", async () => {
  const command = commandOf("paxbench run -p raft --costs chain-osdi04 --clients 60 --duration 10s --repeat 2");
  expect(await violationsOf("Continuity", command, 1, execute)).toBe("");
});

test("no timeout gives a verdict on the wait where the old leader is never told that it was replaced", async () => {
  const command = between("-p omnipaxos,epaxos --scenario ring --conflict 0.3 --duration 8s");
  for (const requestTimeout of [1000, 2000, 4000]) {
    const verdicts = verdictsOfRun(await execute(changed(command, { requestTimeout })));
    expect(
      verdicts.filter(({ measure }) => measure === "longestWait"),
      `with ${requestTimeout} ms`,
    ).toEqual([]);
  }
});

test("Patience notices a timeout that chooses the winner", async () => {
  const command = changed(between(`${isolated} --set raft.electionTimeout=1500`), { "--duration": "7s" });
  const swapped = { "raft.electionTimeout": 400, "omnipaxos.electionTimeout": 700 };
  const faulty = changing((each) => valueIn(each, "requestTimeout") !== undefined, swapped);
  expect(await violationsOf("Patience", command, 1, faulty)).toMatch(/^Patience, seed 1: in longestWait/);
});
