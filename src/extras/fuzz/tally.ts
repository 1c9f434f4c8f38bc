/**
 * Adds up the results of seeds. The sum is the same, byte for byte, however the seeds were spread over threads and
 * machines.
 */
import { addCounts, type FaultCounts } from "../../cluster/faults/scenario.ts";
import type { CaseOutcome } from "./run-case.ts";

/** How often a rare state was reached, and in how many seeds. */
export interface Reached {
  readonly times: number;
  readonly seeds: number;
}

/** A remark is a finding that fails no seed. */
export interface Remark {
  readonly seed: number;
  /** This is empty for the nodes of `exec:`, which have no modes. */
  readonly mode: string;
  readonly kind: string;
  readonly detail: string;
}

const maxRemarks = 3;

export interface Tally {
  /** The number of seeds that were run. */
  readonly seeds: number;
  readonly commands: number;
  readonly shortWalks: number;
  readonly undecided: number;
  readonly faults: FaultCounts;
  /** The faults that were drawn and skipped, because the protocol's fault model excludes them. */
  readonly excluded: FaultCounts;
  /** This has every rare state, including those that were never reached. */
  readonly coverage: Readonly<Record<string, Reached>>;
  /** Only the first few are kept, in the order of their seeds. */
  readonly remarks: readonly Remark[];
}

/** A range of consecutive seeds, of which only the last may have failed. */
export interface SeedRange<F> extends Tally {
  readonly first: number;
  readonly failure: F | null;
  /** The failure has ended its thread. No later seed is tried, because it may hang too. */
  readonly fatal: boolean;
}

/** A campaign stops after this many failing seeds, because more would probably show the same bug. */
export const maxFailures = 10;

export const sumOf = (tallies: readonly Tally[]): Tally => {
  const sum = { seeds: 0, commands: 0, shortWalks: 0, undecided: 0, faults: {}, excluded: {} };
  const reached = new Map<string, Reached>();
  for (const { seeds, commands, shortWalks, undecided, faults, excluded, coverage } of tallies) {
    for (const [state, more] of Object.entries(coverage)) {
      const before = reached.get(state) ?? { times: 0, seeds: 0 };
      reached.set(state, { times: before.times + more.times, seeds: before.seeds + more.seeds });
    }
    sum.seeds += seeds;
    sum.commands += commands;
    sum.shortWalks += shortWalks;
    sum.undecided += undecided;
    addCounts(sum.faults, faults);
    addCounts(sum.excluded, excluded);
  }
  const [faults, excluded] = [byName(Object.entries<number>(sum.faults)), byName(Object.entries<number>(sum.excluded))];
  const remarks = tallies.flatMap((tally) => tally.remarks).slice(0, maxRemarks);
  return { ...sum, faults, excluded, coverage: byName([...reached]), remarks };
};

/** Adds up the runs of one seed. The coverage names `states` even if no run reached them. */
export const tallyOf = (outcomes: readonly CaseOutcome[], states: readonly string[]): Tally => {
  const all = new Set([...states, ...outcomes.flatMap(({ reached }) => [...reached.keys()])]);
  const coverage = Array.from(all, (state): [string, Reached] => {
    const times = outcomes.reduce((sum, { reached }) => sum + (reached.get(state) ?? 0), 0);
    return [state, { times, seeds: Math.min(times, 1) }];
  });
  const sum = sumOf(outcomes.map((outcome) => ({ shortWalks: 0, ...outcome, seeds: 0, coverage: {}, remarks: [] })));
  return { ...sum, seeds: 1, coverage: byName(coverage) };
};

/** Returns the first remark of a run, if it has any. */
export const remarksOf = ({ remarks = [] }: CaseOutcome, seed: number, mode = "time"): Remark[] =>
  remarks.slice(0, 1).map((remark) => ({ seed, mode, ...remark }));

const byName = <T>(entries: readonly (readonly [string, T])[]): Record<string, T> =>
  Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)));

/**
 * Sorts the ranges, joins adjacent ones, and drops those after the seed at which a single thread would have stopped.
 */
export const mergeRanges = <F>(ranges: readonly SeedRange<F>[]): SeedRange<F>[] => {
  const joined: SeedRange<F>[] = [];
  let failures = 0;
  for (const range of ranges.toSorted((a, b) => a.first - b.first)) {
    const last = joined.at(-1);
    if (last?.failure === null && last.first + last.seeds === range.first)
      joined[joined.length - 1] = { ...range, ...sumOf([last, range]), first: last.first };
    else joined.push(range);
    if (range.fatal || (range.failure !== null && ++failures === maxFailures)) break;
  }
  return joined;
};

export const failuresOf = <F>(ranges: readonly SeedRange<F>[]): F[] =>
  ranges.flatMap(({ failure }) => (failure === null ? [] : [failure]));
