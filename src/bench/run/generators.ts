/** Chooses one number of load generators for all runs of a command, from short pilot runs with a single generator. */
import { second } from "../../sdk/core/ids.ts";
import { generatorCounts, obstacleOf } from "../plan/generators.ts";
import { layoutOf, type Plan } from "../plan/planned.ts";
import type { RunResult } from "../result/result.ts";
import type { Job } from "./job.ts";

/** Returns the results of the pilot runs, or null if one has failed or was interrupted. */
export type PilotRunner = (jobs: readonly Job[]) => Promise<readonly RunResult[] | null>;

/** If the `cores` leave no room for a second generator, this runs nothing. */
export const chooseGenerators = async (
  jobs: readonly Job[],
  cores: number,
  runPilots: PilotRunner,
): Promise<number> => {
  const live = jobs.filter(({ plan }) => plan.transport !== "sim");
  const plans = [...new Set(live.map(({ plan }) => plan))];
  if (plans.some((plan) => plan.harness.generators > 0 || obstacleOf(plan) !== null)) return 1;
  // Each node keeps a core of its own, and so does the checker.
  const room = cores - Math.max(...plans.map((plan) => layoutOf(plan).nodes)) - 1;
  const candidates = live.filter(({ plan }) => countWithin(plan, room) > 1);
  if (candidates.length === 0) return 1;

  const pilots = pilotsOf(candidates);
  const results = (await runPilots(pilots)) ?? [];
  const free = room - Math.round(Math.max(0, ...results.map(usedByOthers)));
  const counts = results.map((result, index) => {
    const { plan } = pilots[index]!;
    const enough = generatorCounts(plan).find((count) => count >= neededBy(result)) ?? Infinity;
    return countWithin(plan, Math.min(enough, free));
  });
  return Math.max(1, ...counts);
};

/** Gives each live job that many generators, or as many as its clients allow. */
export const withGenerators = <J extends Job>(jobs: readonly J[], chosen: number): J[] =>
  jobs.map((job) => {
    const generators = obstacleOf(job.plan) === null ? countWithin(job.plan, chosen) : 1;
    return generators === 1 ? job : { ...job, run: { ...job.run, generators } };
  });

const countWithin = (plan: Plan, limit: number): number =>
  generatorCounts(plan).findLast((count) => count <= limit) ?? 1;

const loadOf = ({ plan }: Job): number => plan.openLoop?.rate ?? plan.clientsPerSite;

/** Each protocol runs under its highest load. If other settings vary, it runs at both ends of them. */
const pilotsOf = (jobs: readonly Job[]): Job[] =>
  [...Map.groupBy(jobs, ({ run }) => run.protocol.name).values()]
    .flatMap((own) => {
      const highest = own.reduce((most, job) => Math.max(most, loadOf(job)), 0);
      const points = own.filter((job) => job.run.repeat === 0 && loadOf(job) === highest);
      return points.filter((_, index) => index === 0 || index === points.length - 1);
    })
    .map(({ plan, run }, index) => {
      const brief = { warmup: Math.min(plan.warmup, second), duration: Math.min(plan.duration, second) };
      const typed = { ...plan.typed, paired: false };
      return { index, run, plan: { ...plan, ...brief, typed, untilSteady: false, profiles: null } };
    });

/** Returns the number of generators at which each has no more work than the busiest replica. */
const neededBy = ({ limit, work }: RunResult): number =>
  limit?.by === "generator" ? Math.max(2, work!.loads[0]!.cpu / Math.max(...work!.replicas.map(({ cpu }) => cpu))) : 1;

const usedByOthers = ({ machine }: RunResult): number =>
  machine === null ? 0 : (machine.usedCores ?? 0) - machine.ownCores;
