/**
 * The interface between the linearizability search and the object that it checks. A model says what operations do, and
 * the search knows nothing else about them.
 */

/** An operation's interval in real time. `returned` is `Infinity` if its outcome is unknown. */
export interface Interval {
  readonly called: number;
  readonly returned: number;
}

/** The sequential specification of an object. */
export interface Model<Op extends Interval> {
  /**
   * Returns a function that lists the keys of each of `operations`. Operations that share a key, directly or through
   * others, are checked together. One without keys is always valid.
   */
  keysIn(operations: readonly Op[]): (operation: Op) => readonly string[];
  /** Returns simpler single-key histories that are linearizable if this one is. It may return none. */
  projections(operations: readonly Op[]): readonly { readonly key: string; readonly operations: readonly Op[] }[];
  /** Returns the initial state of a partition on `keys`. These states are immutable, and explanations show them. */
  initial(keys: readonly string[]): unknown;
  /**
   * Returns the state after `operation`, or undefined if its result is impossible. An unknown outcome fits any result.
   */
  apply(state: unknown, operation: Op): unknown;
  /**
   * Returns the same specification in a form for the search, which identifies an operation by its index in
   * `operations`.
   */
  machine(operations: readonly Op[]): Machine;
}

/** A model that can describe its operations and states, to explain a violation. */
export interface DescribedModel<Op extends Interval> extends Model<Op> {
  /** Describes an operation in one line. */
  describe(operation: Op): string;
  describeState(state: unknown): string;
}

/**
 * A state as the search sees it: a small integer. States that no remaining operation can distinguish may share a
 * number, so its meaning depends on what has been taken.
 */
export type State = number;
/** The result of a step if the operation cannot come next. */
export const refused = -1;
/** The weakest state: whatever can follow it can also follow any other state. But see `Machine.lostMayHelp`. */
export const lost = 0;

/**
 * The operations of one partition, precomputed for the search. The search reports which operations it takes, so the
 * machine knows which remain. It may use that to merge states, and to refuse a step that cannot lead to a complete
 * order.
 */
export interface Machine {
  /** This is `refused` if there is certainly no order. */
  readonly initial: State;
  /** The first operation, in return order, that visibly fits in no order, or -1. */
  readonly impossible: number;
  /**
   * A set of states that together allow whatever any earlier operations could have led to, or null if that is unknown.
   */
  readonly starts: readonly State[] | null;
  /** This is true if some operation is possible in `lost` but not in every state, so that `lost` is not the weakest. */
  readonly lostMayHelp?: boolean;
  /** Returns the state after `operation`, or `refused`. */
  step(state: State, operation: number): State;
  /** Records that the search took `operation`, after a step that was not refused. */
  take(operation: number): void;
  /** Undoes the last `take`. */
  putBack(operation: number): void;
  /**
   * Returns whether every order from `state` can be rearranged to start with `operation`, so no alternative is needed.
   */
  free(state: State, operation: number): boolean;
  /** Returns whether `operation`, whose outcome is unknown, can be left out of any valid order. */
  pointless(operation: number): boolean;
  /** Returns whether `operation` is possible in every state, and always leads to the same one. */
  overwrites(operation: number): boolean;
  /** Returns a number that is equal for operations that behave the same in every state. */
  kind(operation: number): number;
  /** Returns whether the two operations touch nothing in common, so their order does not matter. */
  independent(operation: number, other: number): boolean;
  /** The memory that the states use. */
  readonly bytes: number;
}
