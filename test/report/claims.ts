/** Checks the values behind an answer against the runs. It computes them without any code of the report. */
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import type { Answer, Part } from "../../src/report/findings/answer.ts";
import type { Point as Named } from "../../src/report/findings/points.ts";
import { leadIn, runnersUp, type Standing } from "../../src/report/findings/rank.ts";
import { maxStretches } from "../../src/report/findings/sentences.ts";

/** This has the runs of each series by its name. */
interface Point {
  readonly runs: ReadonlyMap<string, readonly RunResult[]>;
}

type Claim = (kind: string, holds: boolean) => void;
type Marks = ReadonlyMap<string, string>;

export const measureNames = [
  "throughput",
  "longestStall",
  "siteMean.mean",
  "siteMean.p50",
  "siteMean.p99",
  "response.p99",
];

const hasSites = (run: RunResult): boolean => run.sites[0]!.floorMs !== null;

function measured(measure: string, run: RunResult): number {
  if (measure === "throughput") return run.throughputOpsPerSec;
  if (measure === "longestStall") return run.longestStallMs;
  const [kind, which] = measure.split(".") as [string, "mean" | "p50" | "p99"];
  const parts = kind !== "response" && hasSites(run) ? run.sites : [run];
  if (kind === "worstSite") return Math.max(...parts.map(({ latencyMs }) => latencyMs.response[which]));
  return parts.reduce((sum, { latencyMs }) => sum + latencyMs.response[which], 0) / parts.length;
}

const printed = (value: number): number => (value >= 1000 ? Math.round(value) : Number(value.toPrecision(3)));
const middle = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[Math.floor((sorted.length - 1) / 2)]! + sorted[Math.floor(sorted.length / 2)]!) / 2;
};
const valuesOf = (point: Point, name: string, measure: string): number[] =>
  point.runs.get(name)!.map((run) => measured(measure, run));
const valueOf = (point: Point, name: string, measure: string): number => middle(valuesOf(point, name, measure));
/** Returns the value with the sign that makes less better. */
const cost = (point: Point, name: string, measure: string): number =>
  valueOf(point, name, measure) * (measure === "throughput" ? -1 : 1);
const namesAt = (point: Point): string[] => [...point.runs.keys()];
const isRanked = ({ title }: RunResult): boolean => title !== "The baseline";
const pointOf = ({ entries }: Named): Point => ({
  runs: new Map(entries.flatMap(({ name, runs }) => (runs.every(isRanked) ? [[name, runs]] : []))),
});

/** Returns the kinds of claim that were checked, and those that are false. The sweep varies one key, and `batch`. */
export function checkClaims({ parts, isMap, isUnranked }: Answer, result: ResultFile) {
  const [checked, wrong]: [string[], string[]] = [[], []];
  const claim: Claim = (kind, holds) => void (checked.push(kind), holds || wrong.push(kind));
  const { runs, sweep } = result;
  const [{ key }, { values: batches }] = sweep!.vary;
  const { size: series } = new Set(runs.map(({ title }) => title));
  claim(isMap ? "map" : "tables", isMap === (series > 1 && batches.length > 3 && !isUnranked));
  if (isUnranked)
    claim(
      "no winner",
      runs.every(({ simulated, repeat }) => !simulated && repeat === 0),
    );
  const isAboutTail = ({ all }: Standing) => sweep!.measure!.endsWith("mean") && all[0]?.measure.name.includes("p99");
  for (const { stretch = [] } of parts.flatMap(({ sentences }) => sentences))
    for (const standing of stretch)
      checkStanding(standing, isAboutTail(standing) ? "worstSite.p99" : sweep!.measure!, claim);
  const panels = series > 1 && !isMap ? parts.filter(({ isExtra }) => !isExtra) : [];
  for (const [panel, part] of panels.entries()) {
    const own = runs.filter(({ varied }) => varied!["batch"] === batches[panel]);
    const columns = [...Map.groupBy(own, ({ varied }) => varied![key])].sort(([a], [b]) => +a! - +b! || 0);
    const marks = columns.map(([, some], index) => checkColumn(part, index, some, runs, sweep!.measure!, claim));
    if (!isUnranked && !sweep!.versus)
      checkWords(part, new Map(columns.map(([x], index) => [x, marks[index]!])), claim);
  }
  return { checked, wrong };
}

function checkStanding(standing: Standing, measure: string, claim: Claim): void {
  const point = pointOf(standing.point);
  const best = standing.best.map(({ name }) => name);
  if (standing.doubt !== null)
    return claim(
      "no winner",
      standing.doubt.reason === "missing" || ((isUnrankable(point) || hidesOrder(point, measure)) && best.length === 0),
    );
  const [first, ...rest] = namesAt(point).sort((a, b) => cost(point, a, measure) - cost(point, b, measure));
  claim(
    "best",
    !isUnrankable(point) && best.includes(first!) && !best.some((name) => isSurelyBehind(point, name, measure)),
  );
  for (const name of rest.filter((one) => !best.includes(one)))
    claim(
      "behind",
      namesAt(point).some((other) => isAhead(point, other, name, measure)),
    );
  const lead = leadIn(standing);
  if (lead === null) return;
  const second = rest.find((name) => !best.includes(name))!;
  const ratio = valueOf(point, first!, measure) / valueOf(point, second, measure);
  claim("runner-up", runnersUp(standing).some(({ name }) => name === second) && Math.abs(lead / ratio - 1) < 0.01);
}

/** Each series is in one row, and its cell has the median of its `runs`. Returns the marks of the ranked series by title. */
function checkColumn(
  { table }: Part,
  index: number,
  runs: readonly RunResult[],
  all: readonly RunResult[],
  measure: string,
  claim: Claim,
): Marks {
  const marks = new Map<string, string>();
  for (const [title, [first]] of Map.groupBy(all, (run) => run.title)) {
    const [row, ...others] = table!.cells.filter(([names]) => names!.includes(title));
    const [, mark, number] = /^([*~]?)(.*)/.exec(row![index + 1]!)!;
    const values = runs.flatMap((run) => (run.title === title ? measured(measure, run) : []));
    claim("cell", others.length === 0 && Object.is(Number(number!.replaceAll(",", "")), printed(middle(values))));
    if (isRanked(first!)) marks.set(title, mark!);
    else claim("no mark", mark === "");
  }
  const point = { runs: Map.groupBy(runs.filter(isRanked), ({ title }) => title) };
  const hasRivals = table!.cells.length > 2 && marks.size > 1;
  const isHidden = hidesOrder(point, measure) && [...marks.values()].every((mark) => mark === "");
  if (hasRivals && point.runs.size === marks.size && !isUnrankable(point) && !isHidden)
    checkMarks(marks, point, measure, claim);
  else for (const mark of marks.values()) claim("no mark", mark === "");
  return marks;
}

/** The best and those level with it have `*`, those that the runs cannot tell from it have `~`, and the beaten have no mark. */
function checkMarks(marks: Marks, point: Point, measure: string, claim: Claim): void {
  const [first] = namesAt(point).sort((a, b) => cost(point, a, measure) - cost(point, b, measure));
  for (const [name, mark] of marks) {
    if (mark === "*") claim("mark *", name === first || isLevel(point, first!, name, measure, "possibly"));
    else if (mark === "~")
      claim(
        "mark ~",
        name !== first &&
          (!isLevel(point, first!, name, measure, "surely") || lacksCpu(point, first!) || lacksCpu(point, name)) &&
          !isSurelyBehind(point, name, measure),
      );
    else
      claim("no mark", !lacksCpu(point, name) && namesAt(point).some((other) => isAhead(point, other, name, measure)));
  }
}

/** The sentences name what the columns mark. A column with marks may only be left out after the last of many stretches. */
function checkWords({ table, sentences }: Part, columns: ReadonlyMap<unknown, Marks>, claim: Claim): void {
  const said = sentences.flatMap(({ stretch = [] }) => stretch);
  for (const [x, marks] of columns) {
    const standing = said.find(({ point }) => columns.size === 1 || point.x === x);
    const best = table!.cells.length > 2 ? standing?.best.map(({ runs }) => runs[0]!.title) : [];
    if (best === undefined) claim("left out", sentences.length > maxStretches || ![...marks.values()].includes("*"));
    else
      claim(
        "marked point",
        [...marks].every(([title, mark]) => (mark !== "") === best.includes(title)),
      );
  }
}

/** The machine's speed decides a live run that has no distances, or that a CPU limits. */
const isNoisy = ({ simulated, sites, limit }: RunResult): boolean =>
  !simulated && (sites[0]!.floorMs === null || Boolean(limit));
const isUnrankable = (point: Point): boolean =>
  [...point.runs.values()].some((runs) => runs.length === 1 && isNoisy(runs[0]!));

const lacksCpu = (point: Point, name: string): boolean =>
  point.runs.get(name)!.every(({ limit }) => limit?.by === "generator");

/** Returns true if some series lacked CPU time, and none of the others is surely behind. */
const hidesOrder = (point: Point, measure: string): boolean =>
  namesAt(point).some((name) => lacksCpu(point, name)) &&
  !namesAt(point).some((name) => isSurelyBehind(point, name, measure));

/** `a` is better by at least `share`, and the ranges of their repeats do not overlap. */
function isAhead(point: Point, a: string, b: string, measure: string, share = 0.05): boolean {
  const [ours, theirs] = [valuesOf(point, a, measure), valuesOf(point, b, measure)];
  const isApart = Math.max(...ours) < Math.min(...theirs) || Math.max(...theirs) < Math.min(...ours);
  return isApart && cost(point, b, measure) - cost(point, a, measure) >= share * Math.max(middle(ours), middle(theirs));
}

/** Student's t for two series of three repeats, which have between two and four degrees of freedom. */
const student = { surely: 4.303, possibly: 2.776 };

/** Returns the distance between the mean logarithms and its standard error, or null if the requests of each run suffice. */
function noisyGap(point: Point, a: string, b: string, measure: string) {
  if (measure !== "longestStall" && ![a, b].some((name) => point.runs.get(name)!.some(isNoisy))) return null;
  const [ours, theirs] = [a, b].map((name) => {
    const logs = valuesOf(point, name, measure).map(Math.log);
    const mean = logs.reduce((sum, one) => sum + one) / logs.length;
    return { mean, error: Math.hypot(...logs.map((one) => one - mean)) / Math.sqrt(logs.length * (logs.length - 1)) };
  });
  return { size: Math.abs(ours!.mean - theirs!.mean), error: Math.hypot(ours!.error, theirs!.error) };
}

/** A report must not call this too close to call. */
function isSurelyAhead(point: Point, a: string, b: string, measure: string): boolean {
  const gap = noisyGap(point, a, b, measure);
  return isAhead(point, a, b, measure, 0.2) && (gap === null || gap.size > student.surely * gap.error);
}

/**
 * The medians of a tie differ by less than 5 %. Noisy repeats and stalls, whose requests give no bounds, must also show
 * that this is no chance: their interval reaches at most 5 % to each side, or excludes equality. A report must call a
 * sure tie level, and may do so with a possible one.
 */
function isLevel(point: Point, a: string, b: string, measure: string, how: keyof typeof student): boolean {
  const medians = [a, b].map((name) => valueOf(point, name, measure));
  if (Math.min(...medians) <= 0.95 * Math.max(...medians)) return false;
  const gap = noisyGap(point, a, b, measure);
  if (gap === null) {
    const means = [a, b].map((name) => valuesOf(point, name, measure).reduce((sum, one) => sum + one));
    return how === "possibly" || Math.min(...means) > 0.95 * Math.max(...means);
  }
  const [reach, margin] = [student[how] * gap.error, Math.log(how === "surely" ? 1.05 : 1 / 0.95)];
  return reach <= margin || gap.size > reach;
}

const isSurelyBehind = (point: Point, name: string, measure: string): boolean =>
  !lacksCpu(point, name) &&
  namesAt(point).some((other) => other !== name && isSurelyAhead(point, other, name, measure));
