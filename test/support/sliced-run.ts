/** Runs a job in the turns of a paired benchmark, beside programs that are no part of paxbench. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { environmentNow } from "../../src/bench/result/environment.ts";
import type { RunResult } from "../../src/bench/result/result.ts";
import { hostOf } from "../../src/bench/run/host.ts";
import { runOn, type Job } from "../../src/bench/run/job.ts";
import { resultOf } from "../../src/bench/run/result-of.ts";
import type { Slices } from "../../src/hosts/runtime/coordinator/time-slices.ts";

export const runInSlices = async (job: Job, slices: Slices): Promise<RunResult> => {
  const { plan, run } = job;
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  try {
    const context = { scratch, slices, signal: new AbortController().signal, progress() {} };
    const result = resultOf(plan, run, await runOn(await hostOf(plan, run), job, context), environmentNow("none"));
    if (result.violations.length > 0) throw new Error(`${result.protocol}: ${result.violations[0]!.detail}`);
    return result;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
};
