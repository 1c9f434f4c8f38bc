/** Checks the values behind an answer against the runs. It computes them without any code of the report. */
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import type { Answer, Part } from "../../src/report/findings/answer.ts";
import type { PairOrder } from "../../src/report/findings/pair.ts";
import type { Point as Named } from "../../src/report/findings/points.ts";
import { leadIn, type Standing } from "../../src/report/findings/rank.ts";

/** This has the runs of each series by its name. */
interface Point {
  readonly runs: ReadonlyMap<string, readonly RunResult[]>;
}

type Claim = (kind: string, holds: boolean) => void;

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
  const parts = kind === "siteMean" && hasSites(run) ? run.sites : [run];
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
  const [{ key, values }, { values: batches }] = sweep!.vary;
  const { size: series } = new Set(runs.map(({ title }) => title));
  claim(isMap ? "map" : "tables", isMap === (series > 1 && batches.length > 3 && !isUnranked));
  if (isUnranked)
    claim(
      "no winner",
      runs.every(({ simulated, repeat }) => !simulated && repeat === 0),
    );
  const said = parts.filter(({ sentences }) => sentences.length > 0);
  for (const [panel, part] of said.entries()) {
    claim("two sentences", part.sentences.length <= 2);
    for (const { standing, pair } of part.sentences) {
      if (pair) checkPair(pair, sweep!.measure!, claim);
      else checkStanding(standing!, sweep!.measure!, claim);
    }
    const own = runs.filter(({ varied }) => varied!["batch"] === batches[panel]);
    if (series > 1 && said.length === batches.length) checkTable(part, own, key, sweep!.measure!, claim);
    const last = values.findLast((x) => own.some(({ varied }) => varied![key] === x));
    const { standing } = part.sentences.at(-1)!;
    if (standing && series > 1 && values.length > 1 && typeof last === "number")
      claim("last point", standing.point.x === last);
  }
  return { checked, wrong };
}

function checkStanding(standing: Standing, measure: string, claim: Claim): void {
  const point = pointOf(standing.point);
  const best = standing.best.map(({ name }) => name);
  if (standing.doubt !== null)
    return claim("no winner", standing.doubt.reason === "missing" || (isUnrankable(point) && best.length === 0));
  if (point.runs.size < 2) return claim("alone", best.length === 0);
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
  claim("runner-up", lead.next.some(({ name }) => name === second) && Math.abs(lead.ratio / ratio - 1) < 0.01);
}

function checkPair({ sides: [[a], [b]], orders }: PairOrder, measure: string, claim: Claim): void {
  for (const { point: named, order } of orders) {
    const point = pointOf(named);
    const isMeasured = point.runs.has(a!) && point.runs.has(b!);
    const isOpen =
      !isMeasured || isUnrankable({ runs: new Map([a!, b!].map((name) => [name, point.runs.get(name)!])) });
    const hasNoWinner = () =>
      !isOpen && !isSurelyAhead(point, a!, b!, measure) && !isSurelyAhead(point, b!, a!, measure);
    const holds = {
      ahead: () => !isOpen && isAhead(point, a!, b!, measure),
      behind: () => !isOpen && isAhead(point, b!, a!, measure),
      level: hasNoWinner,
      close: hasNoWinner,
      unranked: () => isOpen,
    };
    claim(`pair ${order}`, holds[order]());
  }
}

/** Each series is in one row, each cell has the median of its runs, and the last column marks what the sentence names. */
function checkTable(
  { table, sentences }: Part,
  runs: readonly RunResult[],
  key: string,
  measure: string,
  claim: Claim,
) {
  const columns = [...Map.groupBy(runs, ({ varied }) => varied![key])].sort(([a], [b]) => +a! - +b! || 0);
  const best = sentences.at(-1)!.standing?.best.map((one) => one.runs[0]!.title);
  for (const title of new Set(runs.map((run) => run.title))) {
    const [[, ...cells], ...others] = table!.cells.filter(([names]) => names!.includes(title));
    const expected = columns.map(([, own]) =>
      own.flatMap((run) => (run.title === title ? measured(measure, run) : [])),
    );
    const numbers = cells.map((cell) => Number(cell.replaceAll(/[*~,]/g, "")));
    claim("cell", others.length === 0 && String(numbers) === String(expected.map((values) => printed(middle(values)))));
    if (best) claim("mark", /^[*~]/.test(cells.at(-1)) === (table!.cells.length > 2 && best.includes(title)));
  }
  for (const index of columns.keys()) {
    const starred = table!.cells.map((row) => row[index + 1]!).filter((cell) => cell.startsWith("*"));
    const values = starred.map((cell) => Number(cell.replaceAll(/[*,]/g, "")));
    // Level means within 5 %, and the cells are rounded.
    claim("mark", Math.min(...values) >= 0.94 * Math.max(...values));
  }
}

/** The machine's speed decides a live run that has no distances, or that a CPU limits. */
const isNoisy = ({ simulated, sites, limit }: RunResult): boolean =>
  !simulated && (sites[0]!.floorMs === null || Boolean(limit));
const isUnrankable = (point: Point): boolean =>
  [...point.runs.values()].some((runs) => runs.length === 1 && isNoisy(runs[0]!));

/** `a` is better by at least `share`, and the ranges of their repeats do not overlap. */
function isAhead(point: Point, a: string, b: string, measure: string, share = 0.05): boolean {
  const [ours, theirs] = [valuesOf(point, a, measure), valuesOf(point, b, measure)];
  const isApart = Math.max(...ours) < Math.min(...theirs) || Math.max(...theirs) < Math.min(...ours);
  return isApart && cost(point, b, measure) - cost(point, a, measure) >= share * Math.max(middle(ours), middle(theirs));
}

/** A report must not call this a tie. Three noisy repeats have at least two degrees of freedom, for which t is 4.303. */
function isSurelyAhead(point: Point, a: string, b: string, measure: string): boolean {
  if (!isAhead(point, a, b, measure, 0.2)) return false;
  if (![a, b].some((name) => point.runs.get(name)!.some(isNoisy))) return true;
  const [ours, theirs] = [a, b].map((name) => {
    const logs = valuesOf(point, name, measure).map(Math.log);
    const mean = logs.reduce((sum, one) => sum + one) / logs.length;
    return { mean, error: Math.hypot(...logs.map((one) => one - mean)) / Math.sqrt(logs.length * (logs.length - 1)) };
  });
  return Math.abs(ours!.mean - theirs!.mean) > 4.303 * Math.hypot(ours!.error, theirs!.error);
}

const isSurelyBehind = (point: Point, name: string, measure: string): boolean =>
  namesAt(point).some((other) => other !== name && isSurelyAhead(point, other, name, measure));
