/** Tests that the checkers catch known mistakes. DESIGN.md explains how. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { mutants } from "./catalog.ts";
import { hunt, mutantSeeds, scheduleFailures, search } from "./hunt.ts";
import { firstFailure } from "./hunter.ts";
import { callMutated, mutated, type Mutant } from "./mutant.ts";
import * as epaxos from "./epaxos.ts";
import * as multipaxos from "./multipaxos.ts";
import { small, smallSync, smallWindow } from "./omnipaxos.ts";
import * as raft from "./raft.ts";
import { page, withTable } from "./table.ts";
import { simulation } from "../support/kinds.ts";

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

  test("README.md has the table that record.ts writes", () => {
    const text = readFileSync(page, "utf8");
    expect(text).toBe(withTable(text));
  });

  test.each(scripted)("$id: its schedule is there", ({ protocol, schedule }) => {
    const test = schedule!.test.replace(/: (slow|refuted)$/, "").replace(`${protocol} `, "");
    expect(readFileSync(new URL(`../../${schedule!.file}`, import.meta.url), "utf8")).toContain(test);
  });
});

describe("the expected check fails", simulation, () => {
  test.concurrent.each(hunted)("$id: $what", async (mutant) => {
    const { seed, findings } = await hunt(mutant);
    expect(findings).toContainEqual(expect.objectContaining({ kind: expect.toBeOneOf([...mutant.caughtBy]) }));
    if (seed !== mutantSeeds.get(mutant.id))
      console.warn(`${mutant.id} needed a search. To save that time, run: npx node test/mutants/record.ts`);
  });
});

describe("a hunt", simulation, () => {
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
  test.concurrent.each(["multipaxos", "raft", "omnipaxos", "epaxos", "atlas", "mencius"])("%s", async (protocol) => {
    // With this option the protocol compacts its log in every run.
    expect(await firstFailure({ protocol, set: { trim: "1" } }, 1, 12)).toBeNull();
  });

  test("omnipaxos, where what a replica lacks is fetched in small parts, and followers are left out soon", async () => {
    expect(await search({ ...byId("O-16"), edits: [smallSync, ...smallWindow], set: small }, 1, 100)).toBeNull();
  });

  const smallBounds = [
    { of: "R-1", window: raft.smallWindow },
    { of: "MP-2", window: multipaxos.smallWindow },
    { of: "E-1", window: epaxos.smallWindow },
  ];
  test.each(smallBounds)(
    "$of's protocol, where few commands are under way, and the others wait or are rejected",
    async ({ of, window }) => {
      const small = {
        file: "src/sdk/kit/waiting.ts",
        find: "const maxBytes = 32 * mebibyte;",
        replace: "const maxBytes = mebibyte / 512;",
      };
      expect(await search({ ...byId(of), edits: [...window, small] }, 1, 50)).toBeNull();
    },
  );
});

describe("the schedule fails", simulation, () => {
  test.concurrent.each(scripted)("$id: $what", async (mutant) => {
    expect(await scheduleFailures(mutant, [mutant.schedule!])).not.toEqual([]);
  });

  test("but none does without a mistake", async () => {
    const schedules = [
      ...new Map(scripted.map(({ schedule }) => [schedule!.file + schedule!.test, schedule!])).values(),
    ];
    expect(await scheduleFailures({ id: "unchanged", edits: [] }, schedules)).toEqual([]);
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
