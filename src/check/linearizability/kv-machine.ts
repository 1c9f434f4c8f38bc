/** The search machine for one key of a key-value store. It prunes the search by looking at the remaining operations. */
import { invariant } from "../../sdk/core/assert.ts";
import type { KeyOperation, Value } from "../history.ts";
import { any, settleAppends, type Appends } from "./kv-appends.ts";
import { KvStates } from "./kv-states.ts";
import { lost, refused, type Machine, type State } from "./model.ts";

/** The effect that changes nothing. Lower effects are appends: -2 for the first text, -3 for the second, and so on. */
const none = -1;

/**
 * Every operation has a guard, which is the state that it requires, and an effect, which is the state that it leaves:
 *
 *     read → v        guard v,  no effect         cas e → v       guard e,   effect v
 *     write v         no guard, effect v          swap v → was w  guard w,   effect v
 *     delete          no guard, effect absent     append t        no guard,  effect: t at the end
 *
 * With an unknown outcome, a read is ignored, a swap is a write, and a failed cas is the same as one that never happened.
 *
 * A mismatch has neither guard nor effect, but excludes the state that it expected. It may therefore need a write whose
 * value is never seen.
 *
 * The remaining operations allow four rules:
 *
 * 1. A state that no remaining operation asks for or excludes is `lost`, because nothing could distinguish it from another.
 * 2. The search must not leave a state that a returned operation still requires and that no remaining operation produces.
 * 3. It must not enter `lost` while returned operations have guards and no remaining operation leads out of it.
 * 4. There is no order if a returned operation saw a value that no operation called before its return can produce.
 *
 * An append that `settleAppends` could not resolve has no single guard or effect. The states that it may extend always
 * count as asked for, and those that it may produce always have a producer.
 */
export class KvMachine implements Machine {
  readonly initial: State;
  readonly impossible: number;
  /** This is null for a key with appends, whose states depend on what came before. */
  readonly starts: readonly State[] | null;
  readonly lostMayHelp: boolean;
  readonly #states: KvStates;
  readonly #texts: string[] = [];
  readonly #guards: Int32Array;
  /** This holds the state that each mismatch excludes. It is `any` for other operations. */
  readonly #excluded: Int32Array;
  readonly #effects: Int32Array;
  /** This is 1 for an operation that every order must contain, and 0 for one that may be left out. */
  readonly #certain: Uint8Array;

  /**
   * Counts per state among the remaining operations: guards and mismatches that name it, guards of certain operations,
   * and producers of it.
   */
  readonly #wanted: Int32Array;
  readonly #required: Int32Array;
  readonly #makers: Int32Array;
  /** The number of remaining certain operations that have a guard. */
  #requiredGuards = 0;
  /** The number of remaining operations that lead out of `lost`. */
  #resets = 0;
  /** This is the number of remaining mismatches. */
  #mismatches = 0;

  constructor(operations: readonly KeyOperation[]) {
    const appends = operations.some(({ f }) => f === "append");
    const guards = operations.map(guardOf);
    const mismatches = operations.filter(excludes);
    const observed = new Set(guards.filter((guard) => guard !== undefined));
    for (const { expected } of mismatches) observed.add(expected);
    const states = new KvStates(observed, appends);
    this.lostMayHelp = mismatches.length > 0;
    this.#states = states;
    this.#guards = new Int32Array(guards.map((guard) => (guard === undefined ? any : states.of(guard))));
    this.#excluded = new Int32Array(operations.map((each) => (excludes(each) ? states.of(each.expected) : any)));
    this.#effects = this.#effectsOf(operations, appends);
    this.#certain = new Uint8Array(operations.map(({ returned }) => (returned < Infinity ? 1 : 0)));
    const { extended, produced } = appends ? this.#settle(operations) : { extended: [], produced: [] };
    this.#wanted = new Int32Array(states.count);
    this.#required = new Int32Array(states.count);
    this.#makers = new Int32Array(states.count);
    for (const state of extended) this.#wanted[state] = 1;
    for (const state of produced) this.#makers[state] = 1;
    for (let i = 0; i < operations.length; i++) this.#count(i, 1);
    this.impossible = this.#firstUnmade(operations, [states.of(null), ...produced]);
    this.initial = this.impossible >= 0 ? refused : this.#merged(states.of(null), 0);
    this.starts = appends ? null : Array.from({ length: states.count }, (_, state) => state);
  }

  step(state: State, operation: number): State {
    const excluded = this.#excluded[operation]!;
    if (excluded !== any) return state === excluded ? refused : state;
    const guard = this.#guards[operation]!;
    if (guard !== any && guard !== state) return refused;
    const effect = this.#effects[operation]!;
    const after =
      effect === none ? state : effect >= 0 ? effect : this.#states.append(state, this.#texts[-2 - effect]!);
    const ownGuard = guard === any ? 0 : this.#certain[operation]!;
    if (after !== state && this.#required[state]! > ownGuard && this.#makers[state] === 0) return refused;
    const next = this.#merged(after, guard === after ? 1 : 0);
    if (next === lost && this.#requiredGuards > ownGuard && this.#resets === (this.#isReset(operation) ? 1 : 0))
      return refused;
    return next;
  }

  take(operation: number): void {
    this.#count(operation, -1);
  }

  putBack(operation: number): void {
    this.#count(operation, 1);
  }

  /**
   * A read or a mismatch never affects others. In `lost`, neither does a write of a value that no operation will see,
   * unless a mismatch may need it later.
   */
  free(state: State, operation: number): boolean {
    if (this.#excluded[operation] !== any) return state !== this.#excluded[operation];
    const guard = this.#guards[operation]!;
    if (guard !== any) return guard === state && this.#isReadOnly(operation);
    const effect = this.#effects[operation]!;
    return state === lost && effect >= 0 && this.#merged(effect, 0) === lost && this.#mismatches === 0;
  }

  pointless(operation: number): boolean {
    return (this.#effects[operation] === lost && !this.lostMayHelp) || this.#isReadOnly(operation);
  }

  overwrites(operation: number): boolean {
    return this.#guards[operation] === any && this.#effects[operation]! >= 0;
  }

  independent(): boolean {
    return false;
  }

  get bytes(): number {
    return this.#states.bytes;
  }

  kind(operation: number): number {
    if (this.#excluded[operation] !== any) return -1 - this.#excluded[operation]!;
    return (this.#guards[operation]! + 1) * 2 ** 31 + (this.#effects[operation]! + 2 ** 30);
  }

  #isReadOnly(operation: number): boolean {
    const effect = this.#effects[operation]!;
    return effect === none || effect === this.#guards[operation];
  }

  #isReset(operation: number): boolean {
    return this.overwrites(operation) && this.#effects[operation] !== lost;
  }

  /**
   * Returns `lost` if no remaining guard asks for `state`, not counting `fewer` that are being taken. Otherwise
   * `state`.
   */
  #merged(state: State, fewer: number): State {
    return state < this.#wanted.length && this.#wanted[state]! > fewer ? state : lost;
  }

  /** Adds an operation to the remaining ones, or removes it. */
  #count(operation: number, change: 1 | -1): void {
    const guard = this.#guards[operation]!;
    const effect = this.#effects[operation]!;
    const excluded = this.#excluded[operation]!;
    if (excluded !== any) {
      this.#wanted[excluded]! += change;
      this.#mismatches += change;
    }
    if (guard !== any) {
      this.#wanted[guard]! += change;
      if (this.#certain[operation] === 1) {
        this.#required[guard]! += change;
        this.#requiredGuards += change;
      }
    }
    if (effect >= 0 && effect !== guard) this.#makers[effect]! += change;
    if (this.#isReset(operation)) this.#resets += change;
  }

  /** Returns the first operation to return a value that neither is `given` nor has an earlier producer, or else -1. */
  #firstUnmade(operations: readonly KeyOperation[], given: readonly State[]): number {
    const made = new Float64Array(this.#states.count).fill(Infinity);
    for (const state of given) made[state] = -Infinity;
    operations.forEach(({ called }, operation) => {
      const effect = this.#effects[operation]!;
      if (effect >= 0 && effect !== this.#guards[operation]) made[effect] = Math.min(made[effect]!, called);
    });
    let earliest = -1;
    operations.forEach(({ returned }, operation) => {
      const guard = this.#guards[operation]!;
      if (guard === any || returned === Infinity || made[guard]! < returned) return;
      if (earliest < 0 || returned < operations[earliest]!.returned) earliest = operation;
    });
    return earliest;
  }

  #settle(operations: readonly KeyOperation[]): Appends {
    const texts = new Map<number, string>();
    operations.forEach(({ f, value }, operation) => f === "append" && texts.set(operation, value as string));
    const seen = [...this.#guards].filter((guard, operation) => guard !== any && this.#certain[operation] === 1);
    const appends = settleAppends(this.#states, texts, seen, this.#excluded, this.#guards, this.#effects);
    for (const operation of appends.settled) this.#certain[operation] = 1;
    return appends;
  }

  #effectsOf(operations: readonly KeyOperation[], appends: boolean): Int32Array {
    const numbers = new Map<string, number>();
    const effects = operations.map(({ f, value, mismatch }) => {
      if (f === "read" || mismatch) return none;
      invariant(!appends || value === null || typeof value === "string", "a key that is appended to holds strings");
      if (f !== "append") return this.#states.of(value);
      const text = value as string;
      return -2 - numbers.getOrInsertComputed(text, () => this.#texts.push(text) - 1);
    });
    return new Int32Array(effects);
  }
}

const excludes = ({ mismatch, returned }: KeyOperation): boolean => mismatch === true && returned < Infinity;

/**
 * Returns the value that the key held when the operation took effect, or undefined if the operation does not reveal it.
 */
const guardOf = ({ f, expected, result, returned, mismatch }: KeyOperation): Value | undefined => {
  if (mismatch) return undefined;
  switch (f) {
    case "cas":
      return expected;
    case "read":
    case "swap":
      return returned < Infinity ? result : undefined;
    default:
      return undefined;
  }
};
