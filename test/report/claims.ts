/** Reads findings.md as a person would, and checks each claim against the runs. It uses no code of the report. */
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";

interface Point {
  /** The varied value as it is printed, or "" without a sweep. */
  readonly x: string;
  readonly batch: string;
  /** The runs of each series, by its token: `#0`, `#1` and so on. */
  readonly runs: ReadonlyMap<string, readonly RunResult[]>;
}

interface Reading {
  readonly points: readonly Point[];
  readonly measure: string;
  readonly claim: (kind: string, holds: boolean) => void;
}

/** The words for each measure where sites differ, and where they do not. */
const nouns: Readonly<Record<string, readonly string[]>> = {
  throughput: ["throughput"],
  longestStall: ["stall"],
  "siteMean.mean": ["mean latency of the sites", "mean latency"],
  "siteMean.p50": ["median latency (mean of sites)", "median latency"],
  "siteMean.p99": ["p99 latency (mean of sites)", "p99 latency"],
  "response.p99": ["pooled p99 latency", "p99 latency"],
};
export const measureNames = Object.keys(nouns);

const hasSites = (run: RunResult): boolean => run.sites[0]!.floorMs !== null;

function measured(measure: string, run: RunResult, site?: string): number {
  const part = run.sites.find((one) => one.site === site) ?? run;
  if (measure === "throughput") return part.throughputOpsPerSec;
  if (measure === "longestStall") return run.longestStallMs;
  const [kind, which] = measure.split(".") as [string, "mean" | "p50" | "p99"];
  const parts = kind === "siteMean" && part === run && hasSites(run) ? run.sites : [part];
  return parts.reduce((sum, { latencyMs }) => sum + latencyMs.response[which], 0) / parts.length;
}

const tokens = (text = ""): string[] => text.match(/#\w+/g) ?? [];
const numbers = (text = ""): number[] => (text.match(/\d[\d,.]*/g) ?? []).map((one) => +one.replaceAll(",", ""));
const printed = (value: number): number => (value >= 1000 ? Math.round(value) : Number(value.toPrecision(3)));
const middle = (values: readonly number[]): number => {
  const sorted = values.toSorted((a, b) => a - b);
  return (sorted[Math.floor((sorted.length - 1) / 2)]! + sorted[Math.floor(sorted.length / 2)]!) / 2;
};
const valuesOf = (point: Point, name: string, measure: string, site?: string): number[] =>
  (point.runs.get(name) ?? []).map((run) => measured(measure, run, site));
const valueOf = (point: Point, name: string, measure: string, site?: string): number =>
  middle(valuesOf(point, name, measure, site));
/** Returns the value with the sign that makes less better. */
const cost = (point: Point, name: string, measure: string, site?: string): number =>
  valueOf(point, name, measure, site) * (measure === "throughput" ? -1 : 1);
const namesAt = (point: Point): string[] => [...point.runs.keys()];
const isWithin = (text: string, value: number): boolean =>
  printed(value) >= numbers(text)[0]! && printed(value) <= numbers(text).at(-1)!;
/** Returns whether the text is exactly the range of the values. */
const spans = (text: string, values: readonly number[]): boolean =>
  String([...new Set(numbers(text))]) === String([...new Set([Math.min(...values), Math.max(...values)].map(printed))]);

/** Returns the kinds of claim that were checked, and the claims that are false. A sentence may rank no baseline. */
export function checkClaims(markdown: string, { runs, sweep }: ResultFile) {
  const [{ key, values }] = sweep!.vary as [{ key: string; values: readonly unknown[] }];
  const measure = sweep!.measure!;
  const titles = [...new Set(runs.map(({ title }) => title))];
  const tokenOf = ({ title }: RunResult): string => `#${titles.indexOf(title)}`;
  const ranked = runs.filter(({ title }) => title !== "The baseline");
  const lines = titles
    .reduce(
      (rest, title, index) => rest.replaceAll(title, `#${index}`),
      markdown.replaceAll("(tolerates 2 failures)", "(f=2)"),
    )
    .replaceAll(
      RegExp(`(longest )?${nouns[measure]!.at(hasSites(runs[0]!) ? 0 : -1)!.replaceAll(/[()]/g, "\\$&")}`, "gi"),
      "MEASURE",
    )
    .split("\n");
  const [checked, wrong]: [string[], string[]] = [[], []];

  /** Where the series are settings of one protocol, as in "#0 with batch=2", each setting gets a token of its own. */
  const readingOf = (line: string, among: readonly RunResult[]): [Reading, string] => {
    const claim = (kind: string, holds: boolean): void => {
      checked.push(kind);
      if (!holds) wrong.push(`${kind}: ${line}`);
    };
    const [, protocol, setting] = /(#\d) with (batch|kind)=/.exec(line.startsWith("- ") ? "" : line) ?? [];
    if (setting === undefined)
      return [{ points: pointsOf(among, values.length > 1 ? key : null, tokenOf), measure, claim }, line];
    const own = among.filter((run) => tokenOf(run) === protocol);
    const points = pointsOf(own, setting === key ? null : key, (run) => `#${run.varied![setting]}`, setting);
    return [{ points, measure, claim }, line.replaceAll(`${protocol} with ${setting}=`, "#")];
  };

  const said = lines
    .slice(1)
    .find((line) => /^[^-*|!].*MEASURE.*\.$/.test(line) && /#\d|protocols|no winner/.test(line));
  const sentences = said?.split(/(?<=\.) (?=[A-Z#])/) ?? [];
  if (sentences.length > 3) wrong.push(`more than three sentences: ${said}`);
  const findings = lines.filter((line) => line.startsWith("- ") && !unranked.test(line));
  for (const line of [...sentences, ...findings]) {
    const [reading, text] = readingOf(line, ranked);
    const read = readers.flatMap(([pattern, check]) => {
      const found = RegExp(`^(?:- )?${pattern}\\.$`, "i").exec(text);
      return found ? [check(reading, ...found.slice(1))] : [];
    });
    if (read.length !== 1) checked.push(`unread: ${line}`);
  }

  const [header, , ...rows] = lines.filter((line) => line.startsWith("| "));
  if (header !== undefined) {
    const [reading, text] = readingOf([header, ...rows].join("\n"), runs);
    checkTable(reading, text.split("\n").map(cellsOf));
    reading.claim(
      "cell",
      lines.some((line) => /^MEASURE in .*:$/.test(line)),
    );
  }
  const [{ points, claim }] = readingOf(said ?? "no sentence", ranked);
  const [all] = [new Set(ranked.map(tokenOf))];
  const winners = points
    .filter((point) => all.size > 1 && point.runs.size === all.size && !isUnrankable(point))
    .flatMap((point) =>
      namesAt(point).filter((a) => namesAt(point).every((b) => a === b || isSurelyAhead(point, a, b, measure))),
    );
  // Only the limit of three sentences may keep a clear winner from being named.
  const named = sentences.flatMap((one) => tokens(/^(.*?) (?:ha|is |are a)/.exec(one)?.[1]));
  if (sentences.length < 3 && winners.some((name) => !named.includes(name))) claim("a winner is missing", false);
  claim("limit", runs.some(({ limit }) => limit) === lines.some((line) => line.startsWith("**Limited by the load")));
  return { checked, wrong };
}

/** These findings compare no series, and have tests of their own. */
const unranked = /^- (?:Bottleneck|Without CPU costs|#\d is a baseline)/;

const place = "(?:((?:in|at|with) [^#]*), )?";
const series = "(#\\w+(?:(?:, | and )#\\w+)*|(?:all )?\\d protocols)";
const amount = "([\\d,.]+(?: to [\\d,.]+)?) (?:ms|ops/s)";

const readers: readonly [string, (reading: Reading, ...parts: string[]) => void][] = [
  [
    `${place}${series} ((?:has|have)(?: or shares?)? the (?:lowest|highest|shortest) MEASURE(?:, or \\w+ within \\d+ % of it)?|(?:is|are) (?:ahead|among the best) in MEASURE): ${amount}(?:, (.*))?`,
    checkWin,
  ],
  [
    `${place}${series} (have the same MEASURE(?: as each other)?: |are within [\\d,]+ % of each other in MEASURE \\(|cannot be told apart in MEASURE \\()${amount}(?:\\).*)?`,
    (reading, where, who, how, values) =>
      atAll(reading, how.includes("same") ? "same" : "close", where, (point) => {
        const all = namesAt(point).map((name) => valueOf(point, name, reading.measure));
        const bound = how.includes("same") ? 1.01 : 1 + (numbers(how)[0] ?? Infinity) / 100;
        return (
          (who.includes("#")
            ? String(tokens(who).sort()) === String(namesAt(point).sort())
            : numbers(who)[0] === all.length) &&
          all.every((value) => isWithin(values, value)) &&
          Math.max(...all) <= Math.min(...all) * bound + 1e-9 &&
          !isUnrankable(point) &&
          namesAt(point).every((name) => !isSurelyBehind(point, name, reading.measure))
        );
      }),
  ],
  [
    `${place}the MEASURE names no winner: too noisy to rank from single runs; run with --[\\w ]+`,
    (reading, where) => atAll(reading, "no winner", where, isUnrankable),
  ],
  [
    `${place}the runs varied too much to place ${series}`,
    (reading, where, who) =>
      atAll(reading, "unplaced", where, (point) =>
        tokens(who).every((name) => !isSurelyBehind(point, name, reading.measure)),
      ),
  ],
  ["From (\\S+) to (\\S+) [^#]*?, the MEASURE (.*)", checkTrend],
  [
    `The MEASURE is ${amount} for (#\\w+)(?: [^#]*)?`,
    ({ points, measure, claim }, values, name) =>
      claim(
        "value",
        spans(
          values,
          points.flatMap((one) => (one.runs.has(name) ? valueOf(one, name, measure) : [])),
        ),
      ),
  ],
  [
    `In MEASURE, ${series} falls? behind ${series} between (\\S+) and (\\S+) (.*?)(?:, near (\\S+) to (\\S+) .*)?`,
    checkCrossing,
  ],
  [
    "The order by MEASURE is different at some sites ?(.*?)(?::|\\. For example, (.*?)) (#\\d) is ahead of (#\\d) at (.*)",
    (reading, where, example = where, ahead, behind, sites) => {
      const { points, measure, claim } = reading;
      const differs = (point: Point, a: string, b: string, site: string): boolean =>
        cost(point, a, measure) >= cost(point, b, measure) &&
        cost(point, a, measure, site) < cost(point, b, measure, site);
      atAll(reading, "sites", where, (point) =>
        namesAt(point).some((a) =>
          namesAt(point).some((b) => point.runs.get(a)![0]!.sites.some(({ site }) => differs(point, a, b, site))),
        ),
      );
      claim(
        "site example",
        pointsIn(example, points).some((point) =>
          sites.split(/, | and /).every((site) => differs(point, ahead, behind, site)),
        ),
      );
    },
  ],
];

/** A place that only counts points claims that at least so many have the property. */
function atAll({ points, claim }: Reading, kind: string, where = "", holds: (point: Point) => boolean): void {
  const [, count, total, including, bounds] =
    /^in (\d+) of (\d+) cases(?:, (including )?all (.*))?$/i.exec(where) ?? [];
  const own = pointsIn(count === undefined ? where : (bounds ?? ""), points);
  if (count === undefined || including) claim(including ? "including" : kind, own.length > 0 && own.every(holds));
  if (count !== undefined)
    claim("count", (including ? points : own).filter(holds).length >= +count && points.length === +total!);
}

function checkWin(reading: Reading, where: string, who: string, verb: string, values: string, margin = ""): void {
  const { measure } = reading;
  const [winners, rivals] = [tokens(who), tokens(margin)];
  const shared = verb.includes("share") ? 1 : winners.length > 1 ? 5.3 : 0;
  const slack = verb.includes("among") ? Infinity : (numbers(verb)[0] ?? shared);
  const [size = "", unit] = /^(?:up to )?([\d,.]+(?: to [\d,.]+)?) (%|times)/.exec(margin)?.slice(1) ?? [];
  const [low, high = low] = numbers(size) as [number, number?];
  // A single number is rounded to its last digit, and rivals that are named together agree in three digits.
  const rounding =
    (low < high ? 1e-6 : unit === "times" ? 0.0501 : 0.501) +
    (rivals.length > 1 ? (unit === "times" ? high / 100 : 1) : 0);
  const hasMargin = (point: Point, a: string, b: string): boolean => {
    const ratio = valueOf(point, a, measure) / valueOf(point, b, measure);
    const lead = unit === "times" ? ratio : (ratio - 1) * (margin.includes("above") ? 100 : -100);
    if (margin.startsWith("up to")) return lead <= high + rounding || !isSurelyAhead(point, a, b, measure);
    const isStated = unit
      ? lead >= low - rounding && lead <= high + rounding
      : isWithin(margin.split(" for ")[0]!, valueOf(point, b, measure));
    return isStated && isAhead(point, a, b, measure);
  };
  atAll(reading, "best", where, (point) => {
    const best = Math.abs(Math.min(...namesAt(point).map((name) => cost(point, name, measure))));
    return winners.every((name) => {
      const value = valueOf(point, name, measure);
      return (
        !isUnrankable(point) &&
        rivals.length > 0 &&
        isWithin(values, value) &&
        Math.abs(value - best) <= (best * slack) / 100 + 1e-9 &&
        !isSurelyBehind(point, name, measure) &&
        rivals.every((rival) => hasMargin(point, name, rival))
      );
    });
  });
}

function checkTrend({ points, measure, claim }: Reading, from: string, to: string, parts: string): void {
  claim("trend", points[0]!.x === from && points.at(-1)!.x === to);
  for (const part of parts.split(/, and (?!then)/)) {
    const turn = / ((?:at|with) .*), and then/.exec(part);
    const between = turn ? pointsIn(turn[1]!, points) : [];
    const [values, who] = part.replace(turn?.[0] ?? "", "").split(" for ") as [string, string];
    const along = part.startsWith("stays") ? points : [points[0]!, ...between, points.at(-1)!];
    const holds = (name: string): boolean =>
      along.every(
        (one, i) =>
          !one.runs.has(name) || printed(valueOf(one, name, measure)) === (numbers(values)[i] ?? numbers(values)[0]),
      );
    claim(
      "trend",
      tokens(who).every(holds) && namesAt(points[0]!).filter(holds).length > Number(/(\d+) others/.exec(who)?.[1] ?? 0),
    );
  }
}

function checkCrossing(
  { points, measure, claim }: Reading,
  ...[losers, winners, from, to, panel, low, high]: string[]
): void {
  const between = pointsIn(`at ${from} to ${to} ${panel}`, points);
  for (const a of tokens(losers))
    for (const b of tokens(winners)) {
      claim("crossing", isAhead(between[0]!, a, b, measure) && isAhead(between.at(-1)!, b, a, measure));
      if (low === undefined) continue;
      const isBetter = (point: Point): boolean => cost(point, a, measure) < cost(point, b, measure);
      const sides = between.filter(({ x, runs }) => runs.has(a) && runs.has(b) && (+x <= +low || +x >= +high!));
      claim("near", +low >= +from! && +high! <= +to! && sides.every((one) => isBetter(one) === +one.x <= +low));
    }
}

/** Series are the rows or the columns. Each is there once, and the cells of each cover all its points. */
function checkTable({ points, measure, claim }: Reading, given: readonly string[][]): void {
  const [headings, ...rows] = given[0]!.join().includes("#")
    ? given[0]!.map((_, i) => given.map((row) => row[i]!))
    : given;
  const columns = headings!
    .slice(1)
    .map((heading) => (/^(ms|ops\/s)$/.test(heading) ? points : pointsIn(heading, points)));
  claim(
    "cell",
    String(rows.flatMap(([who]) => tokens(who)).sort()) === String([...new Set(points.flatMap(namesAt))].sort()),
  );
  claim("cell", columns.flat().length === points.length);
  for (const [who, ...cells] of rows)
    for (const name of tokens(who))
      cells.forEach((cell, index) => {
        const values = columns[index]!.flatMap((one) => (one.runs.has(name) ? valueOf(one, name, measure) : []));
        claim("cell", values.length === 0 ? cell === "–" : spans(cell, values));
      });
}

const cellsOf = (line: string): string[] =>
  line
    .split("|")
    .slice(1, -1)
    .map((cell) => cell.trim());
/** The machine's speed decides a live run that has no distances, or that a CPU limits. */
const isNoisy = ({ simulated, sites, limit }: RunResult): boolean =>
  !simulated && (sites[0]!.floorMs === null || Boolean(limit));
const isUnrankable = (point: Point): boolean =>
  [...point.runs.values()].some((runs) => runs.length === 1 && isNoisy(runs[0]!));

function pointsOf(
  runs: readonly RunResult[],
  key: string | null,
  tokenOf: (run: RunResult) => string,
  apart = "",
): Point[] {
  const placed = runs.map((run) => {
    const value = key === null ? "" : run.varied![key]!;
    const x = key === "conflict" ? String(Math.round(+value * 100)) : String(value);
    return { x, batch: apart === "batch" ? "" : String(run.varied!["batch"]), run };
  });
  return [...Map.groupBy(placed, ({ x, batch }) => `${x} ${batch}`).values()]
    .map((own) => ({
      ...own[0]!,
      runs: Map.groupBy(
        own.map(({ run }) => run),
        tokenOf,
      ),
    }))
    .toSorted((a, b) => +a.x - +b.x || 0);
}

/** Returns the points that a phrase such as "at 0 to 10 % conflicts with batch=2" names. */
function pointsIn(where: string, among: readonly Point[]): readonly Point[] {
  const [, count] = /^in (both|all \d+) cases$/i.exec(where) ?? [];
  if (count !== undefined) return (numbers(count)[0] ?? 2) === among.length ? among : [];
  return where.split(", and ").flatMap((part) => {
    const batches = [...part.matchAll(/batch=(\d+)/g)].map(([, batch]) => batch);
    const rest = part.replaceAll(/batch=\d+/g, "");
    const values = rest.match(/\d+|\b[xyz]\b/g);
    const ranges = [...rest.matchAll(/(\d+) to (\d+)/g)];
    const isNamed = (x: string): boolean =>
      !values || values.includes(x) || ranges.some(([, from, to]) => +x >= +from! && +x <= +to!);
    return among.filter(({ x, batch }) => isNamed(x) && (batches.length === 0 || batches.includes(batch)));
  });
}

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
