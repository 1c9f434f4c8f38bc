/** Converts what a host recorded about a scenario's faults into the `faults` section of a result. */
import { hasReplica, membersOf, millisecond, noReplicas, type Micros } from "../../sdk/core/ids.ts";
import type { CatchUp } from "../../cluster/faults/catch-ups.ts";
import type { OpenChange } from "../../cluster/faults/liveness.ts";
import type { Scope } from "../../cluster/faults/scenario.ts";
import type { RunOutcome } from "../../hosts/runtime/coordinator/outcome.ts";
import { changesOf } from "./changes.ts";
import { maintenanceOf } from "./maintenance.ts";
import { movesOf } from "./moves.ts";
import type { CatchUpResult, Faults, OpenChangeResult, RunResult } from "./result.ts";
import { throughputBefore, throughputDuring } from "./throughput.ts";

export type FaultsOutcome = NonNullable<RunOutcome["faults"]>;

/**
 * `stalls` is as in `Recorder`. An `external` system does not reveal what its replicas execute. `members` is the
 * initial number of members.
 */
export const faultsOf = (
  {
    faults,
    excluded,
    faultEvents,
    recoveredAfter,
    catchUps,
    changes,
    openChanges,
    maintenance,
    ...ranges
  }: FaultsOutcome,
  timeline: RunResult["timeline"],
  stalls: readonly Micros[],
  external: boolean,
  members = Infinity,
  witnesses = noReplicas,
): Faults => {
  const events = faultEvents.map(({ at, ...event }) => ({ atMs: at / millisecond, ...event }));
  const result = {
    injected: faults,
    excluded,
    events,
    recoveredAfterMs: recoveredAfter === null ? null : recoveredAfter / millisecond,
    ...(maintenance.length > 0 && { maintenance: maintenanceOf(maintenance, events, timeline, stalls) }),
  };
  if (external) return result;
  const { moves, openRequests } = ranges;
  const isMember = ({ replica, partition, manager }: CatchUp & Scope): boolean =>
    manager === true || replica < members || changes.some((change) => change.partition === partition);
  return {
    ...result,
    // `CatchUps` learns from the first change which replicas are spares. Witnesses execute nothing.
    catchUps: catchUps
      .filter((each) => isMember(each) && !hasReplica(witnesses, each.replica))
      .map((each) => catchUpOf(each, events, timeline)),
    changes: changesOf(changes, events, timeline, stalls),
    ...(openChanges && { openChanges: openChanges.map(openChangeOf) }),
    ...(openRequests && { openRequests, ...(moves.length > 0 && { moves: movesOf(moves) }) }),
  };
};

const openChangeOf = ({ before, after, since, ...rest }: OpenChange & Scope): OpenChangeResult => ({
  before: membersOf(before),
  after: membersOf(after),
  sinceMs: since / millisecond,
  ...rest,
});

const catchUpOf = (
  { replica, from, to, done, sent, leader, ...scope }: CatchUp & Scope,
  events: Faults["events"],
  timeline: RunResult["timeline"],
): CatchUpResult => {
  const [fromMs, toMs] = [from / millisecond, to / millisecond];
  return {
    replica,
    ...scope,
    fromMs,
    toMs,
    caughtUp: done,
    sent: sent.flatMap((bytes, other) => (bytes === 0 ? [] : [{ replica: other, bytes, leads: other === leader }])),
    throughputOpsPerSec: {
      before: throughputBefore(timeline, events),
      during: throughputDuring(timeline, fromMs, toMs),
    },
  };
};
