/** Says that the harness has split the batches of live runs, because smaller commands cost throughput. */
import type { NamedRuns, Said } from "../../bench/analysis/caveats.ts";
import { usedSlowPath } from "../../bench/analysis/fast-path.ts";
import { median } from "../../bench/result/interval.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { plural } from "../../sdk/core/lists.ts";
import { list, phrase } from "../findings/words.ts";
import { without } from "./families.ts";
import { settingsNamed } from "./spoken.ts";

/** Splitting costs CPU time as soon as some requests conflict. Only some workloads measure how many do. */
const lacksCpuForSplits = ({ limit, conflictRate }: RunResult): boolean =>
  conflictRate?.measured !== 0 && (limit?.by === "replica" || limit?.by === "generator" || limit?.by === "unknown");

/** Returns one note if split batches met the slow path, or if they cost CPU time that a comparison was short of. */
export function splitNote(series: readonly NamedRuns[], isCompared: boolean): Said[] {
  const isShaped = (run: RunResult): boolean =>
    !run.simulated && run.splitsBatches === true && (usedSlowPath(run) || (isCompared && lacksCpuForSplits(run)));
  const shaped = series.filter(({ runs }) => runs.some(isShaped));
  if (shaped.length === 0) return [];
  const sizes = shaped.flatMap(({ name, runs }) => sizesIn(runs, isShaped).map((size) => ({ name, ...size })));
  const [least] = sizes.filter((size) => size.isShaped).sort((a, b) => a.requests - b.requests);
  const [most] = sizes.filter(({ name }) => name === least?.name).sort((a, b) => b.requests - a.requests);
  const others = least && most!.requests > least.requests ? `, and ${phrase(`${most!.requests}`, most!.place)}` : "";
  const slow = shaped.some(({ runs }) => runs.some(usedSlowPath)) ? ", and some take the slow path" : "";
  const whose = shaped.length > 1 ? ` of ${least?.name}` : "";
  const size = least
    ? `. The median command${whose} had ${phrase(plural(least.requests, "request"), least.place)}`
    : "";
  return [
    {
      text: `in ${list(shaped.map(({ name }) => name))}, hot keys are batched apart, so commands are smaller${slow}${size}${others}`,
      remedy: "--set run.split=never keeps batches whole, but one slow replica then holds up all keys",
    },
  ];
}

/** Returns the median number of requests in a command at each point. */
const sizesIn = (runs: readonly RunResult[], isShaped: (run: RunResult) => boolean) =>
  [...Map.groupBy(runs, ({ varied = {} }) => settingsNamed(without(varied, ["seed"]), runs))].flatMap(
    ([point, own]) => {
      const known = own.flatMap(({ paths }) => paths?.requestsP50 ?? []);
      const place = point && `with ${point}`;
      return known.length === 0 ? [] : { place, requests: median(known), isShaped: own.some(isShaped) };
    },
  );
