/** Stores the round trips that `run --cluster` has measured, and adds the simulation on them to its results. */
import { join, relative } from "node:path";
import type { Plan } from "../bench/plan/planned.ts";
import type { RunResult } from "../bench/result/result.ts";
import type { Outcome } from "../bench/run/outcome.ts";
import { type MeasuredRun, predict } from "../bench/run/predict.ts";
import type { ResultFolder } from "../bench/run/result-folder.ts";
import { MeasuredSites, topologyFile } from "../bench/run/measured-sites.ts";
import { bar, type ProgressLine } from "./progress.ts";

/** A folder has one topology file, so the first run's round trips stand for its repeats. */
export class Predictions {
  readonly #plan: Plan;
  readonly #folder: ResultFolder;
  readonly #runs = new Map<number, MeasuredRun>();

  constructor(plan: Plan, folder: ResultFolder) {
    this.#plan = plan;
    this.#folder = folder;
  }

  finished(index: number, result: RunResult, { roundTrips, chosenOptions }: Outcome): void {
    const [plan, topology] = [this.#plan, relative(process.cwd(), join(this.#folder.path, topologyFile))];
    const measuredSites = new MeasuredSites(plan, roundTrips!);
    if (this.#runs.size === 0) this.#folder.write(topologyFile, measuredSites.file);
    const leader = result.leaders?.at(-1)?.site ?? result.leader;
    const chosen = chosenOptions?.[plan.sites.indexOf(leader)] ?? {};
    this.#runs.set(index, { plan, result, measuredSites, topology, leader, chosenOptions: chosen });
  }

  /** This comes after all runs, because a node may be on this machine, and the simulation would disturb it. */
  async add(line: ProgressLine, signal: AbortSignal): Promise<void> {
    const [first] = this.#runs.values();
    if (first === undefined) return;
    const predicted = await predict(first, (_, done) => line.show(`${bar(done)}  simulating the same run`), signal);
    for (const [index, run] of this.#runs)
      this.#folder.amend(index, placesIn(run) === placesIn(first) ? predicted : { noPrediction: moved });
  }
}

const moved = "its members, leader, quorum or clients were elsewhere than in the first run";

const placesIn = ({ measuredSites: { members, clients, isWide }, leader, chosenOptions }: MeasuredRun): string =>
  isWide ? JSON.stringify([members, clients, leader, chosenOptions]) : "";
