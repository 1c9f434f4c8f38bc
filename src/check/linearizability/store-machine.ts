/** The search machine for partitions in which transactions or scans span several keys. */
import type { HistoryOperation, KeyOperation } from "../history.ts";
import { KvMachine } from "./kv-machine.ts";
import { isScanResult, stepsIn } from "./kv-steps.ts";
import { refused, type Machine, type State } from "./model.ts";
import { StoreStates } from "./store-states.ts";

/** An operation's steps. Each has a key, and an index among the steps on that key. */
interface Steps {
  readonly keys: readonly number[];
  readonly indexes: readonly number[];
  /** True if it touches some key twice. */
  readonly repeats: boolean;
  /** True if no store could give its result. */
  readonly impossible: boolean;
  /** This is true for a mismatch, which needs only one of its steps to be possible. */
  readonly isChoice: boolean;
}

/**
 * Combines one `KvMachine` per key. An operation takes a step in several of them at once. Their pruning remains sound,
 * because an order of all operations contains an order of the steps on each key.
 */
export class StoreMachine implements Machine {
  readonly initial: State;
  /** The single-key projections detect impossible operations. */
  readonly impossible = -1;
  /** There are too many possible states to list. */
  readonly starts = null;
  readonly lostMayHelp: boolean;
  readonly #machines: readonly KvMachine[];
  readonly #states: StoreStates;
  readonly #operations: readonly Steps[];
  readonly #kinds = new Map<string, number>();

  constructor(operations: readonly HistoryOperation[]) {
    const numbers = new Map<string, number>();
    const byKey: KeyOperation[][] = [];
    const stepsOf = stepsIn(operations);
    this.#operations = operations.map((operation) => {
      const steps = stepsOf(operation);
      const keys = steps.map(({ key }) => {
        const number = numbers.get(key) ?? numbers.size;
        if (number === numbers.size) {
          numbers.set(key, number);
          byKey.push([]);
        }
        return number;
      });
      const indexes = steps.map((step, i) => byKey[keys[i]!]!.push(step) - 1);
      const impossible = operation.f === "scan" && operation.returned < Infinity && !isScanResult(operation);
      const isChoice = operation.mismatch === true && steps.length > 0;
      return { keys, indexes, repeats: new Set(keys).size < keys.length, impossible, isChoice };
    });
    this.#machines = byKey.map((steps) => new KvMachine(steps));
    this.lostMayHelp = this.#machines.some(({ lostMayHelp }) => lostMayHelp);
    this.#states = new StoreStates(byKey.length);
    this.initial = this.#machines.some(({ initial }) => initial === refused)
      ? refused
      : this.#machines.reduce((store, { initial }, key) => this.#states.set(store, key, initial), 0);
  }

  get bytes(): number {
    return this.#states.bytes + this.#machines.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  step(state: State, operation: number): State {
    const { keys, indexes, repeats, impossible, isChoice } = this.#operations[operation]!;
    if (impossible) return refused;
    if (isChoice) return this.#hasPossibleStep(state, operation) ? state : refused;
    let store = state;
    let done = 0;
    for (; done < keys.length; done++) {
      const key = keys[done]!;
      const machine = this.#machines[key]!;
      const after = machine.step(this.#states.get(store, key), indexes[done]!);
      if (after === refused) break;
      store = this.#states.set(store, key, after);
      if (repeats) machine.take(indexes[done]!);
    }
    if (repeats) for (let i = done - 1; i >= 0; i--) this.#machines[keys[i]!]!.putBack(indexes[i]!);
    return done === keys.length ? store : refused;
  }

  take(operation: number): void {
    const { keys, indexes } = this.#operations[operation]!;
    for (let i = 0; i < keys.length; i++) this.#machines[keys[i]!]!.take(indexes[i]!);
  }

  putBack(operation: number): void {
    const { keys, indexes } = this.#operations[operation]!;
    for (let i = 0; i < keys.length; i++) this.#machines[keys[i]!]!.putBack(indexes[i]!);
  }

  free(state: State, operation: number): boolean {
    if (this.#operations[operation]!.impossible) return false;
    if (this.#operations[operation]!.isChoice) return this.#hasPossibleStep(state, operation);
    return this.#every(operation, (machine, index, key) => machine.free(this.#states.get(state, key), index));
  }

  pointless(operation: number): boolean {
    return this.#every(operation, (machine, index) => machine.pointless(index));
  }

  /** No operation does, because other keys keep their values. */
  overwrites(): boolean {
    return false;
  }

  independent(operation: number, other: number): boolean {
    const { keys } = this.#operations[other]!;
    return this.#operations[operation]!.keys.every((key) => !keys.includes(key));
  }

  kind(operation: number): number {
    const { keys, indexes } = this.#operations[operation]!;
    const text = keys.map((key, i) => `${key}:${this.#machines[key]!.kind(indexes[i]!)}`).join(" ");
    return this.#kinds.getOrInsert(text, this.#kinds.size);
  }

  #hasPossibleStep(state: State, operation: number): boolean {
    return !this.#every(
      operation,
      (machine, index, key) => machine.step(this.#states.get(state, key), index) === refused,
    );
  }

  #every(operation: number, holds: (machine: KvMachine, index: number, key: number) => boolean): boolean {
    const { keys, indexes } = this.#operations[operation]!;
    for (let i = 0; i < keys.length; i++) if (!holds(this.#machines[keys[i]!]!, indexes[i]!, keys[i]!)) return false;
    return true;
  }
}
