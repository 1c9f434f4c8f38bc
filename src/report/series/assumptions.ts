/** States the assumptions that can decide a comparison. They stand beside every answer, and in every figure and caption. */
import { harnessOptions } from "../../bench/plan/harness-options.ts";
import { outageIn } from "../../bench/result/outage.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { list } from "../findings/words.ts";
import { distinct } from "../list.ts";
import { number } from "../text.ts";
import { unlikeOptionsIn } from "./unlike-options.ts";

export const assumptionsOf = (runs: readonly RunResult[]): string[] => [
  ...noBatching(runs),
  ...unequalOptions(runs),
  ...switchedOff(runs),
];

/** A replica that takes one input at a time never has two requests to put into a batch. */
export function noBatching(runs: readonly RunResult[]): string[] {
  const serial = runs.filter(({ costs }) => costs?.micros.inputs === 1);
  return [...Map.groupBy(serial, ({ costs }) => costs!.name)].map(([name, own]) => {
    const isGeneral = runs.every((run) => run.costs?.name !== name || own.includes(run));
    const prices = [...Map.groupBy(own, ({ costs }) => costs!.micros.receive)];
    const texts = prices.map(([micros, some]) => `${number(micros)} µs${prices[1] ? ` in ${titlesOf(some)}` : ""}`);
    const price = prices.some(([micros]) => micros > 0) ? `, and receiving a message takes ${texts.join(", or ")}` : "";
    return `The CPU cost model ${name} allows no batching${isGeneral ? "" : ` in ${titlesOf(own)}`}${price}.`;
  });
}

const titlesOf = (runs: readonly RunResult[]): string => list(distinct(runs.map(({ title }) => title)));

/**
 * The defaults in which built-in protocols differ concern elections, so they are left out if nothing disturbed a leader.
 * Older results do not say which options were set.
 */
const mayMatter = (
  name: string,
  { faults, leaderChanges, plugin, nonDefault, automaticOptions, options }: RunResult,
): boolean =>
  Boolean(faults || leaderChanges || (plugin && Object.hasOwn(options, name))) ||
  nonDefault === undefined ||
  Object.keys(nonDefault).some((key) => key.split(".").at(-1) === name && !automaticOptions?.includes(key));

function unequalOptions(runs: readonly RunResult[]): string[] {
  const all = unlikeOptionsIn(runs).flatMap(({ name, settings }) =>
    runs.some((run) => mayMatter(name, run)) ? settings : [],
  );
  const parts = [...Map.groupBy(all, ({ titles }) => list(titles))].map(
    ([who, own]) => `${who} ${own[0]!.titles.length > 1 ? "have" : "has"} ${list(own.map(({ setting }) => setting))}`,
  );
  return parts.length === 0 ? [] : [`The protocols' options differ: ${parts.join("; ")}.`];
}

/** A protocol that stopped serving may have an option against that, which no rival has and which therefore does not differ. */
function switchedOff(runs: readonly RunResult[]): string[] {
  return [...Map.groupBy(runs.filter(outageIn), ({ title }) => title)].flatMap(([title, own]) => {
    const isOwn = (name: string): boolean =>
      !Object.hasOwn(harnessOptions, name) &&
      runs.every((run) => run.title === title || !Object.hasOwn(run.options, name));
    const off = Object.keys(own[0]!.options).filter(
      (name) => isOwn(name) && own.every(({ options }) => options[name] === false),
    );
    return off.length === 0
      ? []
      : `${title} ran with ${list(off.map((name) => `${name}=false`))}, and may behave differently with other settings.`;
  });
}
