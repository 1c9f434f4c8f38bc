/** Tests that the checkers catch known mistakes. DESIGN.md explains how. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { mutants } from "./catalog.ts";
import { hunt, mutantSeeds, scheduleFailures, search } from "./hunt.ts";
import { firstFailure } from "./hunter.ts";
import { callMutated, mutated, type Check, type Mutant } from "./mutant.ts";
import * as epaxos from "./epaxos.ts";
import * as multipaxos from "./multipaxos.ts";
import { small, smallSync, smallWindow } from "./omnipaxos.ts";
import * as raft from "./raft.ts";
import { synod } from "./synod.ts";
import { page, withTable } from "./table.ts";
import { simulation } from "../support/kinds.ts";
import { raftAndEPaxos, sampled, wide } from "../support/wide.ts";

const byId = (id: string): Mutant => mutants.find((mutant) => mutant.id === id)!;
const hunted = mutants.filter(({ bound }) => bound !== null);
const scripted = mutants.filter(({ schedule }) => schedule !== undefined);

describe("the catalog", () => {
  test.each(mutants)("$id: $what: its texts are where it wants to change them", (mutant) => {
    expect(mutated(mutant).size).toBeGreaterThan(0);
  });

  test("each mutant has a name of its own", () => {
    expect(new Set(mutants.map(({ id }) => id)).size).toBe(mutants.length);
  });

  test("a text that is gone, or there twice, is an error with the mutant's name", () => {
    const gone: Mutant = {
      ...byId("MP-2"),
      id: "MP-0",
      edits: [{ file: "protocols/multipaxos/replica.ts", find: "no such text", replace: "" }],
    };
    expect(() => mutated(gone)).toThrow(/MP-0.* has 0 /);
    const twice = { ...gone, edits: [{ ...gone.edits[0]!, find: "#promise(" }] };
    expect(() => mutated(twice)).toThrow(/MP-0.* has \d+ /);
  });

  test("each mutant is fuzzed or has a schedule", () => {
    expect(mutants.filter((mutant) => !hunted.includes(mutant) && !scripted.includes(mutant))).toEqual([]);
  });

  test("each mutant that is fuzzed has a recorded seed", () => {
    expect(hunted.map(({ id }) => id).filter((id) => !mutantSeeds.has(id))).toEqual([]);
  });

  test("README.md has the table that record.ts writes", () => {
    const text = readFileSync(page, "utf8");
    expect(text).toBe(withTable(text));
  });

  test.each(scripted)("$id: its schedule is there", ({ protocol, schedule }) => {
    const test = schedule!.test.replace(/: (slow|refuted)$|, with the first seeds$/, "").replace(`${protocol} `, "");
    const text = readFileSync(new URL(`../../${schedule!.file}`, import.meta.url), "utf8");
    expect(text).toContain(test);
    expect(text).not.toMatch(/@module[-]tag wide/);
  });
});

/** These mutants run every time, to show that each check can fail. The others are wide. */
const byCheck = {
  agreement: "MP-1",
  converged: "SV-2",
  durable: "SW-7",
  exactlyOnce: "KT-3",
  invariants: "R-28",
  leaders: "MP-7",
  ledger: "PM-7",
  linearizable: "PM-6",
  liveness: "MP-10",
  progress: "PG-1",
  reads: "GW-10",
  serializable: "TX-16",
} satisfies Partial<Record<Check, string>>;

const expectCaught = async (mutant: Mutant, checks: readonly string[]): Promise<void> => {
  const { seed, findings } = await hunt(mutant);
  expect(findings).toContainEqual(expect.objectContaining({ kind: expect.toBeOneOf([...checks]) }));
  if (seed !== mutantSeeds.get(mutant.id))
    console.warn(`${mutant.id} needed a search. To save that time, run: node test/mutants/record.ts`);
};

test("each check that catches mutants has one that runs every time", () => {
  // No mutant relies on an exception, which extras/fuzz/strangers.system.test.ts provokes instead.
  expect(new Set([...Object.keys(byCheck), "exception"])).toEqual(new Set(hunted.flatMap(({ caughtBy }) => caughtBy)));
});

describe("the expected check fails", simulation, () => {
  test.each(Object.entries(byCheck))("%s finds %s", (check, id) => expectCaught(byId(id), [check]));

  // These once passed all our checks.
  test.each(synod)("$id: $what", (mutant) => expectCaught(mutant, mutant.caughtBy));

  const others = hunted.filter((mutant) => !Object.values(byCheck).includes(mutant.id) && !synod.includes(mutant));
  test.each(others)("$id: $what", wide, (mutant) => expectCaught(mutant, mutant.caughtBy));
});

// A hunt passes even if the search has become far weaker. Each bound is about a third of the walks that fail, and without the rule none does.
test.each([
  ["old replies come back", "MP-6", 100, 6],
  ["the next quorum knows least", "SL-3", 300, 3],
])("because %s, many reigns among five find %s", simulation, async (_, id, walks, least) => {
  const mutant = byId(id);
  const counter = import.meta.resolve("./failing-reigns.ts");
  expect(await callMutated(mutant, counter, "failingReigns", mutant.protocol, 5, walks)).toBeGreaterThanOrEqual(least);
});

describe("a hunt", wide, () => {
  test("searches if the recorded seed finds nothing", async () => {
    const mutant = byId("R-4");
    expect(await search(mutant, 1, 1)).toBeNull();
    expect((await hunt(mutant, 1)).seed).toBeGreaterThan(1);
  });

  test("fails without a mistake, or if only other checks find it", async () => {
    await expect(hunt({ ...byId("E-7"), edits: [], bound: 1 })).rejects.toThrow("no check failed");
    await expect(hunt({ ...byId("E-7"), caughtBy: ["leaders"] })).rejects.toThrow("only other checks");
  });
});

describe("no check fails without a mistake", simulation, () => {
  sampled(
    test,
    ["multipaxos", "raft", "omnipaxos", "epaxos", "atlas", "mencius"],
    raftAndEPaxos,
  )("%s", async (protocol) => {
    // With this option the protocol compacts its log in every run.
    expect(await firstFailure({ protocol, set: { trim: "1" } }, 1, 12)).toBeNull();
  });

  const smallQueue = {
    file: "src/sdk/kit/waiting.ts",
    find: "const maxBytes = 32 * mebibyte;",
    replace: "const maxBytes = mebibyte / 512;",
  };

  // Each row has the first seed, and the number of seeds.
  sampled(test, [
    [1, 15],
    [16, 85],
  ])(
    "omnipaxos, where what a replica lacks is fetched in small parts, and followers are left out soon, from seed %i",
    async (first, count) => {
      expect(
        await search({ ...byId("O-16"), edits: [smallSync, ...smallWindow], set: small }, first, count),
      ).toBeNull();
    },
  );

  describe.each([
    { of: "R-1", window: raft.smallWindow, limits: {} },
    { of: "MP-2", window: multipaxos.smallWindow, limits: { mode: "steps" } as const },
    { of: "E-1", window: epaxos.smallWindow, limits: {} },
  ])(
    "$of's protocol, where few commands are under way, and the others wait or are rejected",
    ({ of, window, limits }) => {
      sampled(test, [
        [1, 5],
        [6, 45],
      ])("from seed %i", async (first, count) => {
        expect(await search({ ...byId(of), edits: [...window, smallQueue], limits }, first, count)).toBeNull();
      });
    },
  );
});

describe("the schedule fails", simulation, () => {
  sampled(test, scripted)("$id: $what", async (mutant) => {
    expect(await scheduleFailures(mutant, [mutant.schedule!])).not.toEqual([]);
  });

  const unchanged = { id: "unchanged", edits: [] };
  const schedules = [...new Map(scripted.map(({ schedule }) => [schedule!.file + schedule!.test, schedule!])).values()];

  test("and each is a test that is not wide", async () => {
    const runner = import.meta.resolve("./schedule-runner.ts");
    await expect(callMutated(unchanged, runner, "failuresOf", schedules, true)).resolves.toEqual([]);
  });

  test("but none does without a mistake", wide, async () => {
    expect(await scheduleFailures(unchanged, schedules)).toEqual([]);
  });
});

describe("a schedule has not caught a mutant", simulation, () => {
  const { id, schedule } = byId("R-1");
  const inserting = (added: string, find: string) => ({
    id,
    edits: [{ file: "protocols/raft/replica.ts", find, replace: `${added}\n${find}` }],
  });

  test("if the code does not load", async () => {
    const mutant = inserting('throw new Error("while loading");', "export class ");
    await expect(scheduleFailures(mutant, [schedule!])).rejects.toThrow("while loading");
  });

  test("if an edit uses a name that is gone", async () => {
    const mutant = inserting("this.renamed();", "    this.leader = leader;");
    await expect(scheduleFailures(mutant, [schedule!])).rejects.toThrow("out of date");
  });

  test("if no test has its name", async () => {
    await expect(scheduleFailures(byId(id), [{ ...schedule!, test: "renamed" }])).rejects.toThrow("has no test");
  });
});

test("simulatedResult reports a violation that only the history shows", simulation, async () => {
  const flags = {
    protocol: ["raft"],
    topology: "even-20ms",
    workload: "mixed",
    history: true,
    warmup: "0s",
    duration: "1s",
  };
  const module = import.meta.resolve("./simulated-violations.ts");
  expect(await callMutated(byId("X-5"), module, "failedChecks", flags)).toContain("linearizable");
});
