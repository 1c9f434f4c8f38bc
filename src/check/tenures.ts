/**
 * Follows the ranges of a cluster from group to group. It checks that each tenure is in one group, and that a range arrives
 * in the state in which it left. Each tenure has a ledger of its own. The latest one must contain every request that the
 * range has ever acknowledged, which fails if sessions are left behind or a former owner goes on serving.
 */
import type { RangeId, Tenure } from "../sdk/core/ranges.ts";
import type { Violation } from "./violation.ts";

interface Known {
  group?: number;
  /** The state in which the tenure began, as the first replica at either end of the move reported it. */
  start?: { readonly state: string; readonly by: string };
}

export class Tenures {
  /** The tenures by range and epoch. An entry without a group stands for a range that has left and not arrived. */
  readonly #known: Known[][] = [];
  readonly #acknowledged: Map<number, number>[] = [];

  /** Returns how many of its first requests to the range each client has had acknowledged. The caller fills it. */
  acknowledged(range: RangeId): Map<number, number> {
    return (this.#acknowledged[range] ??= new Map());
  }

  /** A replica of the group has the range. Returns a violation if another group has had it in the same tenure. */
  opened(tenure: Tenure, group: number): Violation | null {
    const first = (this.#of(tenure).group ??= group);
    return first === group ? null : violation(tenure, `partition ${first} serves it, too`);
  }

  /** A replica has sent or received the state with which the tenure begins. `by` says which replica did what. */
  handedOver(tenure: Tenure, state: string, by: string): Violation | null {
    const first = (this.#of(tenure).start ??= { state, by });
    return first.state === state ? null : violation(tenure, `${by} ${state}, but ${first.by} ${first.state}`);
  }

  /** Returns whether the range is still served in this tenure. */
  isCurrent({ range, epoch }: Tenure): boolean {
    return this.#known[range]!.length === epoch + 1;
  }

  #of({ range, epoch }: Tenure): Known {
    return ((this.#known[range] ??= [])[epoch] ??= {});
  }
}

const violation = ({ range, epoch }: Tenure, what: string): Violation => ({
  check: "ledger",
  detail: `range ${range}, move ${epoch}: ${what}`,
});
