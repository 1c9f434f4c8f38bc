/**
 * Finds a machine's own mistakes, whatever the protocol. It applies the same commands in several ways that a cluster might, all of
 * which must give the same results and the same state.
 */
import { sameBytes } from "../../../sdk/core/bytes.ts";
import { createRandom, type Random } from "../../../sdk/core/random.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { commandText, footprintOf, messageOf, notJson, type Call, type Footprint } from "./calls.ts";
import type { Machine } from "./index.ts";
import { Instance } from "./instance.ts";

interface Command extends Footprint {
  readonly call: string;
}

interface Replay {
  /** The outcome of each command, by its index. A command that was left out has none. */
  readonly outcomes: readonly (string | undefined)[];
  readonly snapshot: Uint8Array;
}

/** Later commands may overwrite what a mistake has changed, so shorter beginnings are audited first. */
const lengths = [12, 60, 400, 3000];

/** Returns the first mistake that these calls show, or null. */
export const audit = (machine: Machine, calls: readonly string[], seed: number): string | null => {
  const random = createRandom(seed, "audit");
  try {
    const all = calls
      .slice(0, lengths.at(-1))
      .map((call) => ({ call, ...footprintOf(machine, (JSON.parse(call) as Call)[2]) }));
    for (const length of lengths) {
      const mistake = new Audit(machine, all.slice(0, length)).mistake(random);
      if (mistake !== null) return `machine ${machine.name} ${mistake}`;
      if (length >= all.length) break;
    }
    return null;
  } catch (error) {
    return messageOf(error);
  }
};

/** Two replays in the same millisecond would hide a look at the clock. One that is compared with a command's time shows in only one direction. */
const clockShifts = [1_234_567_891_234, -1_234_567_891_234];

/** One exception may be meant. If so many commands all throw, nothing has been checked. */
const fewestThrown = 50;

const shifted = <T>(ms: number, work: () => T): T => {
  const real = Date;
  const now = (): number => real.now() + ms;
  globalThis.Date = new Proxy(real, {
    construct: (target, given, type) => Reflect.construct(target, given.length === 0 ? [now()] : given, type) as Date,
    get: (target, name) => (name === "now" ? now : (Reflect.get(target, name) as unknown)),
  });
  try {
    return work();
  } finally {
    globalThis.Date = real;
  }
};

class Audit {
  readonly #machine: Machine;
  readonly #commands: readonly Command[];
  readonly #inOrder: readonly number[];
  readonly #expected: Replay;

  constructor(machine: Machine, commands: readonly Command[]) {
    this.#machine = machine;
    this.#commands = commands;
    this.#inOrder = [...commands.keys()];
    this.#expected = this.#replay(this.#inOrder);
  }

  mistake(random: Random): string | null {
    return (
      this.#notAnswering() ??
      this.#notDeterministic() ??
      this.#notReadOnly() ??
      this.#notRestored() ??
      this.#notCommuting(random)
    );
  }

  #notAnswering(): string | null {
    const thrown = this.#expected.outcomes.map((outcome) =>
      outcome!.endsWith('"unexpected":true}') ? (JSON.parse(outcome!) as { readonly error: string }).error : null,
    );
    const about = (index: number): string => `${commandText(this.#commands[index]!.call)}: ${thrown[index]}`;
    const index = thrown.findIndex((error) => notJson.test(error ?? ""));
    if (index >= 0)
      return `returns a result that cannot be sent: ${about(index)}. apply must be synchronous, and return JSON`;
    return thrown.length >= fewestThrown && !thrown.includes(null)
      ? `throws in each of ${thrown.length} commands, the first ${about(0)}`
      : null;
  }

  #notDeterministic(): string | null {
    let at: string | null = null;
    for (const ms of clockShifts) at ??= this.#firstThatDiffers((order) => shifted(ms, () => this.#replay(order)));
    return (
      at &&
      `is not deterministic: on two copies with the same history, ${at}. Use the context's now and random, and no variable outside the state`
    );
  }

  #notRestored(): string | null {
    const every = Math.ceil(this.#commands.length / 12);
    const at = this.#firstThatDiffers((order) => this.#replay(order, every));
    return (
      at &&
      `differs after a snapshot is restored: ${at}. The snapshot must have the whole state, and nothing may depend on the order of an object's fields`
    );
  }

  #notReadOnly(): string | null {
    const isIdle = (index: number): boolean =>
      this.#commands[index]!.writes.length === 0 || this.#expected.outcomes[index]!.startsWith('{"error"');
    /** Leaves out those of the first `count` commands that must have no effect. */
    const differs = (count: number): boolean =>
      this.#difference(
        this.#replay(this.#inOrder.filter((index) => index >= count || !isIdle(index))),
        this.#expected,
      ) !== null;
    if (!differs(this.#commands.length)) return null;
    const index = firstWhere(this.#commands.length, differs) - 1;
    const why = this.#commands[index]!.writes.length === 0 ? "declares no write" : "fails with a CommandError";
    return `changes its state in a command that ${why}: ${this.#describe(index)}`;
  }

  /**
   * Gives the commands other times that keep the order of all declared conflicts. Any mixture of the two schedules keeps it too, so
   * bisection ends at two orders that differ only in one pair of neighbours.
   */
  #notCommuting(random: Random): string | null {
    const [written, used] = [new Map<string, number>(), new Map<string, number>()];
    const times = this.#commands.map(({ reads, writes }) => {
      const earliest = Math.max(
        0,
        ...reads.map((key) => written.get(key) ?? 0),
        ...writes.map((key) => used.get(key) ?? 0),
      );
      const time = earliest + 1 / (0.02 + random.unit());
      for (const key of writes) written.set(key, time);
      for (const key of [...reads, ...writes]) used.set(key, Math.max(time, used.get(key) ?? 0));
      return time;
    });
    const orderAt = (share: number): number[] =>
      this.#inOrder.toSorted((a, b) => (1 - share) * (a - b) + share * (times[a]! - times[b]!));
    const differenceAt = (share: number) => this.#difference(this.#replay(orderAt(share)), this.#expected);
    if (differenceAt(1) === null) return null;
    let [same, other] = [0, 1];
    const swapped = (): number[] => {
      const order = orderAt(other);
      return orderAt(same).filter((index, place) => index !== order[place]);
    };
    for (let left = 50; left > 0 && swapped().length > 2; left--) {
      const middle = (same + other) / 2;
      if (differenceAt(middle) === null) same = middle;
      else other = middle;
    }
    const difference = differenceAt(other)!;
    const [first, second] = swapped().map((index) => this.#describe(index));
    const effect =
      difference === "state"
        ? "the snapshot changes"
        : `the result of ${commandText(this.#commands[difference.index]!.call)} changes ${difference.text}`;
    const advice =
      difference === "state" ? ", or the snapshot depends on the order of commands and must be sorted" : "";
    return `touches a key that it has not declared${advice}: ${first} and ${second} declare no conflict, but in the other order ${effect}`;
  }

  /** Returns null if `replay` agrees with the expected one, and otherwise describes the first command after which it does not. */
  #firstThatDiffers(replay: (order: readonly number[]) => Replay): string | null {
    const differenceAfter = (count: number) => {
      const order = this.#inOrder.slice(0, count);
      return this.#difference(replay(order), count === this.#inOrder.length ? this.#expected : this.#replay(order));
    };
    const whole = differenceAfter(this.#inOrder.length);
    if (whole === null) return null;
    const count = firstWhere(this.#inOrder.length, (some) => differenceAfter(some) !== null);
    const difference = differenceAfter(count) ?? whole;
    if (difference !== "state")
      return `the result of ${commandText(this.#commands[difference.index]!.call)} changes ${difference.text}`;
    return count === 0
      ? "the initial states differ"
      : `the states differ after ${commandText(this.#commands[count - 1]!.call)}`;
  }

  /** With `every`, the state goes through a snapshot after so many commands each time. */
  #replay(order: readonly number[], every = Infinity): Replay {
    let instance = new Instance(this.#machine);
    const outcomes: string[] = [];
    for (const [place, index] of order.entries()) {
      const { call, writes } = this.#commands[index]!;
      outcomes[index] = instance.apply(call, writes.length === 0);
      if ((place + 1) % every === 0) instance = new Instance(this.#machine, instance.snapshot());
    }
    return { outcomes, snapshot: instance.snapshot() };
  }

  #difference(replay: Replay, expected: Replay): { readonly index: number; readonly text: string } | "state" | null {
    const index = replay.outcomes.findIndex(
      (outcome, each) => outcome !== undefined && outcome !== expected.outcomes[each],
    );
    if (index >= 0)
      return {
        index,
        text: `from ${excerpt(expected.outcomes[index]!, 100)} to ${excerpt(replay.outcomes[index]!, 100)}`,
      };
    return sameBytes(replay.snapshot, expected.snapshot) ? null : "state";
  }

  #describe(index: number): string {
    const { call, reads, writes } = this.#commands[index]!;
    const keys = Object.entries({ reads, writes }).flatMap(([verb, some]) =>
      some.length === 0 ? [] : `${verb} ${excerpt(some.join(", "), 60)}`,
    );
    return `${commandText(call)} (${keys.join("; ")})`;
  }
}

/** Returns a number in 0 … `last` for which `holds` is true and for whose predecessor it is not. It must be true for `last`. */
const firstWhere = (last: number, holds: (count: number) => boolean): number => {
  let [below, first] = [-1, last];
  while (first - below > 1) {
    const middle = (below + first) >> 1;
    if (holds(middle)) first = middle;
    else below = middle;
  }
  return first;
};
