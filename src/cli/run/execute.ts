/** The third step of `paxbench run`: executes the plan's runs, and keeps their results in a folder. */
import { join } from "node:path";
import type { Plan } from "../../bench/plan/planned.ts";
import { environmentNow } from "../../bench/result/environment.ts";
import { jobsOf, runExperiment } from "../../bench/run/experiment.ts";
import type { ExperimentHooks } from "../../bench/run/job.ts";
import { ResultFolder, writableFolder } from "../../bench/run/result-folder.ts";
import type { WatchedRuns } from "../../extras/serve/watch.ts";
import type { Command } from "../command.ts";
import { isLongWait, lengthText } from "../estimate.ts";
import { onInterrupt } from "../interrupt.ts";
import { intoFolder } from "../into-folder.ts";
import { bar, ProgressLine } from "../progress.ts";
import { type OutputFlags, prepareToShow } from "../show-results.ts";
import { unrankedNotice } from "../unranked.ts";
import { type DashboardFlags, dashboardFor } from "./dashboard.ts";

type Output = OutputFlags & { readonly out: string | undefined };

export async function executeRun(
  command: Command,
  plan: Plan,
  output: Output,
  flags: DashboardFlags,
): Promise<ResultFolder> {
  const dashboard = await dashboardFor(plan, flags);
  try {
    if (dashboard !== null) command.logToStderr(`open ${await dashboard.listen()}`);
    return await execute(command, plan, output, dashboard);
  } finally {
    await dashboard?.close();
  }
}

async function execute(
  command: Command,
  plan: Plan,
  { out, noReport, quiet }: Output,
  dashboard: WatchedRuns | null,
): Promise<ResultFolder> {
  if (plan.profiles !== null) writableFolder("--cpu-prof", plan.profiles);
  const signal = onInterrupt();
  const folder = folderFor(plan, out, command.argv);
  const line = new ProgressLine({ quiet });
  const jobs = jobsOf(plan);
  if (!quiet && isLongWait(jobs)) command.logToStderr(`paxbench: ${lengthText(jobs)}`);
  const unranked = quiet ? null : unrankedNotice(jobs);
  if (unranked !== null) command.logToStderr(unranked);
  const predictions = await predictionsFor(plan, folder);
  const hooks: ExperimentHooks = {
    progress: (doing, done) => {
      line.show(`${bar(done)}${line.left(done)}  ${doing}`);
      if (dashboard !== null) dashboard.doing = doing;
      if (plan.transport === "sim" && !noReport) prepareToShow(); // it would disturb a live run
    },
    ...(dashboard !== null && { watch: ({ run }, quorums) => dashboard.begin(run, quorums) }),
    finished: ({ index }, result, outcome) => {
      folder.keep(index, result, outcome);
      predictions?.finished(index, result, outcome);
      folder.writeResults();
    },
  };
  await intoFolder(command, folder, line, async () => {
    const isComplete = await runExperiment(jobs, join(folder.path, "cluster"), hooks, signal);
    await predictions?.add(line, signal);
    return isComplete;
  });
  return folder;
}

function folderFor(plan: Plan, out: string | undefined, argv: readonly string[]): ResultFolder {
  const startedAt = new Date();
  const folder = ResultFolder.create(out, plan.protocols.map(({ name }) => name).join("+"), startedAt, process.cwd());
  folder.writeManifest({
    schema: "paxbench.manifest/1",
    startedAt: startedAt.toISOString(),
    command: ["run", ...argv],
    plan,
    environment: environmentNow(plan.durability),
  });
  return folder;
}

/** The run of a `--cluster` is also simulated, for comparison. */
const predictionsFor = async (plan: Plan, folder: ResultFolder) =>
  plan.cluster && new (await import("../predictions.ts")).Predictions(plan, folder);
