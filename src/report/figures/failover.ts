/** Chooses the point of a sweep whose throughput over time illustrates the answer. */
import { isDeepStrictEqual } from "node:util";
import type { RunResult } from "../../bench/result/result.ts";
import { hadFailure } from "../findings/metrics.ts";
import { at, type Point, pointsOf } from "../findings/points.ts";
import { median } from "../../bench/result/interval.ts";
import { without } from "../series/families.ts";
import { withoutRefined } from "../series/plotted.ts";
import { type Setting, suffix } from "../series/setting.ts";

export interface Failover {
  readonly includes: (run: RunResult) => boolean;
  /** The point in words. */
  readonly excerpt: string;
  /** The end of the figure's name, which tells the point. */
  readonly ending: string;
  /** The case that has the same runs, and so needs no such figure of its own. */
  readonly same: Setting | undefined;
}

const stallIn = (runs: readonly RunResult[]): number => median(runs.map(({ longestStallMs }) => longestStallMs));

const spanAt = ({ entries }: Point): number => {
  const stalls = entries.map(({ runs }) => stallIn(runs));
  return Math.max(...stalls) - (stalls.length > 1 ? Math.min(...stalls) : 0);
};

const valuesOf = ({ varied }: RunResult) => without(varied!, ["seed"]);

/** Takes the point at which the series' stalls differ most. `cases` are the report's runs under the same conditions. */
export function failoverIn(setting: Setting, key: string, cases: readonly Setting[]): Failover | null {
  const [point] = pointsOf(withoutRefined(setting), key)
    .filter(({ entries }) => entries.some(({ runs }) => runs.some(hadFailure)))
    .toSorted((a, b) => spanAt(b) - spanAt(a));
  if (point === undefined) return null;
  const values = valuesOf(point.entries[0]!.runs[0]!);
  // Each setting has copies of the runs, which share their measurements.
  const own = new Set(setting.runs.filter((run) => isDeepStrictEqual(valuesOf(run), values)).map(({ sites }) => sites));
  const includes = ({ sites }: RunResult): boolean => own.has(sites);
  const same = cases.find(({ runs }) => runs.length === own.size && runs.every(includes));
  const ending = suffix(same ?? { ...setting, apart: { ...setting.apart, ...values } });
  // A case that also has the runs of another result keeps the figure of that name.
  if (cases.some((one) => one !== same && suffix(one) === ending)) return null;
  return { includes, excerpt: at(point), ending, same };
}
