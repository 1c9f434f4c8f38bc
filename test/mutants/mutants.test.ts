/** Tests that the checkers catch known mistakes. README.md has what the campaign found. */
import { existsSync, readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, expect, test } from "vitest";
import type { CheckName } from "../../src/check/violation.ts";
import { mutants } from "./catalog.ts";
import { hunt, huntUnchanged, checksOf, scheduleFails } from "./hunt.ts";
import { mutated, withCopy, type Mutant } from "./mutant.ts";
import * as epaxos from "./epaxos.ts";
import * as multipaxos from "./multipaxos.ts";
import { small, smallSync, smallWindow } from "./omnipaxos.ts";
import * as raft from "./raft.ts";
import { byTier, isLong } from "../support/tiers.ts";

const root = fileURLToPath(new URL("../../", import.meta.url));
const byId = (id: string): Mutant => mutants.find((mutant) => mutant.id === id)!;
/** This only guards against hanging. A whole hunt takes a second or two. */
const timeout = 120_000;

describe("the catalog", () => {
  test.each(mutants)("$id: $what: its texts are where it wants to change them, and the result parses", (mutant) => {
    const files = mutated(mutant);
    expect(files.size).toBeGreaterThan(0);
    for (const text of files.values()) expect(() => stripTypeScriptTypes(text)).not.toThrow();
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

  test("a copy has the mistake, and is gone afterwards", async () => {
    const { edits } = byId("MP-2");
    const folder = await withCopy(byId("MP-2"), async (copy) => {
      const text = readFileSync(join(copy.folder, edits[0]!.file), "utf8");
      expect(text).toContain(edits[0]!.replace);
      expect(text).not.toContain(edits[0]!.find);
      return copy.folder;
    });
    expect(existsSync(folder)).toBe(false);
  });

  test.each(mutants.filter(({ schedule }) => schedule !== undefined))(
    "$id: its schedule is there",
    ({ protocol, schedule }) => {
      const test = schedule!.test.replace(/: (slow|refuted)$/, "").replace(`${protocol} `, "");
      expect(readFileSync(`${root}${schedule!.file}`, "utf8")).toContain(test);
    },
  );
});

/** The quick tier hunts one mutant for each checker. */
const quickMutants: Readonly<Record<CheckName | "liveness", string>> = {
  agreement: "MP-1",
  leaders: "MP-4",
  invariants: "R-5",
  ledger: "E-10",
  converged: "ME-6",
  exactlyOnce: "R-18",
  durable: "R-20",
  linearizable: "X-5",
  serializable: "TX-16",
  reads: "RD-9",
  liveness: "O-3",
};

/** A hunt for one of these takes up to two minutes, so it is left to campaign.ts, and only their schedules run here. */
const rare = mutants.filter(({ bound, schedule }) => bound !== null && bound > 300 && schedule !== undefined);

describe("the expected check fails", () => {
  const hunted = byTier(
    Object.values(quickMutants).map(byId),
    mutants.filter((mutant) => mutant.bound !== null && !rare.includes(mutant)),
  );
  test.concurrent.each(hunted)(
    "$id: $what",
    async (mutant) => {
      const [found] = await hunt(mutant, [1], mutant.bound!);
      expect(found, `no check failed in ${mutant.bound} seeds`).not.toBeNull();
      const checks = checksOf(found!);
      expect(
        checks.some((check) => mutant.caughtBy.includes(check)),
        `seed ${found!.seed}: only ${checks.join(", ")}`,
      ).toBe(true);
    },
    timeout,
  );
});

// In the quick tier, conformance.test.ts fuzzes the correct protocols.
describe.runIf(isLong)("no check fails without a mistake", () => {
  test.concurrent.each(["multipaxos", "raft", "omnipaxos", "epaxos", "atlas", "mencius"])(
    "%s",
    async (protocol) => {
      expect(await huntUnchanged(protocol, 1, 40)).toEqual([null]);
    },
    timeout,
  );

  test(
    "omnipaxos, where what a replica lacks is fetched in small parts, and followers are left out soon",
    async () => {
      expect(await hunt({ ...byId("O-16"), edits: [smallSync, ...smallWindow], set: small }, [1], 300)).toEqual([null]);
    },
    timeout,
  );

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
      expect(await hunt({ ...byId(of), edits: [...window, small] }, [1], 150)).toEqual([null]);
    },
    timeout,
  );
});

describe.runIf(isLong)("what chance does not find, a schedule does", () => {
  test.each([byId("R-1"), byId("E-9c"), ...rare])(
    "$id: $what: $schedule.test",
    (mutant) => {
      expect(scheduleFails(mutant)).toBe(true);
    },
    timeout,
  );
});
