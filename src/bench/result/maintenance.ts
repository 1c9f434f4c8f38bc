/** Computes the outcome and the cost of a scenario's leadership transfers and snapshots. */
import { millisecond, type Micros } from "../../sdk/core/ids.ts";
import type { MaintenanceStep, MaintenanceType } from "../../cluster/faults/maintenance.ts";
import { isMaintenance, type Scope } from "../../cluster/faults/scenario.ts";
import { longestStall } from "./changes.ts";
import type { Faults, RunResult } from "./result.ts";

/** Times count from the start of the measured window. */
export interface MaintenanceResult
  extends Pick<MaintenanceStep, "type" | "replica" | "done" | "note" | "bytes">, Scope {
  readonly fromMs: number;
  /** When it was done or had failed. */
  readonly toMs: number;
  /** Longest time without a reply to any client, from `fromMs` until the next step or the end of the load. */
  readonly longestStallMs: number;
}

export const maintenanceOf = (
  steps: readonly MaintenanceStep[],
  events: Faults["events"],
  timeline: RunResult["timeline"],
  stalls: readonly Micros[],
): MaintenanceResult[] =>
  steps.map(({ from, to, ...step }) => {
    const [fromMs, toMs] = [from / millisecond, to / millisecond];
    const { windowMs, completed } = timeline;
    const next = events.find(({ atMs }) => atMs >= toMs && atMs > fromMs)?.atMs ?? Infinity;
    const [first, end] = [Math.floor(fromMs / windowMs), Math.min(completed.length, Math.ceil(next / windowMs))];
    return { ...step, fromMs, toMs, longestStallMs: longestStall(stalls, timeline, first, end) / millisecond };
  });

/** Returns, for example, "transfer to 2" or "snapshot of 0". */
export const maintenanceText = (type: MaintenanceType, replica: number | string): string =>
  `${type} ${type === "transfer" ? "to" : "of"} ${replica}`;

/** Returns whether the run had a scenario with more than transfers, snapshots and moves. */
export const hasFaults = ({ faults }: Pick<RunResult, "faults">): boolean =>
  Boolean(faults) &&
  ((faults!.maintenance ?? faults!.moves) === undefined ||
    faults!.events.some(({ fault }) => !isMaintenance(fault) && fault.type !== "move"));
