/** Reads the printed ranking as a user does, and checks that its table, its rows and its advice agree. */
import * as fc from "fast-check";
import { expect, test, vi } from "vitest";
import { readNames } from "../../../../src/report/series/names.ts";
import { rankSummary } from "../../../../src/extras/studies/rank/summary.ts";
import { rank, type Ranking } from "../../../../src/extras/studies/rank/rank.ts";
import type { Row } from "../../../../src/extras/studies/rank/row.ts";
import { candidatesOf } from "../../../../src/extras/studies/rank/candidates.ts";
import { Goal } from "../../../../src/extras/studies/rank/target.ts";
import { type Simulate, Simulations } from "../../../../src/extras/studies/rank/simulations.ts";
import type { RunFlags } from "../../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../../src/bench/plan/plan.ts";
import type { Plan } from "../../../../src/bench/plan/planned.ts";
import type { RunResult } from "../../../../src/bench/result/result.ts";
import { run } from "../../../report/fixture.ts";
import { flagsOf } from "../../../support/flags.ts";
import { simulation } from "../../../support/kinds.ts";
import { sampled } from "../../../support/wide.ts";

const kinds = ["log", "index", "lease", "quorum"] as const;
const regions = "us-east-1,eu-west-1,ap-northeast-1";
const planFor = (flags: Partial<RunFlags>) => planOf(flagsOf({ protocol: ["all"], ...flags }), ".");
const byClosedForm = (plan: Plan, wanted: Parameters<typeof rank>[1] = kinds) =>
  rank([plan], wanted, "none", () => Promise.resolve(true));

/** Stands in for the simulator: a run takes its closed form times a factor of its protocol, and p99 twice that. */
const scaled =
  ({ rows }: Ranking, factorOf: (protocol: string) => number, changes: Partial<RunResult> = {}): Simulate =>
  (jobs, results) => {
    for (const {
      index,
      plan,
      run: { protocol },
    } of jobs) {
      const leaders = [null, plan.sites[plan.initialLeader]];
      const { theory } = rows.find(
        (row) => row.protocol === protocol.name && row.readBy === plan.readBy && leaders.includes(row.leader),
      )!;
      const factor = factorOf(protocol.name);
      const summary = (ms: number | null) => ({
        count: ms === null ? 0 : factor,
        mean: ms! * factor,
        p99: ms! * factor * 2,
      });
      const byOperation = { read: summary(theory.read), write: summary(theory.write) };
      const sites = Object.entries(theory.bySite).map(([site, ms]) => ({
        site,
        latencyMs: { response: summary(ms), byOperation },
      }));
      results.set(index, { ...template, sites, replay: `run ${index}`, ...changes } as RunResult);
    }
    return Promise.resolve(true);
  };
const template = run(0);

/** Returns the lines of the printed table, each with its cells by their titles. */
const linesOf = (text: string): Record<string, string>[] => {
  const [titles, , ...lines] = text
    .split("\n\n")[1]!
    .split("\n")
    .map((line) => line.split(/ {2,}/));
  return lines.map((cells) => Object.fromEntries(titles!.map((title, column) => [title, cells[column]!])));
};
const numberIn = (cell: string | undefined): number => Number(cell?.replaceAll(/[(),]/g, ""));

/** Returns every combination that a line of the table stands for. */
const combinationsOf = (line: Record<string, string>, sites: readonly string[]): string[] => {
  const leaders = line["leader"] === "any" ? sites : line["leader"]!.split(", ");
  return line["protocol"]!.split(", ").flatMap((protocol) =>
    leaders.flatMap((leader) => (line["read by"] ?? "log").split("/").map((kind) => `${protocol} ${leader} ${kind}`)),
  );
};
const nameOf = ({ protocol, leader, readBy }: Row): string => `${protocol} ${leader ?? "none"} ${readBy}`;

/** Returns the one line of the table that has all the combinations that a sentence recommends. */
const lineIn = (sentence: string, lines: Record<string, string>[], sites: readonly string[]) => {
  const [, protocols, leaders = "none", reads = "log", mean] =
    /(?:choose|next best is) (.+?)(?: with(?: the leader at (.+?))?(?: and)?(?: <([a-z, <>]+)>)?)?: ([\d.,]+) ms/.exec(
      Object.entries(readNames).reduce((text, [kind, name]) => text.replaceAll(name, `<${kind}>`), sentence),
    )!;
  const [protocol, leader, kind] = [protocols!, leaders, reads].map((list) =>
    list.replaceAll(/[<>]/g, "").split(/, | or /),
  );
  const named = combinationsOf(
    { protocol: protocol!.join(", "), leader: leader!.join(", "), "read by": kind!.join("/") },
    sites,
  );
  const line = lines.find((each) => named.every((name) => combinationsOf(each, sites).includes(name)))!;
  expect(numberIn(line["mean"])).toBe(numberIn(mean));
  return line;
};

const checkTable = ({ rows }: Ranking, lines: Record<string, string>[], sites: readonly string[], text: string) => {
  expect(text).not.toMatch(/[*~]/);
  const means = lines.map((line) => numberIn(line["mean"]));
  expect(means).toEqual(means.toSorted((a, b) => a - b));
  const shown = lines.flatMap((line) => combinationsOf(line, sites).map((name) => ({ name, line })));
  expect(new Set(shown.map(({ name }) => name)).size).toBe(shown.length);
  expect(shown).toHaveLength(rows.length);
  const protocols = new Set(lines.flatMap((line) => line["protocol"]!.split(", ")));
  expect(protocols).toEqual(new Set(rows.map(({ protocol }) => protocol)));
  const byName = new Map(rows.map((row) => [nameOf(row), row]));
  const untrue = shown.filter(({ name, line }) => {
    const { simulated, theory, toleratedFailures } = byName.get(name)!;
    const { mean } = simulated ?? theory;
    return (
      Math.abs(numberIn(line["mean"]) - mean) > 0.016 * mean ||
      line["f"] !== String(toleratedFailures) ||
      line["mean"]!.startsWith("(") !== (simulated === null && "p99" in line)
    );
  });
  expect(untrue).toEqual([]);
};

const goals = { "faster writes": "write", "a lower p99": "p99", "lower latency at the slowest site": "slowest" };

const expectLevel = (line: Record<string, string>, first: Record<string, string>) =>
  expect(numberIn(line["mean"])).toBe(numberIn(first["mean"]));

const checkAdvice = ([first, second]: string[], lines: Record<string, string>[], sites: readonly string[]) => {
  const best = lineIn(first!, lines, sites);
  // An estimate lacks the simulator's small overhead, so only rows of the same kind are compared.
  const comparable = lines.filter((line) => !line["mean"]!.startsWith("("));
  expectLevel(best, comparable[0]!);
  expect(`${first} ${second}`).not.toContain("too close to call");
  expect(best["mean"]).not.toContain("(");
  expect(first).toContain("p99" in best ? "in simulation" : "estimated from the round trips");
  expect(first).toContain(`tolerating ${best["f"]} failure`);
  if (first!.includes("(reads")) expect(first).toContain(`(reads ${best["read"]} ms, writes ${best["write"]} ms)`);
  const safer = comparable.find((line) => numberIn(line["f"]) > numberIn(best["f"]));
  if (lines.length === 1) return expect(second).toBe("There is no other result to compare it with.");
  const other = lineIn(second!, lines, sites);
  const [, goal, better, worse] = /^For (.+) \((\S+) ms instead of (\S+) ms\)/.exec(second!) ?? [];
  if (safer !== undefined) {
    expect(second).toMatch(`To tolerate ${other["f"]} failure`);
    expect(numberIn(other["f"])).toBeGreaterThan(numberIn(best["f"]));
    return expectLevel(other, safer);
  }
  if (other["f"] !== best["f"]) expect(second).toContain(`tolerating ${other["f"]} failure`);
  if (goal !== undefined) {
    const column = goals[goal as keyof typeof goals];
    expect([better, worse]).toEqual([other[column], best[column]]);
    const isSaferAndLevel = (line: Record<string, string>): boolean =>
      numberIn(line["f"]) > numberIn(other["f"]) && numberIn(line[column]) < 1.04 * numberIn(better);
    if (!isSaferAndLevel(best) && comparable.some(isSaferAndLevel)) expect(second).toMatch(/To tolerate \d failures/);
    expect(numberIn(better)).toBe(Math.min(...comparable.map((line) => numberIn(line[column]))));
    return expect(numberIn(better)).toBeLessThan(numberIn(worse));
  }
  const isOther = (line: Record<string, string>): boolean =>
    line["protocol"]!.split(", ").some((name) => !best["protocol"]!.split(", ").includes(name));
  expectLevel(
    other,
    second!.startsWith("Among the other protocols") ? comparable.find(isOther)! : lines.find((line) => line !== best)!,
  );
};

test(
  "advice for faster writes names a protocol that tolerates more failures, and is almost as fast",
  simulation,
  async () => {
    const sites = "us-east-1,us-west-2,eu-west-1,ap-northeast-1,sa-east-1";
    const plan = await planFor({ sites, protocol: ["craq", "atlas", "epaxos"], set: ["reads=0.9"] });
    const text = rankSummary([plan], await byClosedForm(plan), 200).text.replaceAll(/\s+/g, " ");
    expect(text).toMatch(
      /For faster writes.*choose atlas.*tolerating 1 failure.*To tolerate 2 failures.*choose epaxos/,
    );
  },
);

sampled(test, [15, 200])("the table and the advice are true of %i random matrices", simulation, async (numRuns) => {
  const plans = await Promise.all(
    [
      { replicas: "3", set: ["reads=0.9"] },
      { replicas: "5", set: ["reads=0.5"], conflict: "0.3" },
      { replicas: "5" },
      { replicas: "4", set: ["reads=1"], protocol: ["raft", "multipaxos"] },
    ].map((flags) => planFor({ topology: "even-20ms", ...flags })),
  );
  // Few distinct values make ties, which are what gets folded.
  const delay = fc.oneof(fc.constantFrom(20, 100), fc.integer({ min: 1, max: 400 }));
  const delays = fc.oneof(
    fc.array(delay, { minLength: 25, maxLength: 25 }),
    fc.array(fc.constantFrom(20, 20, 20, 21), { minLength: 25, maxLength: 25 }),
  );
  const factors = fc.array(fc.constantFrom(1, 1, 1.004, 0.85, 1.3, 3), { minLength: 11, maxLength: 11 });
  const wanted = fc.constantFrom("best", "best", "all", "none");
  await fc.assert(
    fc.property(fc.nat(plans.length - 1), delays, factors, wanted, async (which, ms, factor, simulated) => {
      const { sites, topology, protocols, workload } = plans[which]!;
      const rttMs = sites.map((_, a) => sites.map((_, b) => ms[5 * a + b]!));
      const plan = { ...plans[which]!, topology: { ...topology!, rttMs } };
      const reads = workload.options["reads"] === 0 ? (["log"] as const) : kinds;
      const factorOf = (name: string): number => factor[protocols.findIndex((each) => each.name === name)]!;
      const ranking = await rank([plan], reads, simulated, scaled(await byClosedForm(plan, reads), factorOf));
      const { text, advice } = rankSummary([plan], ranking, Infinity);
      expect(text.endsWith(`\n\n${advice.join("\n")}`)).toBe(true);
      checkTable(ranking, linesOf(text), sites, text);
      checkAdvice(advice, linesOf(text), sites);
    }),
    { seed: 1, numRuns },
  );
});

test("three regions with reads fit in 80 columns, and CRAQ's slow writes show", simulation, async () => {
  const plan = await planFor({ sites: regions, set: ["reads=0.9"] });
  const ranking = await rank(
    [plan],
    kinds,
    "best",
    scaled(await byClosedForm(plan), () => 1),
  );
  const { text } = rankSummary([plan], ranking, 80);
  expect(text.split("\n").filter(({ length }) => length > 80)).toEqual([]);
  expect(ranking.rows).toHaveLength(57);
  const brief = rankSummary([plan], ranking, Infinity, "brief").text;
  expect(
    linesOf(brief)
      .flatMap((line) => line["protocol"]!.split(", "))
      .sort(),
  ).toEqual(plan.protocols.map(({ name }) => name).sort());
  expect(linesOf(brief).map((line) => Number(line["#"]) - 1)).toEqual([...linesOf(brief).keys()]);
  expect(linesOf(text)[0]).toMatchObject({ protocol: "craq", mean: "22.9", write: "229", f: "1" });
  expect(text).toContain("\nraft +2: multipaxos, omnipaxos, raft\n");
});

test("the header names options that are not at their defaults", simulation, async () => {
  const plan = await planFor({ protocol: ["atlas", "raft"], topology: "even-20ms", set: ["think=5", "preVote=false"] });
  const estimated = { ...plan, typed: { ...plan.typed, set: [] } };
  const simulate = scaled(await byClosedForm(estimated, ["log"]), () => 1);
  const { text } = rankSummary([plan], await rank([plan], ["log"], "all", simulate));
  expect(text).toContain("\nnon-default options: think=5ms, preVote=false (raft)\n");
  expect(linesOf(text).at(-1)).toMatchObject({ protocol: "raft", leader: "any", f: "2" });
});

test("advice warns of local reads, and there is none after a failed check or without replies", async () => {
  const plan = await planFor({ protocol: ["raft"], sites: regions, set: ["reads=0.9"] });
  const forms = await byClosedForm(plan, ["local", "lease"]);
  expect(rankSummary([plan], forms).advice[1]).toMatch(
    /^Local reads are not linearizable; for linearizable reads, .* lease/,
  );
  const adviceAfter = async (simulate: Simulate) =>
    rankSummary([plan], await rank([plan], ["lease"], "best", simulate)).advice;
  expect(await adviceAfter(scaled(forms, () => 1, { violations: [{ check: "ledger", detail: "lost" }] }))).toEqual([]);
  expect(await adviceAfter(() => Promise.resolve(false))).toEqual([]);
  expect(await adviceAfter(scaled(forms, () => 0))).toContain("No run got a reply at every site.");
});

test.each([
  ["latency", 2],
  ["network", 1],
] as const)("a run with few samples and cards, limited by %s, is simulated %i times", async (by, times) => {
  const plan = await planFor({ protocol: ["epaxos"], sites: regions });
  const changes = { cards: true, limit: { by, detail: "" } } as Partial<RunResult>;
  const simulate = vi.fn<Simulate>(scaled(await byClosedForm(plan, ["log"]), () => 1, changes));
  const candidates = await candidatesOf([plan], ["log"], new Goal("mean", plan.thresholds), undefined, undefined);
  await new Simulations(simulate, new Goal("mean", [])).run(candidates);
  const jobs = simulate.mock.calls.flatMap(([some]) => some);
  expect(jobs.filter((job) => job.run.seed === plan.seed)).toHaveLength(times * candidates.length);
});

test("the heading has the number of all clients where sites have shares", async () => {
  const plan = await planFor({ protocol: ["raft"], sites: `${regions}@us-east-1+us-east-1+eu-west-1`, clients: "5" });
  const ranking = { ...(await byClosedForm(plan, ["log"])), results: [template] };
  expect(rankSummary([plan], ranking, Infinity).text).toContain("5 clients per share, 15 clients in total");
});
