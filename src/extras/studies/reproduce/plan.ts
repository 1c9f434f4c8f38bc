/** Plans the runs that reproduce the points of published figures. */
import { millisecond } from "../../../sdk/core/ids.ts";
import { type Protocol } from "../../../sdk/core/protocol.ts";
import { createRandom } from "../../../sdk/core/random.ts";
import type { Job } from "../../../bench/run/job.ts";
import { planOf } from "../../../bench/plan/plan.ts";
import { runsOf, type Plan } from "../../../bench/plan/planned.ts";
import type { RunFlags } from "../../../bench/plan/state/flags.ts";
import { runDefaults } from "../../../bench/plan/state/flags.ts";
import { loadProtocol } from "../../../hosts/plugins/modules.ts";
import type { ElectionTask } from "./election-task.ts";
import type { GivenFlags, Measure, Published, PublishedPoint, PublishedSeries } from "./published.ts";

/** An ordinary run. */
export interface RunWork {
  readonly kind: "run";
  readonly job: Job;
  /** True if the time until clients are served again after the scenario's faults is measured too. */
  readonly service: boolean;
}

/** A series of elections, of which only the durations are kept. */
export interface ElectionWork {
  readonly kind: "election";
  readonly task: ElectionTask;
}

export type Work = RunWork | ElectionWork;

export interface PlannedPoint {
  readonly series: PublishedSeries;
  readonly point: PublishedPoint;
  readonly protocol: Protocol;
  /** A point has several if it needs repeats, or runs for both ends of a range. */
  readonly works: readonly Work[];
}

export interface PlannedFigure {
  readonly published: Published;
  readonly points: readonly PlannedPoint[];
}

export interface PlannedReproduction {
  readonly figures: readonly PlannedFigure[];
  /** All distinct work. Points may share it. */
  readonly works: readonly Work[];
}

/** May throw a `UsageError`. */
export const planReproduction = async (
  figures: readonly Published[],
  seed: number,
  cwd: string,
): Promise<PlannedReproduction> => {
  const works = new Map<string, Work>();
  const once = (key: unknown, make: () => Work): Work => works.getOrInsertComputed(JSON.stringify(key), make);
  const runWork = (plan: Plan, service: boolean): Work =>
    once(plan.typed, () => ({ kind: "run", job: { index: works.size, plan, run: runsOf(plan)[0]! }, service }));
  const electionWork = (plan: Plan, rttMs: number, trials: number, limitMs: number): Work =>
    once([plan.typed, rttMs, trials, limitMs], () => {
      const seeds = Array.from({ length: trials }, (_, index) => seed + index);
      return { kind: "election", task: { plan, run: runsOf(plan)[0]!, rttMs, limitMs, seeds } };
    });
  /** `flags` does not yet include those of the measure's inputs. */
  const worksOf = async (measure: Measure, flags: readonly GivenFlags[]): Promise<Work[]> => {
    if (measure.kind === "change" || (measure.kind === "latency" && measure.inputs !== undefined)) {
      const plans = measure.inputs!.map(({ run }) => planOf(flagsOf(seed, ...flags, run), cwd));
      return (await Promise.all(plans)).map((plan) => runWork(plan, false));
    }
    const plan = await planOf(flagsOf(seed, ...flags), cwd);
    switch (measure.kind) {
      case "latency":
      case "throughput":
      case "fastPath":
      case "outage":
        return [runWork(plan, false)];
      case "service":
        return Array.from({ length: measure.seeds }, (_, repeat) =>
          runWork(inAnyPhase(plan, seed + repeat, measure.timeoutMs), true),
        );
      case "election":
        return measure.rttMs.map((rttMs) => electionWork(plan, rttMs, measure.trials, measure.limitMs));
    }
  };
  const planned: PlannedFigure[] = [];
  for (const published of figures) {
    const points: PlannedPoint[] = [];
    for (const series of published.series) {
      for (const point of series.points) {
        const all = await worksOf(series.measure, [published.run, series.run, point.run]);
        const first = all[0]!;
        const { run } = first.kind === "run" ? first.job : first.task;
        points.push({ series, point, protocol: await loadProtocol(run.protocol.url), works: all });
      }
    }
    planned.push({ published, points });
  }
  return { figures: planned, works: [...works.values()] };
};

/** Later flags override earlier ones, and `--set` options accumulate. */
const flagsOf = (seed: number, ...given: readonly GivenFlags[]): RunFlags => {
  const present = given.map((flags) =>
    Object.fromEntries(Object.entries(flags).filter(([, value]) => value !== undefined)),
  );
  const set = given.flatMap((flags) => flags.set ?? []);
  const flags = {
    ...runDefaults,
    protocol: [],
    transport: "sim",
    // A paper's leader is where its authors put it, so a figure that names none has it at the first site.
    leader: "0",
    ...Object.assign({}, ...present),
    seed: String(seed),
    set,
  };
  // Sort the keys, so that equal flags serialize equally.
  return Object.fromEntries(Object.entries(flags).sort(([a], [b]) => (a < b ? -1 : 1))) as unknown as RunFlags;
};

/** Lengthens the warm-up by a random amount, so that faults hit the protocol's timers in any phase. */
const inAnyPhase = (plan: Plan, seed: number, timeoutMs: number): Plan => {
  const warmup = 2 * timeoutMs + createRandom(seed, "phase").below(timeoutMs);
  return {
    ...plan,
    typed: { ...plan.typed, seed: String(seed), warmup: `${warmup}ms` },
    seed,
    warmup: warmup * millisecond,
  };
};
