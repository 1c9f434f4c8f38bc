/** Collects the warnings and notes that accompany an answer, such as outages and noisy measurements. */
import { type Caveat, isGeneratorLimited, isShapedBySplits, rulesOf, splitNote } from "../../bench/result/caveats.ts";
import { sharedCoresNote, slowCoresNote } from "../../bench/result/cores.ts";
import { fastPathNotes, isTooSmallForSlowPath } from "../../bench/result/fast-path.ts";
import { withoutLoneNoise } from "../../bench/result/lone-noise.ts";
import { type Outage, outageIn } from "../../bench/result/outage.ts";
import { ruleNamed } from "../../bench/result/warnings.ts";
import { mainCaveats, namedSeries } from "../series/notes.ts";
import type { Setting } from "../series/setting.ts";
import { duration } from "../text.ts";
import { adviceOn } from "./advice.ts";
import { affected, type Point, seriesAt, where, withPanels } from "./points.ts";
import { hasStopped } from "./rank.ts";
import type { Sentence } from "./sentences.ts";
import { capitalized, list, phrase } from "./words.ts";

export interface Alert {
  readonly kind:
    | Caveat["kind"]
    | "outage"
    | "assumption"
    | "measure"
    | "meaning"
    | "capacity"
    | "split"
    | "fastPath"
    | "borrowedCosts"
    | "cores"
    | "remedy";
  readonly text: string;
}

/** These explain the result, and are no reason to doubt it. */
const plainKinds: readonly Alert["kind"][] = [
  "assumption",
  "meaning",
  "fastPath",
  "split",
  "borrowedCosts",
  "unbounded",
  "cores",
  "remedy",
];

export const isDoubt = ({ kind }: Alert): boolean => !plainKinds.includes(kind);

/** `showsRate` says whether the answer has a throughput, and `isCapacity` whether that is one at a bound on latency. */
export function doubtsAbout(setting: Setting, key: string | null, showsRate: boolean, isCapacity: boolean): Alert[] {
  const [series, { runs }] = [namedSeries(setting), setting];
  const plan = key === "partitions" ? "partition-scaling" : "client-saturation";
  const caveats = mainCaveats(series).flatMap(({ kind, text }) => {
    // Accidents stand among the notices.
    if (kind === "accident" || kind === "warning") return [];
    const free = `simulated work takes no CPU time: ${text}. To see saturation, use sweep --plan ${plan}`;
    return { kind, text: kind === "unbounded" ? free : text };
  });
  const warnings = adviceOn(
    series.map(({ name, runs: own }) => ({ name, runs: withoutLoneNoise(own) })),
    (run) => [
      ...(isGeneratorLimited(run) ? ["generator"] : []),
      ...rulesOf(run).filter((rule) => ruleNamed(rule).effect !== "accident"),
    ],
  );
  const isCompared = key !== null || series.length > 1;
  const splits = isCapacity || (isCompared && runs.some(isShapedBySplits)) ? splitNote(series) : [];
  const isBorrowed = runs.some(({ costs, limit }) => costs?.borrowed && (showsRate || limit?.by === "replica"));
  const borrowed =
    "these CPU costs describe another implementation, which paxbench list costs names. To measure the implementations in paxbench, use sweep --plan capacity";
  const alwaysFast = fastPathNotes(series, (run) => isTooSmallForSlowPath(run) && !run.alwaysFast!.unless.options);
  const cores = isCompared
    ? [...(showsRate || key === "rate" ? sharedCoresNote(runs) : []), ...slowCoresNote(runs)]
    : [];
  return [
    ...[
      ...cores.map((text) => ({ kind: "cores", text }) as const),
      ...splits.map((text) => ({ kind: "split", text }) as const),
      ...caveats,
      ...(isBorrowed ? [{ kind: "borrowedCosts", text: borrowed } as const] : []),
    ].map(({ kind, text }) => ({ kind, text: `${capitalized(text)}.` })),
    ...warnings.map((text) => ({ kind: "warning", text }) as const),
    ...alwaysFast.map((text) => ({ kind: "fastPath", text: `${text}.` }) as const),
  ];
}

export function outages(points: readonly Point[]): Alert[] {
  const kinds = ["until the run ended", "until the fault ended", "at least one healthy site while the fault lasted"];
  const kindOf = (outage: Outage | null) => outage && kinds[outage.isPartial ? 2 : +outage.recovered];
  return kinds.flatMap((kind) => {
    const found = affected(points, (run) => kindOf(outageIn(run)) === kind);
    if (found === null) return [];
    const longest = duration(Math.max(...found.runs.map(({ run }) => outageIn(run)!.ms)));
    const text = `Stopped serving ${kind}, for ${found.runs.length > 1 ? "up to " : ""}${longest}: ${found.locations}.`;
    return { kind: "outage", text } as const;
  });
}

/** If some series stopped serving, it matters more who did not than who is the fastest. */
export function survivors(points: readonly Point[]): Sentence[] {
  const all = seriesAt(points);
  const names = all.flatMap(([name, own]) => (own.length < points.length || own.some(hasStopped) ? [] : name));
  const { length: stopped } = all.filter(([, own]) => own.some(hasStopped));
  if (all.length < 2 || (names.length === 0 && stopped < all.length)) return [];
  const runs = all.flatMap(([name, own]) => (names.includes(name) ? own.flatMap((one) => one.runs) : []));
  const wait = Math.max(...runs.map(({ longestWaitMs }) => longestWaitMs ?? NaN));
  const who = names.length > 0 ? `Only ${list(names)}` : "No protocol";
  const worst = runs.some(({ repeat }) => repeat > 0) ? " in the worst run" : "";
  const waits = wait > 0 ? `, with waits of up to ${duration(wait)}${worst}` : "";
  const place = phrase(where(points, points), points.length > 1 ? withPanels(points) : "");
  return [{ text: `${phrase(who, "went on serving", place)}${waits}.`, exact: "" }];
}
