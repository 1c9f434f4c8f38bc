/** The moves of ranges in a result. */
import { millisecond } from "../../sdk/core/ids.ts";
import type { Excuse } from "../../cluster/faults/liveness.ts";
import type { RangesOutcome } from "../../cluster/faults/range-liveness.ts";

/** Times count from the start of the measured window. */
export interface MoveResult {
  readonly range: number;
  /** The partition that had the range, or null if the move's turn never came. */
  readonly source: number | null;
  readonly target: number;
  /** When the scenario requested it. */
  readonly fromMs: number;
  /** When the manager named the new owner, which may be after the load. It is null if that never happened. */
  readonly toMs: number | null;
  /** When the source stopped serving the range, or null if it did not. The range is unavailable from then to `toMs`. */
  readonly frozenMs: number | null;
  /** Why the move did not complete. Absent if it did. */
  readonly open?: Excuse;
}

export const movesOf = (moves: RangesOutcome["moves"]): MoveResult[] =>
  moves.map(({ range, source, target, from, to, frozen, open }) => ({
    range,
    source,
    target,
    fromMs: from / millisecond,
    toMs: to === Infinity ? null : to / millisecond,
    frozenMs: frozen === null ? null : frozen / millisecond,
    ...(open && { open }),
  }));
