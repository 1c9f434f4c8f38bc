/** Searches depth first for a sequentially consistent order that respects `Event.after`, and remembers dead ends. */
import type { HistoryOperation, Value } from "../history.ts";
import { kv } from "../linearizability/kv.ts";
import { afterVersioned, isVersioned, storedOf, textOfStored } from "../linearizability/versioned.ts";
import type { Event, Events, Fact } from "./events.ts";

interface Taken {
  readonly event: Event;
  /** The previous values of the keys that it wrote. */
  readonly before: ReadonlyMap<string, Value>;
  /** The alternatives that have not been tried, or null if none is worth trying. */
  readonly others: Event[] | null;
}

/** The store's own order and real time are not binding here, but both are good guesses. */
const likeliestLast = ({ operation: a }: Event, { operation: b }: Event): number =>
  (b.position ?? Infinity) - (a.position ?? Infinity) || b.returned - a.returned || 0;

export class Search {
  /** The operations that could not come next at the deepest point of the search. */
  stuck: readonly Event[] = [];
  readonly #events: Events;
  readonly #store = new Map<string, Value>();
  readonly #taken: Taken[] = [];
  #deepest = -1;
  /** The events whose predecessors are all taken. */
  readonly #ready = new Set<Event>();
  /** For each event, the number of predecessors that are not taken, and its successors. */
  readonly #lacking: number[];
  readonly #next: Event[][];
  /** For each fact, this says how many remaining operations certainly need it, may need or exclude it, and establish it. */
  readonly #left = new Map<Fact | undefined, { needs: number; uses: number; makers: number }>();
  /** This holds the number of remaining mismatches on each key. They may need a write whose value is never seen. */
  readonly #mismatches = new Map<string, number>();
  #open = 0;
  readonly #deadEnds = new Set<string>();
  /** The memory that the dead ends take. */
  bytes = 0;

  constructor(events: Events) {
    this.#events = events;
    this.#lacking = events.all.map(({ after }) => after.size);
    this.#next = events.all.map(() => []);
    for (const event of events.all) {
      for (const before of event.after.keys()) this.#next[before.number]!.push(event);
      if (event.after.size === 0) this.#ready.add(event);
      for (const fact of [...event.needs, ...event.excludes, ...event.makes])
        if (!this.#left.has(fact)) this.#left.set(fact, { needs: 0, uses: 0, makers: 0 });
      for (const { key } of event.steps) this.#store.set(key, null);
      this.#count(event, 1);
    }
  }

  /** The operations that are taken. */
  get order(): HistoryOperation[] {
    return this.#taken.map(({ event }) => event.operation);
  }

  /** Returns whether there is an order, or "unknown" once `continues` returns false. */
  run(continues: () => boolean): boolean | "unknown" {
    while (this.#open > 0) {
      if (!continues()) return "unknown";
      if (this.#takeFree()) continue;
      const isDeadEnd = this.#deadEnds.size > 0 && this.#deadEnds.has(this.#name());
      let choices = isDeadEnd ? [] : [...this.#ready].sort(likeliestLast);
      while (!this.#takeOne(choices)) {
        if (!continues()) return "unknown";
        this.#giveUp();
        while (this.#taken.at(-1)?.others === null) this.#putBack();
        if (this.#taken.length === 0) return false;
        choices = this.#putBack().others!;
      }
    }
    return true;
  }

  /**
   * Takes reads, and writes that neither hide nor produce a needed value. Every order stays valid if these come first.
   */
  #takeFree(): boolean {
    const before = this.#taken.length;
    const isUnused = (fact: Fact | undefined): boolean => (this.#left.get(fact)?.uses ?? 0) === 0;
    const isUnseen = (key: string): boolean =>
      !this.#events.isCumulative(key) && !this.#mismatches.get(key) && isUnused(this.#events.find(key, this.#at(key)));
    for (const event of Array.from(this.#ready))
      if (event.makes.every(isUnused) && event.writes.values().every(isUnseen)) this.#take(event, null);
    return this.#taken.length > before;
  }

  /** Takes the last of `choices` that can come next. */
  #takeOne(choices: Event[]): boolean {
    while (choices.length > 0) if (this.#take(choices.pop()!, choices)) return true;
    return false;
  }

  #take(event: Event, others: Event[] | null): boolean {
    if (event.needs.some(({ key, value }) => this.#at(key) !== value)) return false;
    const before = new Map(Array.from(event.writes, (key) => [key, this.#at(key)]));
    this.#taken.push({ event, before, others });
    this.#count(event, -1);
    this.#ready.delete(event);
    for (const next of this.#next[event.number]!) if (--this.#lacking[next.number]! === 0) this.#ready.add(next);
    if (this.#apply(event) && !before.entries().some(([key, value]) => this.#isLost(key, value))) return true;
    this.#putBack();
    return false;
  }

  #apply({ steps, excludes }: Event): boolean {
    if (excludes.length > 0) return excludes.some(({ key, value }) => this.#at(key) !== value);
    return steps.every((step) => {
      const there = this.#at(step.key);
      if (isVersioned(step)) {
        const stored = afterVersioned(storedOf(there), step);
        if (stored !== undefined) this.#store.set(step.key, textOfStored(stored));
        return stored !== undefined;
      }
      const after = step.f === "cas" && there !== step.expected ? undefined : kv.apply(there, step);
      if (after !== undefined) this.#store.set(step.key, after as Value);
      return after !== undefined;
    });
  }

  /** Returns whether the value is overwritten although an operation needs it and none can restore it. */
  #isLost(key: string, value: Value): boolean {
    const fact = this.#events.find(key, value);
    if (fact === undefined || fact.appended || this.#at(key) === value) return false;
    const { needs, makers } = this.#left.get(fact)!;
    return needs > 0 && makers === 0;
  }

  #putBack(): Taken {
    const taken = this.#taken.pop()!;
    for (const [key, value] of taken.before) this.#store.set(key, value);
    this.#count(taken.event, 1);
    for (const next of this.#next[taken.event.number]!)
      if (this.#lacking[next.number]!++ === 0) this.#ready.delete(next);
    this.#ready.add(taken.event);
    return taken;
  }

  #giveUp(): void {
    const name = this.#name();
    if (!this.#deadEnds.has(name)) this.bytes += 2 * name.length + 64;
    this.#deadEnds.add(name);
    if (this.#taken.length <= this.#deepest) return;
    this.#deepest = this.#taken.length;
    this.stuck = [...this.#ready].filter(({ happened }) => happened);
  }

  /**
   * Identifies the configuration. The ready events determine the taken ones, and only values that may be read matter.
   */
  #name(): string {
    const ready = Array.from(this.#ready, ({ number }) => number).sort((a, b) => a - b);
    const matters = ([key, value]: readonly [string, Value]): boolean =>
      this.#events.isCumulative(key) || (this.#left.get(this.#events.find(key, value))?.uses ?? 0) > 0;
    return JSON.stringify([ready, [...this.#store].filter(matters)]);
  }

  #count({ needs, excludes, makes, happened }: Event, by: 1 | -1): void {
    if (happened) this.#open += by;
    for (const fact of makes) this.#left.get(fact)!.makers += by;
    for (const fact of excludes) {
      this.#left.get(fact)!.uses += by;
      this.#mismatches.set(fact.key, (this.#mismatches.get(fact.key) ?? 0) + by);
    }
    for (const fact of needs) {
      this.#left.get(fact)!.uses += by;
      if (happened) this.#left.get(fact)!.needs += by;
    }
  }

  #at(key: string): Value {
    return this.#store.get(key)!;
  }
}
