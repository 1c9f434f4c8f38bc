/** The liveness check with partitions: a move or a request may stay open only if a group that it needs has no quorum. */
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { Layout } from "../group/layout.ts";
import type { GroupId } from "../group/spec.ts";
import type { GroupSteps } from "./group-steps.ts";
import { overloaded, type Excuse, type RunEnd } from "./liveness.ts";
import type { Move, Moves } from "./moves.ts";
import { groupName, scopeOf } from "./scenario.ts";

/** A request that was open when its client gave up, and the group that the client was asking. */
export interface OpenRequest {
  readonly range: RangeId;
  readonly group: GroupId;
}

/** The requests for one range that stayed open for one reason. */
export interface OpenRequests extends Excuse {
  readonly range: RangeId;
  readonly requests: number;
}

export interface RangesOutcome {
  /** A move that has not completed has an `open`. */
  readonly moves: readonly (Move & { readonly open?: Excuse })[];
  /** This is null without partitions. */
  readonly openRequests: readonly OpenRequests[] | null;
}

interface Cluster {
  readonly layout: Layout;
  readonly groups: readonly Pick<GroupSteps, "outage">[];
  readonly moves: Pick<Moves, "all" | "open" | "map">;
}

export class RangeLiveness {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** This is true while a move is open that the running replicas can complete. */
  get expectsMove(): boolean {
    return this.#cluster.moves.open.some((move) => this.#outageIn(this.#neededBy(move)) === null);
  }

  /** Call this after the drain. Times count from `opens`. */
  check(open: readonly OpenRequest[], end: Pick<RunEnd, "interrupted" | "overload">, opens: number): RangesOutcome {
    const { layout, moves } = this.#cluster;
    if (layout.manager === null) return { moves: [], openRequests: null };
    const excuseOf = (needed: readonly GroupId[], isHeldUp = false): Excuse => {
      if (end.interrupted) return { stuck: false, reason: "the run was interrupted" };
      const outage = this.#outageIn(needed);
      if (outage !== null) return { stuck: false, cause: "noQuorum", reason: outage };
      if (isHeldUp) return overloaded;
      const groups = [...new Set(needed)].map((group) => this.#nameOf(group)).join(", ");
      return { stuck: true, reason: `all faults were healed, and a quorum was up in ${groups}` };
    };
    const requests = open.map((request) => ({
      range: request.range,
      ...excuseOf(this.#neededFor(request), end.overload?.keptRequestsOpen),
    }));
    return {
      moves: moves.all.map((move) => ({
        ...move,
        from: move.from - opens,
        frozen: move.frozen === null ? null : move.frozen - opens,
        to: move.to - opens,
        ...(moves.open.includes(move) && { open: excuseOf(this.#neededBy(move), end.overload?.outlastedRun) }),
      })),
      openRequests: [...Map.groupBy(requests, ({ range, reason }) => `${range} ${reason}`).values()]
        .map((alike) => ({ ...alike[0]!, requests: alike.length }))
        .sort((a, b) => a.range - b.range),
    };
  }

  /**
   * Returns what a group's checks must allow for. Open requests for the ranges of other groups do not keep it from
   * being checked, and the replicas of a group without a quorum need not have caught up with each other.
   */
  endingOf(group: GroupId, open: readonly OpenRequest[]): { unanswered: number; hasQuorum: boolean } {
    const { groups, moves } = this.#cluster;
    const hasVisited = (range: RangeId): boolean =>
      range === group || moves.all.some((move) => move.range === range && move.target === group);
    const unanswered = open.filter((request) => request.group === group || hasVisited(request.range)).length;
    return { unanswered, hasQuorum: groups[group]!.outage === null };
  }

  /** A move also waits for the earlier moves of its range, and for the former owner to delete its copy. */
  #neededBy(move: Move): GroupId[] {
    const { layout, moves } = this.#cluster;
    const { owner, from } = moves.map.ranges[move.range]!;
    const queue = moves.open.slice(0, moves.open.indexOf(move) + 1).filter(({ range }) => range === move.range);
    return [owner, from ?? owner, ...queue.map(({ target }) => target), layout.manager!];
  }

  /** A request needs the manager only if its client lacks the latest map, or if its range is frozen. */
  #neededFor({ range, group }: OpenRequest): GroupId[] {
    const { layout, moves } = this.#cluster;
    const { owner } = moves.map.ranges[range]!;
    const move = moves.open.find((each) => each.range === range && each.frozen !== null);
    if (move !== undefined) return [owner, move.target, layout.manager!];
    return group === owner ? [owner] : [owner, layout.manager!];
  }

  #outageIn(needed: readonly GroupId[]): string | null {
    for (const group of needed) {
      const { outage } = this.#cluster.groups[group]!;
      if (outage !== null) return `${this.#nameOf(group)} has no quorum (${outage})`;
    }
    return null;
  }

  #nameOf(group: GroupId): string {
    return groupName(scopeOf(group, this.#cluster.layout.manager));
  }
}
