/** The core of the linearizability checker: a depth-first search for a valid order of one partition's operations. */
import { Frontier } from "./frontier.ts";
import { Memo } from "./memo.ts";
import { lost, refused, type Interval, type Machine, type Model, type State } from "./model.ts";
import { queuesOf } from "./queues.ts";
import { timelineOf, type Timeline } from "./timeline.ts";

/**
 * Where to look for the next candidate: 0 is the due operation, 1 + s is slot s, and then come the unknown outcomes.
 */
type Cursor = number;
const enter: Cursor = -1;
const leave: Cursor = 2 ** 31 - 1;

/** The size of a stack frame, which holds the operation taken, the state before it, and the cursor after it. */
const frame = 3;

/** The guess is suspended after a number of steps without progress, which grows with each return that the search has passed. */
const [minStall, stallPerReturn, maxStall] = [20_000, 1000, 4_000_000];
/** Operations with unknown outcomes are in no queue, so the guess does not pay if they are more than this share. */
const maxUnknownShare = 1 / 16;

/**
 * Looks for an order that the model allows and that respects real time: an operation that returned before another was
 * called comes first. The search is depth first, after Wing and Gong ("Testing and verifying concurrent objects",
 * 1993), and never visits a configuration twice, after Lowe ("Testing for linearizability", 2017). It is iterative, so
 * it can be paused.
 *
 * A configuration is a set of taken operations (see `Frontier`) and a state. Its successors are the operations that
 * real time and the model allow next: first the due one, then others that are open at its return, then those with
 * unknown outcomes.
 *
 * Four rules skip most configurations. Each leaves a valid order if there is one:
 *
 * - A free operation (see `Machine`) is taken at once, and no alternative is tried.
 * - Among candidates of the same kind, the one that returns first goes first. An order that has them the other way
 *   round stays valid if they are exchanged.
 * - An operation with an unknown outcome is left out unless it matters to the next operation. It does not matter if the
 *   next one is possible without it and leads to the same state, or if that one returned and is independent of it. It
 *   never matters if it leads to `lost`, provided that this is the weakest state.
 * - A configuration is skipped if a visited one differs only by having taken fewer operations with unknown outcomes.
 *
 * The last two rules cut off orders that use more unknown operations than others do, or use them earlier. To see that
 * one order remains, assume that some exist, and consider all ways to complete a visited configuration. Choose those
 * that use the fewest unknown operations in total. Among them, choose those whose configuration has the most returned
 * operations. Among those, choose the ones with the fewest unknown operations before the next returned one, counting
 * both in the configuration and after it. Finally choose the one with the fewest of these after it. The first two rules
 * never make these numbers worse. If the third forbade the next step, the earlier, unknown one of two neighbours could
 * be left out, or moved after the other, which returned. If the fourth did, another visited configuration could be
 * completed with no more unknown operations. Otherwise the next configuration was visited. Each case contradicts the
 * choice.
 *
 * The search also guesses that each server is a queue (see queues.ts): an operation that was both called and answered
 * before another of its server comes first. Interleaving a few queues takes far fewer steps than ordering all their
 * operations. Where that leads nowhere, the search forgets all that it has ruled out and goes on without the guess, so
 * "none" never rests on it.
 */
export class Search<Op extends Interval> {
  readonly #timeline: Timeline<Op>;
  readonly #machine: Machine;
  readonly #frontier: Frontier;
  #memo: Memo;
  /** For each operation, the previous one of the same kind in return order, or -1. */
  readonly #twin: Int32Array;
  /**
   * The operations with unknown outcomes that are not pointless, in call order, and those of them that do not
   * overwrite.
   */
  readonly #unknown: Int32Array;
  readonly #conditional: Int32Array;

  /** The initial states that remain to be tried. */
  readonly #starts: State[];
  #state: State = lost;
  #cursor: Cursor = leave;
  readonly #stack: number[] = [];
  #deepest = 0;

  /** For each operation, this holds the one that its server seems to have answered before it, or -1. */
  readonly #ahead: Int32Array;
  /** The search guesses while the due operation is this one or a later one. */
  #guessesFrom: number;
  /** This is the number of returns for which the guess was last suspended. It grows while guesses keep failing early. */
  #pause = 1;
  /** This is the number of steps since the first guess that the memo rests on or since the last progress, or -1 without a guess. */
  #stalled = -1;
  /** The frames of the stack below this index may have skipped candidates because of a guess. */
  #doubtful = 0;

  /**
   * Starts from the model's initial state or, with `anywhere`, from every state that earlier operations could leave.
   */
  constructor(operations: readonly Op[], model: Model<Op>, anywhere = false) {
    const timeline = timelineOf(operations);
    const { returned } = timeline;
    const count = timeline.operations.length;
    const machine = model.machine(timeline.operations);
    this.#timeline = timeline;
    this.#machine = machine;
    this.#starts = anywhere ? [...(machine.starts ?? [])] : [machine.initial].filter((state) => state !== refused);
    this.#twin = twinsOf(machine, count);
    this.#ahead = queuesOf(timeline.operations);
    const unknown: number[] = [];
    for (let operation = returned; operation < count; operation++)
      if (!machine.pointless(operation)) unknown.push(operation);
    this.#unknown = new Int32Array(unknown);
    this.#guessesFrom = unknown.length > maxUnknownShare * count ? count : 0;
    this.#conditional = new Int32Array(unknown.filter((operation) => !machine.overwrites(operation)));
    this.#frontier = new Frontier(timeline, this.#unknown);
    this.#memo = new Memo(this.#frontier.words.length, this.#frontier.used.length);
  }

  /** See `Machine.impossible`. */
  get impossible(): number {
    return this.#machine.impossible;
  }

  /** True if the model supports `anywhere`. */
  get startsAnywhere(): boolean {
    return this.#machine.starts !== null;
  }

  /** The memory that the search uses. */
  get bytes(): number {
    return this.#memo.bytes + this.#machine.bytes + this.#stack.length * 8;
  }

  /** The longest prefix of the operations, in return order, for which the search has had an order. */
  get deepest(): number {
    return this.#deepest;
  }

  /** The operations taken. After "found", this is an order of all that returned and of the others that they need. */
  get order(): Op[] {
    const order: Op[] = [];
    for (let at = 0; at < this.#stack.length; at += frame) order.push(this.#timeline.operations[this.#stack[at]!]!);
    return order;
  }

  /** Searches until an order is found or ruled out, or until `steps` operations have been tried. */
  advance(steps: number): "found" | "none" | "more" {
    for (let tried = 0; tried < steps; tried++) {
      if (this.#stalled >= 0 && this.#hasGuessFailed()) this.#suspendGuess();
      if (this.#cursor === enter) {
        if (this.#frontier.due === this.#timeline.returned) return "found";
        const free = this.#free();
        if (free >= 0) {
          const state = this.#machine.step(this.#state, free);
          this.#cursor = leave;
          if (state !== refused) {
            this.#take(free, state);
            continue;
          }
        } else this.#cursor = this.#memo.visit(this.#state, this.#frontier.words, this.#frontier.used) ? 0 : leave;
      }
      const candidate = this.#candidate();
      if (candidate >= 0) {
        const state = this.#step(candidate);
        if (state !== refused) this.#take(candidate, state);
      } else if (this.#stack.length > 0) this.#putBack();
      else if (this.#stalled >= 0) this.#suspendGuess();
      else if (this.#starts.length === 0) return "none";
      else this.#begin(this.#starts.pop()!);
    }
    return "more";
  }

  /** Returns an operation that is free here, or -1. */
  #free(): number {
    const { due, taken, occupant } = this.#frontier;
    for (let slot = 0; slot < occupant.length; slot++) {
      const operation = occupant[slot]!;
      if (operation >= due && taken[operation] === 0 && this.#machine.free(this.#state, operation)) return operation;
    }
    return -1;
  }

  /** Returns the next operation that real time and its twin allow here, or -1, and moves the cursor past it. */
  #candidate(): number {
    const { due, taken, occupant, unknownEnd } = this.#frontier;
    if (this.#cursor === 0) {
      this.#cursor = 1;
      return due;
    }
    while (this.#cursor <= occupant.length) {
      const operation = occupant[this.#cursor++ - 1]!;
      if (operation > due && taken[operation] === 0 && !this.#waits(operation)) return operation;
    }
    for (let i = this.#cursor - 1 - occupant.length; i < this.#unknown.length; i++) {
      const operation = this.#unknown[i]!;
      if (operation >= unknownEnd) break;
      if (taken[operation] === 1 || this.#yields(operation)) continue;
      this.#cursor = i + 2 + occupant.length;
      return operation;
    }
    return -1;
  }

  /** Returns whether another operation goes first. The guess overrides twins, because exchanging them would break its order. */
  #waits(operation: number): boolean {
    const { operations } = this.#timeline;
    const { due, taken } = this.#frontier;
    if (due < this.#guessesFrom) return this.#yields(operation);
    this.#stalled = Math.max(this.#stalled, 0);
    for (let other = this.#ahead[operation]!; other >= due; other = this.#ahead[other]!)
      if (taken[other] === 0 && operations[other]!.called < operations[operation]!.called) return true;
    return false;
  }

  /** Counts a step, and returns whether the search has stalled or has retreated well behind its deepest point. */
  #hasGuessFailed(): boolean {
    const allowed = Math.min(maxStall, minStall + (stallPerReturn * this.#deepest) / this.#pause);
    return ++this.#stalled > allowed || this.#frontier.due < this.#deepest - 2 * this.#timeline.slots;
  }

  /** Begins again from the present configuration, and does not guess until it has passed the deepest one. */
  #suspendGuess(): void {
    this.#pause = this.#deepest < this.#guessesFrom + 4 * this.#timeline.slots ? 4 * this.#pause : 1;
    this.#guessesFrom = this.#deepest + this.#pause;
    this.#stalled = -1;
    this.#doubtful = this.#stack.length;
    this.#memo = new Memo(this.#frontier.words.length, this.#frontier.used.length);
    this.#cursor = enter;
  }

  /** Returns whether the operation's twin could come next instead. */
  #yields(operation: number): boolean {
    const twin = this.#twin[operation]!;
    if (twin < 0) return false;
    return twin < this.#timeline.returned ? this.#frontier.open(twin) : this.#frontier.taken[twin] === 0;
  }

  /** Returns the state after `operation`, or `refused` if the model or a rule for unknown outcomes forbids it. */
  #step(operation: number): State {
    const { returned } = this.#timeline;
    const state = this.#machine.step(this.#state, operation);
    if (state === refused) return refused;
    const top = this.#stack.length - frame;
    if (
      top >= 0 &&
      this.#stack[top]! >= returned &&
      !this.#needs(operation, this.#stack[top]!, this.#stack[top + 1]!, this.#state)
    )
      return refused;
    const isWeakest = state === lost && this.#machine.lostMayHelp !== true;
    if (operation >= returned && (state === this.#state || isWeakest || !this.#helps(operation, state))) return refused;
    return state;
  }

  /**
   * Returns whether taking `operation`, whose outcome is unknown, would matter to any operation that could follow it.
   */
  #helps(operation: number, state: State): boolean {
    const { due, taken, occupant, unknownEnd } = this.#frontier;
    let helps = false;
    this.#machine.take(operation);
    for (let slot = 0; !helps && slot < occupant.length; slot++) {
      const next = occupant[slot]!;
      if (next >= due && taken[next] === 0) helps = this.#needs(next, operation, this.#state, state);
    }
    // Overwrites are skipped, because they are possible without it and lead to the same state.
    for (let i = 0; !helps && i < this.#conditional.length && this.#conditional[i]! < unknownEnd; i++) {
      const next = this.#conditional[i]!;
      if (next !== operation && taken[next] === 0) helps = this.#needs(next, operation, this.#state, state);
    }
    this.#machine.putBack(operation);
    return helps;
  }

  /**
   * Returns whether `operation` depends on `unknown`, which turned `before` into `after`: it is possible in `after`,
   * and in `before` it is impossible or leads elsewhere. A returned operation that is independent of `unknown` goes
   * first instead.
   */
  #needs(operation: number, unknown: number, before: State, after: State): boolean {
    if (operation < this.#timeline.returned && this.#machine.independent(unknown, operation)) return false;
    const state = this.#machine.step(after, operation);
    return state !== refused && state !== this.#machine.step(before, operation);
  }

  #take(operation: number, state: State): void {
    this.#stack.push(operation, this.#state, this.#cursor);
    this.#state = state;
    this.#cursor = enter;
    this.#machine.take(operation);
    this.#frontier.take(operation);
    if (this.#frontier.due <= this.#deepest) return;
    this.#deepest = this.#frontier.due;
    this.#stalled = Math.min(this.#stalled, 0);
  }

  #begin(state: State): void {
    this.#state = state;
    this.#cursor = enter;
  }

  #putBack(): void {
    this.#cursor = this.#stack.pop()!;
    this.#state = this.#stack.pop()!;
    const operation = this.#stack.pop()!;
    this.#frontier.putBack(operation);
    this.#machine.putBack(operation);
    if (this.#stack.length >= this.#doubtful) return;
    this.#doubtful = this.#stack.length;
    if (this.#cursor !== leave) this.#cursor = enter;
  }
}

const twinsOf = (machine: Machine, count: number): Int32Array => {
  const last = new Map<number, number>();
  const twins = new Int32Array(count);
  for (let operation = 0; operation < count; operation++) {
    const kind = machine.kind(operation);
    twins[operation] = last.get(kind) ?? -1;
    last.set(kind, operation);
  }
  return twins;
};
