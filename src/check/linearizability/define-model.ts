/** `defineModel`: turns a user's sequential specification of an object into a model for the linearizability checker. */
import { UsageError } from "../../sdk/core/errors.ts";
import { refused, type Interval, type Machine, type Model, type State } from "./model.ts";

/** An operation with its result, which is null or missing if it returned nothing. Other fields hold its arguments. */
export interface Observed extends Interval {
  readonly result?: unknown;
}

/** The behaviour of an object under a single client. States and results must be representable in JSON. */
export interface SequentialObject<S, Op extends Observed> {
  readonly initial: S;
  /**
   * Returns the state after `operation`, and its result. It should use only the operation's arguments: the checker
   * compares the result with `operation.result`. `state` is a copy.
   */
  readonly apply: (state: S, operation: Op) => { readonly state: S; readonly result?: unknown };
}

/**
 * Returns the model of an object for `checkLinearizability`. All operations are on that one object. The check throws a
 * `UsageError` if their order in time is ambiguous, or if JSON cannot represent a state or a result.
 */
export const defineModel = <S, Op extends Observed>({ initial, apply }: SequentialObject<S, Op>): Model<Op> => {
  /** Returns the state after `operation` as JSON, or undefined if the operation would have returned something else. */
  const after = (state: string, operation: Op): string | undefined => {
    const done = apply(JSON.parse(state) as S, operation);
    const fits = operation.returned === Infinity || textOf(done.result) === textOf(operation.result);
    return fits ? textOf(done.state) : undefined;
  };
  return {
    keysIn: (operations) => {
      mustBeOrdered(operations);
      return () => [""];
    },
    projections: () => [],
    initial: () => JSON.parse(textOf(initial)),
    apply: (state, operation) => {
      const text = after(textOf(state), operation);
      return text === undefined ? undefined : JSON.parse(text);
    },
    machine: (operations) =>
      new ObjectMachine(textOf(initial), (state, operation) => after(state, operations[operation]!)),
  };
};

/** Rejects ties between a return and a call. Either may have come first, so the verdict could be wrong. */
const mustBeOrdered = (operations: readonly Interval[]): void => {
  const returns = new Set(operations.map(({ returned }) => returned));
  for (const { called, returned } of operations) {
    if (called < returned && !returns.has(called)) continue;
    const allowed = "allowed: numbers of one counter that goes on with each call and return; Infinity: no return";
    throw new UsageError(`an operation called at ${called}, returned at ${returned}; ${allowed}`);
  }
};

/** The approximate sizes in V8's heap of a state without its text, and of a step. */
const stateBytes = 300;
const stepBytes = 40;

/** The search machine of a user's object. It knows only what operations do, so it merges only equal states. */
class ObjectMachine implements Machine {
  readonly impossible = -1;
  readonly starts = null;
  readonly initial: State;
  bytes = 0;
  readonly #after: (state: string, operation: number) => string | undefined;
  /** Index 0 is `lost`, which is no state of the object. `steps` caches the next state for each operation. */
  readonly #states: { readonly text: string; readonly steps: Map<number, State> }[] = [{ text: "", steps: new Map() }];
  readonly #numbers = new Map<string, State>();

  constructor(initial: string, after: (state: string, operation: number) => string | undefined) {
    this.#after = after;
    this.initial = this.#numberOf(initial);
  }

  step(state: State, operation: number): State {
    const { text, steps } = this.#states[state]!;
    let next = steps.get(operation);
    if (next === undefined) {
      const after = this.#after(text, operation);
      next = after === undefined ? refused : this.#numberOf(after);
      steps.set(operation, next);
      this.bytes += stepBytes;
    }
    return next;
  }

  take(): void {}

  putBack(): void {}

  free(): boolean {
    return false;
  }

  pointless(): boolean {
    return false;
  }

  overwrites(): boolean {
    return false;
  }

  kind(operation: number): number {
    return operation;
  }

  independent(): boolean {
    return false;
  }

  #numberOf(text: string): State {
    let number = this.#numbers.get(text);
    if (number === undefined) {
      number = this.#states.push({ text, steps: new Map() }) - 1;
      this.#numbers.set(text, number);
      this.bytes += stateBytes + text.length;
    }
    return number;
  }
}

/** Returns canonical JSON: fields are sorted, and undefined becomes null. */
const textOf = (value: unknown): string => JSON.stringify(value ?? null, (_, part: unknown) => plain(part));

const plain = (part: unknown): unknown => {
  const kind = Object.prototype.toString.call(part);
  switch (kind) {
    case "[object Object]":
      return Object.fromEntries(Object.entries(part as object).sort(([a], [b]) => (a < b ? -1 : 1)));
    case "[object Array]":
    case "[object String]":
    case "[object Boolean]":
    case "[object Null]":
    case "[object Undefined]":
      return part;
    case "[object Number]":
      if (Number.isFinite(part)) return part;
  }
  throw new UsageError(`a state or a result holds ${kind.slice(8, -1)} ${String(part)}; allowed: what JSON can hold`);
};
