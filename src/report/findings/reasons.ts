/** Says in words why a comparison is undecided, and what to do about it. */
import { errorOfCosts, type Reason, slowCoreError } from "../../bench/result/lead.ts";
import { percent } from "../../bench/result/percent.ts";
import { canTakeTurns, unpairedRepeats } from "../../bench/run/ranking.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { tooClose } from "../series/names.ts";

export interface Doubt {
  readonly reason: Reason | "missing" | "fewRequests" | "moment";
  readonly verdict: string;
  readonly remedy: string;
}

const repeatFlag = `--repeat ${unpairedRepeats}`;

export function doubtFor(reason: Doubt["reason"], runs: readonly RunResult[]): Doubt {
  const texts: Record<Doubt["reason"], [string, string]> = {
    accident: ["not ranked, as every run of one side had an accident", "remove its cause and run again"],
    costs: [
      `the difference is within the ${percent(errorOfCosts(runs))} error of the CPU cost model`,
      "run with --replica-cpu auto",
    ],
    failedCheck: ["not ranked, as a check failed", "an incorrect protocol may well be faster"],
    fewRequests: ["not ranked, as there are too few requests for this percentile", "run with a longer --duration"],
    outage: [
      "not ranked, as a mean that includes an election depends on the length of the run",
      "compare the longest waits",
    ],
    lockstep: [
      "simulated clients without pauses send in waves, which can cause a difference of this size",
      "to avoid that, run with --set think=1ms or --rate",
    ],
    missing: ["not ranked, as runs are missing", "run all protocols at this point"],
    moment: [tooClose, "the moment of the fault may explain the difference"],
    noise: [tooClose, "a higher --repeat or a longer --duration may decide it"],
    offered: ["the offered rate", "saturate finds the highest throughput"],
    sameMoment: [
      "not ranked, as the fault came at the same moment in every run",
      `run with ${repeatFlag} and a warm-up`,
    ],
    sameWinner: [
      "not ranked, as one site won all of a protocol's elections",
      "another order of the sites may change that leader, so compare the waits",
    ],
    shedLoad: [
      "undecided, as requests were dropped or not answered in time",
      "compare at a load that all protocols serve",
    ],
    singleRun: ["too noisy to rank from single runs", `run with ${remedy(runs)}`],
    slowCores: [
      `their order is within the ${percent(slowCoreError)} error of --replica-cpu`,
      "only a real core for each replica can decide",
    ],
    spared: ["not ranked, as a fault spared some runs", "compare under faults that hit all protocols"],
    tooFew: ["too few runs to rank after a fault", `run with ${repeatFlag}`],
  };
  return { reason, verdict: texts[reason][0], remedy: texts[reason][1] };
}

export const doubtText = (doubt: Doubt): string => `${doubt.verdict}; ${doubt.remedy}`;

/** Returns the flag that makes these runs comparable. */
export const remedy = (runs: readonly RunResult[]): string => (canTakeTurns(runs) ? "--paired" : repeatFlag);
