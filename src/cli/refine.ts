/** `sweep --refine`: the report says where crossings are uncertain, and the sweep adds points there. */
import { UsageError } from "../sdk/core/errors.ts";
import { isGeneratorLimited } from "../bench/analysis/caveats.ts";
import type { ResultFile } from "../bench/result/result.ts";
import type { SweepFolder } from "../bench/sweep/folder.ts";
import { sweepOf, type SweepPlan } from "../bench/sweep/plan.ts";
import { planPoints, whatChanged } from "../bench/sweep/refine.ts";
import { excessOf, plannedBytes } from "../bench/sweep/size.ts";
import { crossingSentences, nextPoints } from "../report/findings/refinement.ts";
import { refinedAxis } from "../report/series/sweep.ts";
import { prose } from "../report/terminal/terminal.ts";
import type { Command } from "./command.ts";

/** Throws a `UsageError` if the sweep cannot have a crossing. */
export const refuseUnrefinable = (sweep: SweepPlan): void => {
  const reason = reasonOf(sweep);
  if (reason !== null) throw new UsageError(`--refine: ${reason}`);
};

const reasonOf = (sweep: SweepPlan): string | null => {
  const { axes, points, shard } = sweep;
  if (shard !== undefined)
    return "a shard has only some of the runs; allowed after merging them, as sweep --resume MERGED --refine";
  if (refinedAxis({ sweep: sweepOf(sweep) }) === undefined)
    return "this sweep is not drawn as lines; allowed with a --vary of numbers or times, such as conflict=0,0.5,1";
  if (points[0]!.plan.protocols.length < 2) return "one protocol has no crossings; allowed with two or more";
  const isSingle = points.every(({ plan }) => plan.topology === null && plan.cluster === null && plan.repeats === 1);
  return isSingle && !axes.some(({ key }) => key === "seed")
    ? "single live runs are too noisy to show a crossing; allowed with --paired, --repeat or --transport sim"
    : null;
};

/** Stores the request in the folder, so that `--resume` continues it. May throw a `UsageError`. */
export const startRefining = async (folder: SweepFolder): Promise<void> => {
  refuseUnrefinable(folder.plan);
  const repeated = new Set(folder.waiting.map(({ index }) => index));
  const staying = [...folder.kept].flatMap(([index, { result }]) => (repeated.has(index) ? [] : result));
  const changed = await whatChanged(folder.plan, staying, process.cwd());
  if (changed !== null) throw new UsageError(`--refine: ${changed}; allowed in a new sweep`);
  folder.refine([]);
};

/** Adds the next points to a sweep whose runs have all finished. Returns false if there are none. */
export const addPoints = async (command: Command, folder: SweepFolder): Promise<boolean> => {
  const { result } = folder.results;
  const wanted = nextPoints(result);
  if (wanted.length === 0) return false;
  const stop = (reason: string): false => {
    command.logToStderr(`paxbench: warning: crossings are not refined further: ${reason}`);
    return false;
  };
  const changed = await whatChanged(folder.plan, result.runs, process.cwd());
  if (changed !== null) return stop(changed);
  const points = await planPoints(folder.plan, refinedAxis(result)!.key, wanted, process.cwd());
  if (excessOf({ ...folder.plan, rounds: [...folder.plan.rounds!, points] }, plannedBytes) !== null)
    return stop("further runs would be too many for one result");
  folder.refine(points);
  return points.length > 0;
};

export const crossingSummary = (result: ResultFile): string =>
  crossingSentences(result)
    .map((sentence) => prose(sentence))
    .join("\n") ||
  prose(
    `These runs show no crossing at which the best protocol changes. Only points that the answer below ranks can show one.${result.runs.some(isGeneratorLimited) ? " Points that the load generator limited do not count." : ""}`,
  );
