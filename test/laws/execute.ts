/** Parses and plans a command as the command line does, and simulates its runs in this thread, without any files. */
import { parse } from "@oclif/core/parser";
import { UsageError } from "paxbench";
import type { RunResult } from "../../src/bench/result/result.ts";
import { jobsOf } from "../../src/bench/run/experiment.ts";
import type { Job } from "../../src/bench/run/job.ts";
import { planSweep, sweepJobs } from "../../src/bench/sweep/plan.ts";
import Run from "../../src/cli/commands/run.ts";
import Sweep from "../../src/cli/commands/sweep.ts";
import { typedIn } from "../../src/cli/run-flags.ts";
import { planRun } from "../../src/cli/run/plan.ts";
import { simulatedResult } from "../support/simulated-result.ts";
import { type Command, textOf } from "./command.ts";

/** Returns the runs of a command. Only those that `wanted` accepts are simulated. Throws a `Refused` for exit code 2. */
export type Execute = (command: Command, wanted?: (job: PlannedJob) => boolean) => Promise<RunResult[]>;

type PlannedJob = Job & Pick<RunResult, "varied">;

export class Refused extends Error {}

export async function jobsOfCommand([name, ...words]: Command): Promise<PlannedJob[]> {
  if (name === "run") {
    const { flags, metadata } = await parse(words, { flags: Run.flags });
    return jobsOf(await planRun(flags, typedIn(flags, metadata)));
  }
  const { flags, metadata } = await parse(words, { flags: Sweep.flags });
  const { vary, plan: file, ...run } = flags;
  return sweepJobs(await planSweep({ flags: run, typed: typedIn(flags, metadata), vary, plan: file }, process.cwd()));
}

/** Returns an `Execute` that simulates no run of a command twice, because several laws begin with the same command. */
export function executor(): Execute {
  const known = new Map<string, { jobs: PlannedJob[]; runs: RunResult[] }>();
  return async (command, wanted = () => true) => {
    const text = textOf(command);
    try {
      if (!known.has(text)) known.set(text, { jobs: await jobsOfCommand(command), runs: [] });
      const { jobs, runs } = known.get(text)!;
      const chosen = jobs.filter(wanted);
      for (const job of chosen) runs[job.index] ??= await simulatedResult(job.plan, undefined, job.run);
      return chosen.map(({ index }) => runs[index]!);
    } catch (error) {
      if (error instanceof UsageError) throw new Refused(error.message);
      throw new Error(`${text}: ${String(error)}`, { cause: error });
    }
  };
}
