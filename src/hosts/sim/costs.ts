import type { Micros } from "../../sdk/core/ids.ts";
import { rareKinds, workKinds, type RareKind, type Work, type WorkKind } from "../../cluster/measure/work.ts";

export { rareKinds };

export type RareCosts = Readonly<Partial<Record<RareKind, number>>>;

/**
 * The cost model: the CPU time of each kind of work, in µs. A node is a serial server, so inputs that arrive while it
 * works wait, and are then taken in one turn, as in a live run. docs/inputs.md says where the numbers come from.
 */
export interface Costs extends Readonly<Record<WorkKind, number>>, RareCosts {
  /** The delay from the first input at an idle node to its turn. Unlike the other times, it uses no CPU. */
  readonly wake: Micros;
  /** The most inputs that a turn takes, or 0 for all that wait. */
  readonly inputs: number;
  /** These add to `request` for reads and for writes. Live runs do not count them, so they are not calibrated. */
  readonly query?: Micros;
  readonly update?: Micros;
}

export const noCosts: Costs = {
  wake: 0,
  inputs: 0,
  turn: 0,
  read: 0,
  write: 0,
  receive: 0,
  send: 0,
  byteIn: 0,
  byteOut: 0,
  request: 0,
  execute: 0,
  record: 0,
  sync: 0,
};

/** Returns the time of this work in µs. */
export const costOf = (costs: Costs, work: Work): number => {
  let sum = 0;
  for (const kind of workKinds) sum += costs[kind] * work[kind];
  return work.sign === undefined && work.scan === undefined ? sum : sum + rareCostOf(costs, work);
};

/** Returns the time of this work's digests, signatures and scans in µs. */
export const rareCostOf = (costs: RareCosts, work: Work): number => {
  let sum = 0;
  for (const kind of rareKinds) sum += (costs[kind] ?? 0) * (work[kind] ?? 0);
  return sum;
};
