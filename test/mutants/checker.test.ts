/** The checker's own mutants: histories with known verdicts must expose each of them. README.md lists them. */
import { cpSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { describe, expect, test } from "vitest";
import { cases, type Case } from "./checker-cases.ts";
import { checkerMutants, type CheckerMutant } from "./checker.ts";
import { mutated } from "./mutant.ts";
import { everyNth } from "../support/tiers.ts";

const root = new URL("../../", import.meta.url);

type Checker = (each: Case) => unknown;

/** The checker that stands at `source`, from the file to the verdict. */
const checkerAt = async (source: string): Promise<Checker> => {
  const { HistoryReader } = (await import(
    `${source}check/history-reader.ts`
  )) as typeof import("../../src/check/history-reader.ts");
  const { checkLinearizability } = (await import(
    `${source}check/linearizability/check.ts`
  )) as typeof import("../../src/check/linearizability/check.ts");
  const { kv } = (await import(
    `${source}check/linearizability/kv.ts`
  )) as typeof import("../../src/check/linearizability/kv.ts");
  return ({ lines, deadline, memory }) => {
    const reader = new HistoryReader();
    reader.read("case", lines);
    reader.end();
    let readings = 0;
    return checkLinearizability(reader.operations, kv, { clock: () => readings++, deadline, memory }).linearizable;
  };
};

/** Returns the first case that the checker gets wrong, or throws on. */
const firstWrong = (checker: Checker): string | undefined =>
  cases.find((each) => {
    try {
      return checker(each) !== each.verdict;
    } catch {
      return true;
    }
  })?.name;

const withMistake = async <T>(mutant: CheckerMutant, use: (checker: Checker) => T): Promise<T> => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-mutant-"));
  try {
    for (const part of ["src/sdk/core", "src/sdk/history", "src/check"])
      cpSync(fileURLToPath(new URL(part, root)), join(folder, part), { recursive: true });
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module" }));
    symlinkSync(fileURLToPath(new URL("node_modules", root)), join(folder, "node_modules"));
    for (const [file, text] of mutated(mutant)) writeFileSync(join(folder, file), text);
    return use(await checkerAt(pathToFileURL(join(folder, "src/")).href));
  } finally {
    rmSync(folder, { recursive: true });
  }
};

test("the checker as it is gets all cases right", async () => {
  expect(firstWrong(await checkerAt(new URL("src/", root).href))).toBeUndefined();
});

test("the cases have either verdict often", () => {
  for (const verdict of [true, false])
    expect(cases.filter((each) => each.verdict === verdict).length).toBeGreaterThan(300);
});

describe("a case exposes the mutant", () => {
  test.each(everyNth(7, checkerMutants))("$id: $what", async (mutant) => {
    expect(await withMistake(mutant, firstWrong)).toBeDefined();
  });
});
