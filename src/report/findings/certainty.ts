/** The note below a section's title that explains which statistics its findings use, and what counts as a tie. */
import { percent } from "../../bench/result/percent.ts";
import { sitesDiffer } from "../series/measures.ts";
import type { Setting } from "../series/setting.ts";
import { spreadName } from "../series/spread.ts";
import { pointsOf, withoutAccidents } from "./points.ts";
import { notable, shownByOne } from "./rank.ts";
import { phrase } from "./words.ts";

export function certainty(setting: Setting, key: string | null): string {
  const counts = pointsOf(setting, key).flatMap(({ entries }) =>
    withoutAccidents(entries).map(({ runs }) => runs.length),
  );
  if (counts.length === 0) return "Every run had an accident, so nothing is ranked.";
  const [least, most] = [Math.min(...counts), Math.max(...counts)];
  const single = percent(setting.runs.every(({ simulated }) => simulated) ? notable : shownByOne);
  return phrase(
    most === 1
      ? `One run each, so there are no intervals; a difference below ${single} of the larger value is a tie.`
      : `Medians of ${least === most ? most : `${least} to ${most}`} runs [${spreadName(least)}]; overlapping intervals, or a difference below ${percent(notable)} of the larger value, are a tie.`,
    setting.runs.some(sitesDiffer)
      ? "The mean of sites averages each site's own percentile, so every site has the same weight. Pooled latency and total throughput favour the sites that send the most requests."
      : "Latency percentiles are over all requests.",
  );
}
