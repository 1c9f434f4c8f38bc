/** Runs the command line of this checkout or of another one, for benchmarks that compare the two. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { UsageError } from "../../src/sdk/core/errors.ts";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";

export const ownCheckout = resolve(import.meta.dirname, "../..");

/** Returns the checkout that the benchmark's arguments name. Throws a `UsageError`. */
export const otherCheckout = (benchmark: string, positionals: readonly string[]): string => {
  const [clone = ""] = positionals;
  if (positionals.length === 1 && ["bin/run.js", "node_modules"].every((part) => existsSync(join(clone, part))))
    return resolve(clone);
  throw new UsageError(
    `${benchmark} "${positionals.join(" ")}": allowed: one clone of paxbench that has had its npm ci`,
  );
};

/** Returns what the command printed, and the seconds that it took. Throws if a check of the run fails. */
export const execute = (checkout: string, command: string): { readonly printed: string; readonly seconds: number } => {
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  const args = [join(checkout, "bin/run.js"), ...command.split(" "), "--json", "--out", "result"];
  const began = performance.now();
  try {
    const printed = execFileSync(process.execPath, args, { cwd: scratch, encoding: "utf8", stdio: "pipe" });
    return { printed, seconds: (performance.now() - began) / 1000 };
  } finally {
    rmSync(scratch, { recursive: true });
  }
};

export const runOverTcp = (checkout: string, flags: string): RunResult =>
  (JSON.parse(execute(checkout, `run --transport tcp ${flags}`).printed) as ResultFile).runs[0]!;
