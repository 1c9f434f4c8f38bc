/** Reads the findings of a sweep as a reader would, and checks each claim against the sweep's table. */
import type { RunResult } from "../../src/result/result.ts";
import type { FindingGroup } from "../../src/report/findings/finding.ts";
import type { Table } from "../../src/report/tables/table.ts";
import { panelName } from "../../src/report/series/sweep-points.ts";

type Row = Readonly<Record<string, string | number | null>>;

interface Point {
  readonly x: string;
  readonly panel: string;
  /** By the series' token: `#0`, `#1` and so on. */
  readonly rows: ReadonlyMap<string, Row>;
}

const columns: Readonly<Record<string, string>> = {
  throughput: "throughput",
  "median latency": "p50",
  "p99 latency": "p99",
  "median latency (mean of sites)": "site-mean-p50",
  "p99 latency (mean of sites)": "site-mean-p99",
  "share on the fast path": "fast-path",
  "messages per operation": "messages",
  "bytes per operation": "bytes",
};
const noun = `(${Object.keys(columns).toReversed().join("|").replaceAll(/[()]/g, "\\$&")})`;

const tokens = (text: string): string[] => text.match(/#\d+/g) ?? [];
const numberOf = (text: string): number => Number(text.replaceAll(",", ""));
const valueOf = (point: Point, name: string, column: string) => point.rows.get(name)?.[column] as number;
/** Returns the value with the sign that makes less better. */
const cost = (point: Point, name: string, column: string): number =>
  valueOf(point, name, column) * (["throughput", "fast-path"].includes(column) ? -1 : 1);
const having = (point: Point, column: string): string[] =>
  [...point.rows.keys()].filter((name) => valueOf(point, name, column) !== null);
const printed = (value: number): number => (value >= 1000 ? Math.round(value) : Number(value.toPrecision(3)));

/** Returns the kinds of sentence that were checked, and the claims that are false. */
export function checkClaims(findings: readonly FindingGroup[], table: Table, runsOf: (row: Row) => RunResult[]) {
  const { names, points } = read(table);
  const checked: string[] = [];
  const wrong: string[] = [];
  const atSite = (point: Point, name: string, site: string, column: string): number => {
    const values = runsOf(point.rows.get(name)!)
      .flatMap(({ sites }) => sites.filter((one) => one.site === site))
      .map((one) => (column === "throughput" ? -one.throughputOpsPerSec : one.latencyMs.response[column as "p50"]))
      .toSorted((a, b) => a - b);
    return (values[Math.floor((values.length - 1) / 2)]! + values[Math.floor(values.length / 2)]!) / 2;
  };
  const remarked = new Map<string, Point[] | null>();
  for (const sentence of findings.flatMap(({ items }) => items)) {
    const text = names
      .toSorted((a, b) => b.length - a.length)
      .reduce((rest, name) => rest.replaceAll(name, `#${names.indexOf(name)}`), sentence);
    const claim = (kind: string, holds: boolean): void => {
      checked.push(kind);
      if (!holds) wrong.push(`${kind}: ${sentence}`);
    };
    /** A place that only counts points claims that at least so many have the property. */
    const atAll = (kind: string, place: string, among: readonly Point[], holds: (point: Point) => boolean): void => {
      const [, count, total] = /^at (\d+) of (\d+) points$/i.exec(place) ?? [];
      if (count !== undefined) claim("count", among.filter(holds).length >= +count && among.length === +total!);
      else claim(kind, named(place, among).length > 0 && named(place, among).every(holds));
    };

    const best = new RegExp(`^(?:Highest|Lowest|Largest|Fewest) ${noun}( with .*?)?: (.*?)\\.(?: The load .*)?$`).exec(
      text,
    );
    for (const clause of best?.[3]!.split("; ") ?? []) {
      const [, who, place, notes = ""] = /^(.*?) (at .*?)(?: \((.*)\))?$/.exec(clause)!;
      if (who!.startsWith("too noisy")) continue;
      const among = named(`at every point${best![2] ?? ""}`, points);
      atAll("best", place!, among, (point) => isBest(point, columns[best![1]!]!, who!, notes));
    }

    const crossing = new RegExp(`^In ${noun}( with .*?)?, (#.*)\\.$`).exec(text);
    for (const clause of crossing?.[3]!.split("; ") ?? []) {
      const [, losers, winners, from, to] = /^(.*) falls? behind (.*) between \D*([\d.]+) and ([\d.]+)/.exec(clause)!;
      const [before, after] = [from, to].map((x) => named(`at ${x}${crossing![2] ?? ""}`, points)[0]!);
      const column = columns[crossing![1]!]!;
      for (const a of tokens(losers!))
        for (const b of tokens(winners!))
          claim("crossover", isAhead(before!, a, b, column) && isAhead(after!, b, a, column));
    }

    const pooled = new RegExp(`^(At .*?), pooled ${noun} gives .*?sites(?::|\\. For example, (at .*?)) (#.*)\\.$`).exec(
      text,
    );
    if (pooled !== null) {
      const column = columns[pooled[2]!]!;
      atAll("pooled", pooled[1]!, points, (point) => isReordered(point, column, false));
      remarked.set(column, pooled[1]!.endsWith("points") ? null : named(pooled[1]!, points));
      const [point] = named(pooled[3] ?? pooled[1]!, points) as [Point];
      const [a, b] = tokens(pooled[4]!) as [string, string];
      const values = [column, `site-mean-${column}`].flatMap((one) => [a, b].map((name) => valueOf(point, name, one)));
      const quoted = pooled[4]!.match(/[\d,.]+(?= ms)/g)!.map(numberOf);
      claim("pooled example", String(quoted) === String(values.map(printed)));
      if (pooled[4]!.endsWith("every site"))
        for (const { site } of runsOf(point.rows.get(a)!)[0]!.sites)
          claim("every site", printed(atSite(point, a, site, column)) <= printed(atSite(point, b, site, column)));
    }

    const sites = new RegExp(
      `^(At .*?), the order by ${noun} is .*?sites(?::|\\. For example, (at .*?)) (#\\d+) is ahead of (#\\d+) at (.*)\\.$`,
    ).exec(text);
    if (sites !== null) {
      const column = columns[sites[2]!]!;
      const overall = column === "throughput" ? column : `site-mean-${column}`;
      const differs = (point: Point, a: string, b: string, site: string): boolean =>
        cost(point, a, overall) >= cost(point, b, overall) &&
        atSite(point, a, site, column) < atSite(point, b, site, column);
      atAll("sites", sites[1]!, points, (point) =>
        pairs(having(point, overall)).some(([a, b]) =>
          runsOf(point.rows.get(a)!)[0]!.sites.some(({ site }) => differs(point, a, b, site)),
        ),
      );
      const [point] = named(sites[3] ?? sites[1]!, points) as [Point];
      for (const site of sites[6]!.split(/, | and /)) claim("site example", differs(point, sites[4]!, sites[5]!, site));
    }
    if (!best && !crossing && !pooled && !sites) checked.push(`other: ${sentence}`);
  }
  // A clear reversal at a point where every series ran must not go unmentioned.
  for (const column of ["p50", "p99"]) {
    const told = remarked.get(column);
    const missed = points.filter((point) => point.rows.size === names.length && isReordered(point, column, true));
    if (told !== null && missed.some((point) => !told?.includes(point))) wrong.push(`no remark on pooled ${column}`);
  }
  return { checked, wrong };
}

function read(table: Table): { names: string[]; points: Point[] } {
  const header = table.columns.flatMap(({ csv }) => csv);
  const keys = header.slice(0, header.indexOf("protocol"));
  const rows = table.rows.map((cells): Row => {
    const values = cells.flatMap((cell) => cell.values);
    return Object.fromEntries(header.map((name, i) => [name, values[i]!]));
  });
  const names = [...new Set(rows.map(({ protocol }) => String(protocol)))];
  const points = [...Map.groupBy(rows, (row) => JSON.stringify(keys.map((key) => row[key]))).values()].map((own) => ({
    x: String(own[0]![keys.at(-1)!]),
    panel: panelName(Object.fromEntries(keys.slice(0, -1).map((key) => [key, own[0]![key]!]))).replaceAll(
      ", ",
      " and ",
    ),
    rows: new Map(own.map((row) => [`#${names.indexOf(String(row.protocol))}`, row])),
  }));
  return { names, points };
}

/** Returns the points that a phrase such as "at conflict rate 0 to 0.1 with 3 replicas" names. */
function named(place: string, among: readonly Point[]): Point[] {
  return place.split(", and ").flatMap((part) => {
    const [values, panels] = part.split(" with ") as [string, string?];
    const ranges = [...values.matchAll(/([\d.]+) to ([\d.]+)/g)];
    const isNamed = (x: string): boolean =>
      values.includes("every point") ||
      values.split(/,? |=/).includes(x) ||
      ranges.some(([, from, to]) => +x >= +from! && +x <= +to!);
    return among.filter(({ x, panel }) => isNamed(x) && (panels?.split(/, | or /).includes(panel) ?? true));
  });
}

function pairs(names: readonly string[]): [string, string][] {
  return names.flatMap((a) => names.filter((b) => b !== a).map((b): [string, string] => [a, b]));
}

/** `a` is better by at least `share`, and the intervals do not overlap. */
function isAhead(point: Point, a: string, b: string, column: string, share = 0.05): boolean {
  const of = (name: string, end = ""): number => valueOf(point, name, column + end);
  const isApart = of(a, ".high") < of(b, ".low") || of(b, ".high") < of(a, ".low");
  return isApart && cost(point, b, column) - cost(point, a, column) >= share * Math.max(of(a), of(b));
}

function isReordered(point: Point, column: string, clearly: boolean): boolean {
  const mean = `site-mean-${column}`;
  const order = (a: string, b: string, one: string): number =>
    Math.sign(printed(valueOf(point, a, one)) - printed(valueOf(point, b, one)));
  return pairs(having(point, mean).filter((name) => valueOf(point, name, mean) !== undefined)).some(([a, b]) =>
    clearly ? isAhead(point, a, b, mean, 0.2) && order(a, b, column) >= 0 : order(a, b, mean) !== order(a, b, column),
  );
}

function isBest(point: Point, column: string, who: string, notes: string): boolean {
  const all = having(point, column).toSorted((a, b) => cost(point, a, column) - cost(point, b, column));
  const isTie = who === "no clear winner";
  const winners = isTie ? all : tokens(who);
  const rest = all.filter((name) => !winners.includes(name));
  const values = winners.map((name) => valueOf(point, name, column));
  if (!winners.every((name) => all.includes(name))) return false;
  if (pairs(winners).some(([a, b]) => isAhead(point, a, b, column, 0.2))) return false;
  if (!values.includes(valueOf(point, all[0]!, column))) return false;
  if (!who.includes(" or ") && !winners.every((a) => rest.every((b) => isAhead(point, a, b, column)))) return false;
  const isExplained = winners.length === 1 || notes !== "";
  if (!isExplained && new Set(values.map(printed)).size > 1) return false;

  return notes.split(/, (?=\d)/).every((note) => {
    if (note === "") return true;
    if (note === "all equal") return new Set(values.map(printed)).size === 1;
    const within = /^within ([\d,]+) % of each other$/.exec(note);
    if (within) return Math.max(...values) <= Math.min(...values) * (1 + numberOf(within[1]!) / 100) + 1e-9;
    const [, from, to = from, unit, next] = /^([\d.,]+)(?:(?: %)? to ([\d.,]+))? (% above|% below|times|\S+)(.*)$/.exec(
      note,
    )!;
    const [low, high] = [from!, to!].map(numberOf) as [number, number];
    if (next === "")
      return values.every((value) =>
        ((shown) => shown >= low && shown <= high)(printed(unit === "%" ? value * 100 : value)),
      );
    const second = valueOf(point, rest[0]!, column);
    if (!tokens(next!).every((name) => printed(valueOf(point, name, column)) === printed(second))) return false;
    // A single number is rounded to its last digit. A range has to contain every value.
    const slack = low < high ? 1e-6 : unit === "times" ? 0.0501 : 0.501;
    return values.every((value) => {
      const lead = unit === "times" ? value / second : (value / second - 1) * (unit === "% above" ? 100 : -100);
      return lead >= low - slack && lead <= high + slack;
    });
  });
}
