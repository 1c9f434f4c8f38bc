/**
 * The model of a key with versioned puts, as in the labs of MIT's 6.5840. A put takes effect if the key has the version
 * that it names, and then adds 1 to it. An absent key has version 0.
 */
import type { KeyOperation, Value } from "../history.ts";
import { refused, type Machine, type State } from "./model.ts";

/** The state of a key that exists. An absent key is null. */
export class Stored {
  readonly value: Value;
  readonly version: number;

  /** Go does not distinguish a missing string from an empty one. */
  constructor(value: Value, version: number) {
    this.value = value ?? "";
    this.version = version;
  }
}

export const isVersioned = ({ version }: KeyOperation): boolean => version !== undefined;

/** Returns the state after `operation`, or undefined if its reply is impossible. */
export const afterVersioned = (state: Stored | null, operation: KeyOperation): Stored | null | undefined => {
  const { f, value, result, version, reply, returned } = operation;
  const current = state?.version ?? 0;
  if (f === "read") {
    const fits = (version ?? current) === current && (result ?? "") === (state?.value ?? "");
    return fits || returned === Infinity ? state : undefined;
  }
  const after = version === current ? new Stored(value, current + 1) : state;
  if (returned === Infinity || reply === "ErrMaybe") return after;
  if (reply === undefined) return after === state ? undefined : after;
  return after === state && (reply === "ErrVersion" || state === null) ? state : undefined;
};

/** Returns the state that a get certainly saw, or undefined. */
export const seenBy = ({ f, result, version, returned }: KeyOperation): Stored | null | undefined => {
  if (f !== "read" || returned === Infinity || typeof version !== "number") return undefined;
  return version === 0 && (result ?? "") === "" ? null : new Stored(result, version);
};

/** Returns the state that a put may have left, or undefined. */
export const writtenBy = ({ f, value, version, reply, returned }: KeyOperation): Stored | undefined =>
  f === "write" && (returned === Infinity || reply === undefined || reply === "ErrMaybe")
    ? new Stored(value, version! + 1)
    : undefined;

/** Encodes a state so that equal states are `===`. */
export const textOfStored = (state: Stored | null): string | null =>
  state === null ? null : JSON.stringify([state.value, state.version]);

export const storedOf = (text: Value): Stored | null =>
  text === null ? null : new Stored(...(JSON.parse(text as string) as [Value, number]));

export const describeVersioned = (operation: KeyOperation, show: (value: Value) => string): string => {
  const { f, value, result, version, reply, returned } = operation;
  if (f === "write")
    return `write ${show(value ?? "")} if v${version}${returned < Infinity ? ` → ${reply ?? "OK"}` : ""}`;
  if (returned === Infinity) return "read";
  return `read → ${seenBy(operation) === null ? "absent" : `${show(result)}${version === null ? "" : ` v${version}`}`}`;
};

/** The search machine of such a key. Versions only rise, so few orders are possible and little pruning is needed. */
export class VersionedMachine implements Machine {
  readonly initial: State = 1;
  readonly impossible = -1;
  readonly starts = null;
  readonly bytes = 0;
  readonly #operations: readonly KeyOperation[];
  /** Index 0 is `lost`, which is never entered, and index 1 is the absent key. */
  readonly #states: (Stored | null)[] = [null, null];
  /** The state that each put leaves if it takes effect. */
  readonly #effects: Int32Array;

  constructor(operations: readonly KeyOperation[]) {
    this.#operations = operations;
    const numbers = new Map<string | null, State>();
    this.#effects = Int32Array.from(operations, (operation) => {
      const written = writtenBy(operation);
      if (written === undefined) return refused;
      return numbers.getOrInsertComputed(textOfStored(written), () => this.#states.push(written) - 1);
    });
  }

  step(state: State, operation: number): State {
    const before = this.#states[state]!;
    const after = afterVersioned(before, this.#operations[operation]!);
    return after === undefined ? refused : after === before ? state : this.#effects[operation]!;
  }

  take(): void {}

  putBack(): void {}

  /** An operation is free if it fits now, and can change neither this state nor a later one. */
  free(state: State, operation: number): boolean {
    const isSpent = this.#operations[operation]!.version! < (this.#states[state]?.version ?? 0);
    return (this.pointless(operation) || isSpent) && this.step(state, operation) === state;
  }

  pointless(operation: number): boolean {
    return this.#effects[operation] === refused;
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
}
