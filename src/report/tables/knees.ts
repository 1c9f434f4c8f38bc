/** The small table that opens the report of a ramp: the highest rate that each protocol sustained. */
import { accidentsText } from "../../bench/analysis/accidents.ts";
import { unmeasurable } from "../../bench/analysis/lead.ts";
import { metricNamed } from "../../bench/result/metric.ts";
import type { ResultFile } from "../../bench/result/result.ts";
import { sparedKinds } from "../../bench/analysis/spared.ts";
import { clientLimitOf } from "../../bench/saturation/rule.ts";
import { doubtFor, doubtText } from "../findings/reasons.ts";
import { list } from "../findings/words.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { namer } from "../series/setting.ts";
import { allRuns, type Source, sourceName } from "../series/source.ts";
import { duration, measured } from "../text.ts";
import { checksThat, isBaseline } from "../verdict.ts";
import type { AnswerTable } from "./answer.ts";

/** Lists the knees from the highest, with baselines, failed checks and accidents last. Returns null if no result is a ramp. */
export function kneeAnswer(sources: readonly Source[]): AnswerTable | null {
  const ramps = sources.filter(({ result }) => result.knees?.length);
  if (ramps.length === 0) return null;
  const all = allRuns(ramps);
  const nameOf = namer(all);
  const rows = ramps.flatMap((source) =>
    source.result.knees!.map(({ protocol, rateOpsPerSec: rate, responseP99Ms: p99, brokeAtOpsPerSec, broke }) => {
      const runs = source.result.runs.filter((run) => run.protocol === protocol);
      const broken = runs.filter((run) => run.openLoop?.rateOpsPerSec === brokeAtOpsPerSec);
      const clientLimit = broken.map((run) => clientLimitOf(run)).at(-1);
      const baseline = runs.some(isBaseline);
      const failed = checksThat("failed", runs).length > 0;
      const accident = accidentsText(runs.slice(-1));
      const spared = sparedKinds(
        runs,
        all.filter((run) => !runs.includes(run)),
      );
      const remarks = [
        ...(accident ? ["not ranked"] : []),
        ...spared.map((kind) => `not ranked: spared ${kind}`),
        ...(baseline ? ["baseline"] : []),
        ...(failed ? ["✗ failed a check"] : []),
        ...(ramps.length > 1 ? [sourceName(source)] : []),
        ...(runs.some(({ simulated }) => simulated) && all.some(({ simulated }) => !simulated) ? ["simulated"] : []),
      ];
      const next =
        brokeAtOpsPerSec === null
          ? "no higher rate was tried"
          : `at ${measured(brokeAtOpsPerSec)} ops/s ${broke ?? "the rule was broken"}${clientLimit ? `; ${clientLimit}` : ""}`;
      const cells = [
        `${runs[0] === undefined ? protocol : nameOf(runs[0])}${remarks.length > 0 ? ` (${remarks.join(", ")})` : ""}`,
        rate === null
          ? "none"
          : `${accident || clientLimit || brokeAtOpsPerSec === null ? "at least " : ""}${measured(rate)} ops/s`,
        p99 === null ? "–" : duration(p99),
        accident || next,
      ];
      return { cells, rank: baseline || accident || failed || spared.length > 0 ? -1 : (rate ?? 0) };
    }),
  );
  const isNoisy = rows.length > 1 && all.some(({ simulated }) => !simulated);
  const notes = [
    ...distinct(ramps.flatMap(({ result }) => result.knees!.map(({ rule }) => `A rate is sustained if ${rule}.`))),
    ...doubtsAboutKnees(ramps.map(({ result }) => result)),
    ...(isNoisy
      ? ["Each protocol was measured once, so their order may be chance. To compare them, use paxbench run."]
      : []),
  ];
  const headings = ["protocol", "highest sustained rate", "p99 there (pooled)", "next step"];
  const sorted = rows.toSorted((a, b) => b.rank - a.rank).map(({ cells }) => cells);
  return { title: "Highest sustained rates", cells: [headings, ...sorted], notes, words: true };
}

/** Names the protocols whose knees cannot be ranked against the highest. The steps on both sides of a knee show what has set it. */
export function doubtsAboutKnees(results: readonly Pick<ResultFile, "runs" | "knees">[]): string[] {
  const all = results.flatMap(({ runs, knees = [] }) =>
    knees.flatMap(({ protocol, rateOpsPerSec: rate, brokeAtOpsPerSec: next }) => {
      const own = runs.filter(
        (run) => run.protocol === protocol && [rate, next].some((one) => one === run.openLoop?.rateOpsPerSec),
      );
      return rate === null || own.length === 0 || own.some(isBaseline) ? [] : { protocol, rate, own };
    }),
  );
  const [best, ...others] = all.toSorted((a, b) => b.rate - a.rate);
  const byReason = Map.groupBy(others, ({ rate, own }) =>
    unmeasurable(metricNamed("throughput"), [...best!.own, ...own], rate / best!.rate),
  );
  return [...byReason].flatMap(([reason, some]) => {
    if (reason === null) return [];
    const doubt = doubtFor(
      reason,
      [best!, ...some].flatMap(({ own }) => own),
    );
    return `Between ${best!.protocol} and ${list(
      some.map(({ protocol }) => protocol),
      "or",
    )} there is no winner: ${doubtText(doubt)}.`;
  });
}
