/** Answers a sweep over clients that has a bound on latency: it gives each capacity as a ratio to that of the best leader. */
import { boundFor, type Capacity, compareCapacities, hasLeader } from "../../bench/result/capacity.ts";
import { distinct } from "../list.ts";
import type { Setting } from "../series/setting.ts";
import { duration, number } from "../text.ts";
import { isBaseline } from "../verdict.ts";
import type { Answer } from "./answer.ts";
import { byPanel, pointsOf, seriesAt } from "./points.ts";
import { doubtFor } from "./reasons.ts";
import { atMost, capitalized, list, phrase } from "./words.ts";

export interface Capacities {
  /** For example, "a mean latency of 50 ms". */
  readonly bound: string;
  readonly panels: readonly { readonly settings: string; readonly all: readonly Capacity[] }[];
}

/** A wider interval that names no winner says too little to be given as a bound. */
const widestBound = 0.3;

const say = (settings: string, text: string) => `${capitalized(phrase(settings && `with ${settings},`, text))}.`;

export function capacityAnswer(setting: Setting, boundMs: number) {
  const bound = `a mean latency of ${distinct(setting.runs.map((run) => duration(boundFor(run, boundMs)))).join(" or ")}`;
  const panels = byPanel(pointsOf(setting, "clients")).map((points) => {
    const series = seriesAt(points).map(([name, own]) => ({ name, runs: own.flatMap(({ runs }) => runs) }));
    const all = compareCapacities(series, boundMs);
    const lacking = series.filter(({ name }) => !all.some((one) => one.name === name));
    return { settings: points[0]!.settings, all, lacking };
  });
  const doubts = panels.flatMap(({ settings, all, lacking }) => {
    const [short, without] = [namesOf(all.filter((one) => !one.reachedBound)), namesOf(lacking)];
    return [
      short && `${short} never reached ${bound}, and may serve more with more clients`,
      without && `${without} had no valid run within ${bound} in some start, and so no capacity`,
    ].flatMap((text) => (text ? { settings, text } : []));
  });
  const alerts = Array.from(
    Map.groupBy(doubts, ({ text }) => text),
    ([text, own]) => say(own.length < panels.length ? list(own.map(({ settings }) => settings)) : "", text),
  );
  const measured = panels.filter(({ all }) => all.length > 0);
  const rows = distinct(panels.flatMap(({ all }) => all.map(({ name }) => name))).map((name) => [
    name,
    ...panels.map(({ all }) => cellOf(name, all)),
  ]);
  const isLed = measured.every(({ all }) => all.some(({ runs }) => runs.some(hasLeader)));
  const hasIntervals = rows.flat().some((cell) => cell.endsWith("]"));
  const best = isLed ? "the best protocol with a leader" : "the best";
  const title = `Capacity: ops/s at ${bound}, interpolated between loads, and the ratio to ${best}${hasIntervals ? " [95 % interval]" : ""}`;
  return {
    alerts,
    sentences: measured.slice(0, 3).map(({ settings, all }) => ({ text: say(settings, compared(all)), exact: "" })),
    table: rows.length === 0 ? null : { title, cells: [["", ...panels.map(({ settings }) => settings)], ...rows] },
    capacities: { bound, panels: measured },
  } satisfies Partial<Answer>;
}

const namesOf = (all: readonly { readonly name: string }[]): string => list(all.map(({ name }) => name));

const rateOf = ({ opsPerSec, reachedBound }: Capacity): string =>
  (reachedBound ? "" : "≥ ") + number(Number(opsPerSec.toPrecision(3)));

export function estimateOf({ name, relativeTo, lead: { ratio, interval } }: Capacity): string {
  if (name === relativeTo) return "1 (the reference)";
  return interval
    ? `${interval.ratio.toFixed(2)} [${interval.low.toFixed(2)}, ${interval.high.toFixed(2)}]`
    : ratio.toFixed(2);
}

/** A lower bound on either side gives no ratio. */
function cellOf(name: string, all: readonly Capacity[]): string {
  const [one, reference] = [name, all[0]?.relativeTo].map((wanted) => all.find((each) => each.name === wanted));
  return one?.reachedBound && reference!.reachedBound ? `${rateOf(one)} · ${estimateOf(one)}` : one ? rateOf(one) : "–";
}

/** Returns how far from the reference a capacity may be. */
const reachOf = ({ lead: { ratio, interval } }: Capacity): number =>
  Math.max(1 - (interval?.low ?? ratio), (interval?.high ?? ratio) - 1);

function compared(all: readonly Capacity[]): string {
  const reference = all.find(({ name, relativeTo }) => name === relativeTo)!;
  const others = all.filter((one) => one !== reference && !one.runs.some(isBaseline));
  const {
    apart = [],
    near = [],
    open = [],
    unknown = [],
  } = Object.groupBy(
    others.toSorted((a, b) => b.lead.ratio - a.lead.ratio),
    (one) => {
      if (!one.reachedBound || !reference.reachedBound) return "unknown";
      if (one.lead.kind === "ahead" || one.lead.kind === "behind") return "apart";
      return one.lead.reason !== "singleRun" && reachOf(one) <= widestBound ? "near" : "open";
    },
  );
  // The table has those between the highest and the lowest.
  const [highest, lowest] = [apart[0], apart.slice(1).at(-1)];
  const parts = [
    highest && `${highest.name} has ${estimateOf(highest)} times the capacity of ${reference.name}`,
    lowest && `${lowest.name} has ${estimateOf(lowest)} times`,
    near[0] &&
      `${namesOf(near)} ${near[1] ? "are" : "is"} within ${atMost(Math.max(...near.map(reachOf)))} of ${reference.name}`,
    open[0] && `${namesOf(open)} cannot be placed (${doubtFor(open[0].lead.reason ?? "noise", open[0].runs).verdict})`,
  ];
  const ratios = parts.filter(Boolean);
  const rest = [...unknown, ...(ratios.length === 0 ? [reference] : [])].sort((a, b) => b.opsPerSec - a.opsPerSec);
  return [...rest.map((one) => `${one.name} has a capacity of ${rateOf(one)} ops/s`), ...ratios].join("; ");
}
