/** The liveness check: every membership change that a scenario requests completes. */
import { membersOf, noReplicas, second, type Micros, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { FaultEvent } from "./bands.ts";
import { hasQuorum, type Quorums } from "./quorums.ts";
import { isFailure } from "./scenario.ts";

/** The time without faults that a change has to complete. It has longer while the load goes on. */
export const changeLimit: Micros = 30 * second;

interface Request {
  readonly before: ReplicaSet;
  readonly after: ReplicaSet;
  /** When the scenario requested the change. */
  readonly since: Micros;
}

/** Says why a change, a move or a request did not complete. */
export interface Excuse {
  /** This is true if it fails the check. */
  readonly stuck: boolean;
  /** What leaves the check undecided. It is absent if the check fails, or if the run was interrupted. */
  readonly cause?: "overload" | "noQuorum";
  readonly reason: string;
}

/** A change that had not completed when the run ended, or that was overdue when the load ended. */
export interface OpenChange extends Request, Excuse {}

/** Says until when machines had a backlog. Whatever that has held up is left undecided. */
export interface Overload {
  readonly atLoadEnd: boolean;
  /** This is true if the cluster was still working on requests when their clients gave up. */
  readonly keptRequestsOpen: boolean;
  readonly outlastedRun: boolean;
}

export const overloaded: Excuse = { stuck: false, cause: "overload", reason: "the cluster was overloaded" };

export interface RunEnd {
  readonly loadEnd: Micros;
  /** See `lastFaultOf`. */
  readonly lastFault: Micros;
  readonly down: ReplicaSet;
  readonly interrupted: boolean;
  readonly overload?: Overload;
}

export class Liveness {
  readonly #quorums: Quorums;
  /** The operator works on the first one, and the others are queued behind it. */
  readonly #open: Request[] = [];
  readonly #completed: (Request & { readonly at: Micros })[] = [];

  constructor(quorums: Quorums) {
    this.#quorums = quorums;
  }

  /** The number of changes that have completed. */
  get completions(): number {
    return this.#completed.length;
  }

  requested(request: Request): void {
    this.#open.push(request);
  }

  completed(at: Micros): void {
    const request = this.#open.shift();
    if (request !== undefined) this.#completed.push({ ...request, at });
  }

  /** Returns whether a change is open that can complete without the replicas that are `down`. */
  expectsCompletion(down: ReplicaSet): boolean {
    const [first] = this.#open;
    if (first === undefined) return false;
    const { before, after } = first;
    const needed = this.#quorums.needsAll ? before | after : after & ~before;
    return (needed & down) === noReplicas && [before, after].every((set) => hasQuorum(this.#quorums, set, down));
  }

  /** Returns whether the group can serve without the replicas that are `down`. `members` are those that it should have. */
  canServe(members: ReplicaSet, down: ReplicaSet): boolean {
    if (this.#open.length > 0 && !this.expectsCompletion(down)) return false;
    return this.#quorums.needsAll ? (members & down) === noReplicas : hasQuorum(this.#quorums, members, down);
  }

  /** Returns null if no change was requested. */
  check(end: RunEnd): OpenChange[] | null {
    if (this.#completed.length + this.#open.length === 0) return null;
    const isHeldUp = end.overload?.outlastedRun === true && this.expectsCompletion(end.down);
    const open = this.#open.map((request, position) => {
      if (isHeldUp) return { ...request, ...overloaded };
      const reason = position === 0 ? this.#reason(request, end) : "it is queued behind an open change";
      return { ...request, stuck: !end.interrupted, reason };
    });
    return [...this.#starved(end), ...open];
  }

  /** Finds a change that the load held up: it completed in the drain, but would not have in a cluster that stays busy. */
  #starved({ loadEnd, lastFault, overload }: RunEnd): OpenChange[] {
    const index = this.#completed.findIndex(({ at }) => at > loadEnd);
    if (index === -1) return [];
    const { before, after, since } = this.#completed[index]!;
    const had = loadEnd - Math.max(since, lastFault, this.#completed[index - 1]?.at ?? since);
    if (had < changeLimit) return [];
    if (overload?.atLoadEnd) return [{ before, after, since, ...overloaded }];
    const reason = `it had ${Math.floor(had / second)} s without faults, and went through only after the load had ended`;
    return [{ before, after, since, stuck: true, reason }];
  }

  #reason({ before, after }: Request, { down, interrupted }: RunEnd): string {
    if (interrupted) return "the run was interrupted";
    if (!this.expectsCompletion(down)) return areDown((before | after) & down);
    return `it had ${changeLimit / second} s after the load ended and all faults were healed`;
  }
}

/** Returns when the last fault began, was healed or ran out. Changes of members and maintenance are not faults here. */
export const lastFaultOf = (events: readonly FaultEvent[]): Micros =>
  events.reduce(
    (last, { at, fault }) => (isFailure(fault) ? Math.max(last, at + (fault.type === "pause" ? fault.for : 0)) : last),
    0,
  );

export const areDown = (set: number): string => {
  const replicas = membersOf(set as ReplicaSet);
  return replicas.length === 1 ? `replica ${replicas[0]} is down` : `replicas ${replicas.join(", ")} are down`;
};
