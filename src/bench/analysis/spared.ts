/** Finds the steps of a scenario that hit some runs and spared others. */
import { kinds, type Kind } from "../../cluster/faults/kinds.ts";
import { groupName, isClusterWide, type FaultCounts } from "../../cluster/faults/scenario.ts";
import { sum } from "../../sdk/core/lists.ts";
import type { Faults, RunResult } from "../result/result.ts";

type Runs = readonly Pick<RunResult, "faults">[];

/** Returns the kinds of step that were skipped in one of the runs, or that hit nothing there. */
export const missedKinds = (runs: Runs): Kind[] => [
  ...new Set(talliesOf(runs).flatMap(({ missed }) => Object.keys(missed) as Kind[])),
];

/**
 * Returns those of them that hit `others` more often. A run without such a step in its scenario was spared nothing,
 * because users compare it with a faulty run to see what the fault costs.
 */
export const sparedKinds = (runs: Runs, others: Runs): Kind[] =>
  missedKinds(runs).filter((kind) => hitsOf(others, kind) * runs.length > hitsOf(runs, kind) * others.length);

const hitsOf = (runs: Runs, kind: Kind): number => sum(talliesOf(runs).map(({ hit }) => hit[kind] ?? 0));

interface Tally {
  readonly hit: FaultCounts;
  readonly missed: FaultCounts;
}

/** A ranking asks for the same run once for each metric, site and rival. */
const tallies = new WeakMap<Faults, Tally>();

const talliesOf = (runs: Runs): Tally[] => runs.flatMap(({ faults }) => (faults ? tallyOf(faults) : []));

function tallyOf(faults: Faults): Tally {
  const known = tallies.get(faults);
  if (known !== undefined) return known;
  const tally = { hit: { ...faults.injected }, missed: { ...faults.excluded } };
  for (const kind of [...withoutVictim(faults), ...notBegun(faults)]) {
    tally.hit[kind] = (tally.hit[kind] ?? 0) - 1;
    tally.missed[kind] = (tally.missed[kind] ?? 0) + 1;
  }
  tallies.set(faults, tally);
  return tally;
}

/**
 * Returns the steps that waited in vain for their moment, or whose replica was out already. Where nobody is elected, a
 * second `crash: leader` means the same replica as the first.
 */
function withoutVictim({ events }: Faults): Kind[] {
  const [down, isolated] = [new Set<string>(), new Set<string>()];
  return events.flatMap(({ fault, victim }) => {
    const replica = victim ?? ("replica" in fault ? fault.replica : "all");
    const group = `${groupName(fault)}:`;
    const name = group + replica;
    if (fault.type === "restart" || fault.type === "wipe" || fault.type === "heal") {
      const out = fault.type === "heal" ? isolated : down;
      for (const one of out)
        if (isClusterWide(fault) || (replica === "all" ? one.startsWith(group) : one === name)) out.delete(one);
      return [];
    }
    const wasOut =
      (kinds[fault.type].needsRunning && down.has(name)) || (fault.type === "isolate" && isolated.has(name));
    if (replica !== "all" && fault.type === "isolate") isolated.add(name);
    if (replica !== "all" && (fault.type === "crash" || typeof victim === "number")) down.add(name);
    return victim === null || wasOut ? [fault.type] : [];
  });
}

/** Returns the requests that were refused, or whose successor was the leader already. Unsupported ones are `excluded`. */
const notBegun = ({ maintenance = [], excluded }: Faults): Kind[] =>
  maintenance
    .filter(({ type, done, fromMs, toMs }) => !(type in excluded) && fromMs === toMs && (!done || type === "transfer"))
    .map(({ type }) => type);
