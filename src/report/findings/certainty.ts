/** The note below a section's title that explains which statistics its findings use, and what counts as a tie. */
import { betweenRegions, hadSlowCores, notable, shownByOne, slowCoreError } from "../../bench/analysis/lead.ts";
import { negligible } from "../../bench/result/metric.ts";
import type { PairedRun } from "../../bench/analysis/paired-ratio.ts";
import { percent } from "../../bench/result/percent.ts";
import { sitesDiffer, throughputMeasure } from "../series/measures.ts";
import { averaged, haveShares } from "../series/names.ts";
import type { Setting } from "../series/setting.ts";
import { spreadName } from "../series/spread.ts";
import { pointsOf } from "./points.ts";
import { type Contender, contenders } from "./rank.ts";
import { phrase, range } from "./words.ts";

export function certainty(setting: Setting, key: string | null): string {
  const all = pointsOf(setting, key).flatMap(({ entries }) => contenders(throughputMeasure, entries));
  const counts = all.map(({ runs }) => runs.length);
  if (counts.length === 0) return "Every run was disturbed, so nothing is ranked.";
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  return phrase(
    most === 1
      ? `One run each, so there are no intervals; ${singleRule(setting, all)}.`
      : `Medians of ${range(counts)} runs [${spreadName(least)}]; ${repeatedRule(setting)}.`,
    setting.runs.some(hadSlowCores) ? `With slowed replicas a lead needs ${percent(slowCoreError)}.` : "",
    least === 1 && setting.runs.some(({ sampling, pairing }) => sampling && !pairing)
      ? "A difference within the sampling error of the requests is not decided, and may need a longer --duration."
      : "",
    setting.runs.some(sitesDiffer)
      ? `A latency that is ${averaged(setting.runs)} ${haveShares(setting.runs) ? "weights each of them by its shares of the load" : "gives each of them the same weight"}. A pooled latency is over all requests, so it favours the clients that send the most, as the total throughput does.`
      : "Latency percentiles are over all requests.",
  );
}

function singleRule({ runs }: Setting, all: readonly Contender[]): string {
  if (all.some(({ isNoisy }) => isNoisy)) return "single live runs are ranked only where distances decide the result";
  if (runs.every(({ simulated }) => simulated))
    return `a difference below ${percent(notable)} of the larger value is a tie`;
  const { margin, latencyMs } = betweenRegions;
  return `a lead must be ${percent(margin)} of the larger value, or ${percent(shownByOne)} where latency is below ${latencyMs} ms`;
}

function repeatedRule({ runs }: Setting): string {
  const unpaired = `a lead must exceed ${percent(notable)} of the larger value, and what chance explains`;
  // Ratios exist only between the protocols at one point.
  if (runs.every(({ pairing }) => !pairing) || runs.every(({ protocol }) => protocol === runs[0]!.protocol))
    return unpaired;
  const paired = `ranks and margins come from the ratios of paired repeats, and two protocols tie if the 95 % interval of their ratio contains 1 or lies within ${percent(negligible)} of it`;
  const isWhole =
    runs.every(({ pairing }) => pairing?.ratios) && new Set(runs.map(({ folder }: PairedRun) => folder)).size === 1;
  return isWhole ? paired : `${paired}. Without such a ratio, ${unpaired}`;
}
