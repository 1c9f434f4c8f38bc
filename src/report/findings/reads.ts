import { readByIn, type RunResult } from "../../result/result.ts";
import { median } from "../list.ts";
import { kindsCompared, type KindsCompared } from "../series/read-kinds.ts";
import type { Setting } from "../series/setting.ts";
import { measured, spoken } from "../text.ts";
import { type Finding, type FindingGroup, groupOf } from "./finding.ts";
import { notable, shownByOne } from "./rank.ts";

const listed = new Intl.ListFormat("en-GB");

/** What each kind of read takes, and what it gains over the first kind. Protocols that agree share a sentence. */
export function readFindings(setting: Setting): FindingGroup[] {
  const compared = kindsCompared(setting);
  if (compared.length === 0) return [];
  // Where work takes no time, nothing but the simulator bounds the reads that are answered at once.
  const isBounded = setting.runs.every(({ simulated, costs }) => !simulated || costs !== null);
  const gains = isBounded ? compared.flatMap((each) => said(each, setting, gain)) : [];
  const findings = [...said(compared[0]!, setting, latency), ...gains];
  return [
    groupOf(
      findings,
      setting.runs.every(({ simulated }) => simulated),
    ),
  ];
}

/** The runs of one protocol, by kind of read. */
type ByKind = readonly (readonly [string, readonly RunResult[]])[];

function said({ panel, runs: wanted }: KindsCompared, { series }: Setting, say: (kinds: ByKind) => Finding): Finding[] {
  const own = series.flatMap(({ name, runs }) => {
    const results = runs.map(({ result }) => result).filter((result) => wanted.includes(result));
    const kinds = [...Map.groupBy(results, readByIn)];
    return kinds.length < 2 ? [] : [{ name, ...say(kinds) }];
  });
  return [...Map.groupBy(own, ({ text }) => text)].map(([text, alike]) => ({
    text: `with ${listed.format(alike.map(({ name }) => name))}${panel === "" ? "" : `, at ${panel},`} ${text}.`,
    exact: alike.map(({ name, exact }) => `${name}: ${exact}.`).join(" "),
  }));
}

/** Each site counts once, however many reads its clients get done. */
const atMedianSite = ({ sites }: RunResult): number =>
  median(sites.flatMap(({ latencyMs: { byOperation } }) => (byOperation?.read.count ? [byOperation.read.p50] : [])));

function latency(kinds: ByKind): Finding {
  const told = (text: (ms: number) => string): string[] =>
    kinds.map(([kind, runs]) => `${text(median(runs.map(atMedianSite)))} ms by ${kind}`);
  return { text: `a read at the median site takes ${listed.format(told(spoken))}`, exact: told(measured).join(", ") };
}

function gain(kinds: ByKind): Finding {
  const rates = kinds.map(([kind, runs]) => ({ kind, rate: median(runs.map((run) => run.throughputOpsPerSec)) }));
  const first = rates[0]!;
  const least = kinds[0]![1][0]!.simulated ? notable : shownByOne;
  const told = rates.slice(1).map(({ kind, rate }) => {
    const ratio = rate / first.rate;
    return `${Math.abs(ratio - 1) < least ? "about the same" : `${spoken(ratio)} times as high`} by ${kind}`;
  });
  return {
    text: `throughput is ${listed.format(told)}, compared with reads by ${first.kind}`,
    exact: rates.map(({ kind, rate }) => `${measured(rate)} ops/s by ${kind}`).join(", "),
  };
}
