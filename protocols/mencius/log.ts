import { invariant, mebibyte, noBallot, noop, byteSizeOf, type Command, type Env, type ReplicaId } from "paxbench";
import type { JournalRecord, Output, RecordOf, Values } from "./messages.ts";
import { Runs, type Entry, type Run } from "./runs.ts";
import { Slots } from "./slots.ts";

type Change = RecordOf<"suggest" | "learn" | "promise" | "propose" | "chosen">;

const empty: Entry = { command: noop, ballot: noBallot, isChosen: true };

/** A message about many slots carries about this many bytes of commands. */
const maxPartBytes = mebibyte / 4;

/**
 * This many no-ops of a span are stored and reported to `Effects.commit` one by one, as are those that replace a vote
 * for a command. The rest become one run.
 */
const maxSingleNoops = 64;

export const hasCommand = (entry: Entry | undefined): boolean => entry !== undefined && entry.command.id !== noop.id;
export const commandsOf = (runs: readonly Run[]): Values["commands"] =>
  runs.filter(hasCommand).map(({ from, command }) => ({ slot: from, command }));
const areSameNoop = (a: Entry, b: Entry | undefined): boolean =>
  !hasCommand(a) && !hasCommand(b) && a.isChosen === b?.isChosen && a.ballot === b.ballot;
const byteSizeOfEntry = (entry: Entry | undefined): number => (hasCommand(entry) ? byteSizeOf(entry!.command) : 0);

/**
 * Promises, votes and chosen values. A slot is the paper's instance: slot i belongs to replica i mod n (§4.2).
 *
 * A message or record may name a slot or a span of any size, so no cost here depends on either. A slot without an entry
 * of its own is a chosen no-op if it is below `known`, and otherwise has the entry of a run that covers it, or none.
 */
export class Log {
  /** For each owner, its first slot that is not known as chosen. */
  readonly known: number[];
  /** The latest promise for each owner's slots. */
  readonly promises: RecordOf<"promise">[];
  /** One above the highest slot in which this replica has heard of a suggested command. */
  horizon = 0;
  readonly #env: Env;
  readonly #replicas: number;
  readonly #effects: Output;
  readonly #onChosen: (slot: number, command: Command) => void;
  readonly #entries = new Slots<Entry>();
  /** For each owner, the long runs of no-ops that end above `known`. */
  readonly #runs: Runs[];

  constructor(env: Env, effects: Output, onChosen: (slot: number, command: Command) => void) {
    this.#env = env;
    this.#replicas = env.replicas;
    this.#effects = effects;
    this.#onChosen = onChosen;
    this.known = Array.from({ length: env.replicas }, (_, owner) => owner);
    this.#runs = this.known.map(() => new Runs());
    this.promises = this.known.map((owner) => ({ type: "promise", owner, ballot: noBallot, upTo: 0 }));
  }

  /** The slots below this one are executed and compacted away. */
  get start(): number {
    return this.#entries.start;
  }

  get byteSize(): number {
    return this.#entries.byteSize;
  }

  ownerOf(slot: number): ReplicaId {
    return slot % this.#replicas;
  }

  /** Returns the owner's first slot at or after `slot`. */
  turnOf(owner: ReplicaId, slot: number): number {
    return slot + this.ownerOf(owner + this.#replicas - this.ownerOf(slot));
  }

  /** All slots below this one are known as chosen. */
  get firstOpen(): number {
    let first = this.known[0]!;
    for (let owner = 1; owner < this.#replicas; owner++) first = Math.min(first, this.known[owner]!);
    return first;
  }

  at(slot: number): Entry | undefined {
    const entry = this.#entries.at(slot);
    if (entry !== undefined || slot < this.start) return entry;
    const owner = this.ownerOf(slot);
    return slot < this.known[owner]! ? empty : this.#runs[owner]!.at(slot);
  }

  isChosen(slot: number): boolean {
    return slot < this.start || this.at(slot)?.isChosen === true;
  }

  /** Returns the first slot from `from` on that may hold a command, or `end` if none below `end` does. */
  nextUsed(from: number, end: number): number {
    return this.#entries.next(from, end);
  }

  /** Yields the entries of a span in the order of slots, and leaves out the slots that have none. */
  *runs(from: number, end = Infinity): Generator<Run> {
    for (let slot = from, to; slot < end; slot = to) {
      const entry = this.at(slot);
      to = this.#nextChange(slot, end);
      if (entry === undefined) continue;
      while (to < end && areSameNoop(entry, this.at(to))) to = this.#nextChange(to, end);
      yield { ...entry, from: slot, to };
    }
  }

  /** Returns the entries of a span. If they are too large for one message, it returns only those below `to`. */
  part(from: number, end: number, bytes = Infinity): { to: number; runs: Run[] } {
    const runs = [];
    let byteSize = 0;
    for (const run of this.runs(from, end)) {
      runs.push(run);
      if ((byteSize += byteSizeOfEntry(run)) >= Math.min(bytes, maxPartBytes)) return { to: run.to, runs };
    }
    return { to: Math.max(from, end), runs };
  }

  /** Writes a change to the journal, and applies it. */
  write(change: Change): void {
    this.#effects.persist(change);
    this.apply(change);
  }

  /** Writes chosen values, unless they are known already. */
  learn(from: number, to: number, commands: Values["commands"] = []): void {
    if (to > Math.max(from, this.known[this.ownerOf(from)]!)) this.write({ type: "chosen", from, to, commands });
  }

  /** Applies a change that the journal has already. */
  apply(change: Change): void {
    if (change.type === "suggest")
      return this.#vote(change.slot, { command: change.command, ballot: noBallot, isChosen: false });
    if (change.type === "learn") return this.#choose(change.slot, this.at(change.slot)!.command);
    if (change.type === "promise") return void (this.promises[change.owner] = change);
    const noops = change.type === "chosen" ? empty : { command: noop, ballot: change.ballot, isChosen: false };
    let { from } = change;
    for (const { slot, command } of change.commands) {
      this.#fill(from, slot, noops);
      if (change.type === "chosen") this.#choose(slot, command);
      else this.#vote(slot, { ...noops, command });
      from = slot + this.#replicas;
    }
    this.#fill(from, change.to, noops);
  }

  /** Yields the records that restore the log. */
  *records(): Generator<JournalRecord> {
    yield* this.promises.filter(({ ballot }) => ballot !== noBallot);
    for (let owner = 0; owner < this.#replicas; owner++)
      for (const run of this.runs(this.turnOf(owner, this.start))) {
        const values = { from: run.from, to: run.to, commands: commandsOf([run]) };
        yield run.isChosen ? { type: "chosen", ...values } : { type: "propose", ballot: run.ballot, ...values };
      }
  }

  /** Drops the slots below `start`, which are executed here or covered by a snapshot. */
  trim(start: number): void {
    if (start <= this.start) return;
    this.#entries.trim(start);
    for (let owner = 0; owner < this.#replicas; owner++) {
      this.known[owner] = Math.max(this.known[owner]!, this.turnOf(owner, start));
      this.#countKnown(owner);
    }
  }

  /** Puts a no-op, chosen or as a vote, into each slot of a span. */
  #fill(from: number, to: number, noops: Entry): void {
    const [owner, step] = [this.ownerOf(from), this.#replicas];
    let slot = Math.max(from, this.known[owner]!);
    for (const end = Math.min(to, slot + maxSingleNoops * step); slot < end; slot += step) this.#putNoop(slot, noops);
    if (slot >= to) return;
    const run = { ...noops, from: slot, to: this.turnOf(owner, to) };
    // A slot's own entry hides the run, so it has to change as well.
    for (; (slot = this.#entries.next(slot, to, step)) < to; slot += step) this.#putNoop(slot, noops);
    if (run.isChosen && run.from > this.known[owner]!) this.#env.probe?.("run of no-ops chosen beyond a gap");
    this.#runs[owner]!.add(run);
    this.#countKnown(owner);
  }

  #putNoop(slot: number, noops: Entry): void {
    if (noops.isChosen) this.#choose(slot, noop);
    else this.#vote(slot, noops);
  }

  #vote(slot: number, vote: Entry): void {
    if (!this.isChosen(slot)) this.#put(slot, vote);
  }

  #choose(slot: number, command: Command): void {
    if (this.isChosen(slot))
      return invariant(slot < this.start || this.at(slot)!.command.id === command.id, "a slot has one chosen value");
    this.#put(slot, command.id === noop.id ? empty : { command, ballot: noBallot, isChosen: true });
    this.#countKnown(this.ownerOf(slot));
    this.#effects.commit(slot, command);
    this.#onChosen(slot, command);
  }

  #put(slot: number, entry: Entry): void {
    this.#entries.set(slot, entry, byteSizeOfEntry(entry));
    if (slot >= this.horizon && hasCommand(entry)) this.horizon = slot + 1;
  }

  #countKnown(owner: ReplicaId): void {
    let known = this.known[owner]!;
    for (;;) {
      while (this.#entries.at(known)?.isChosen === true) known += this.#replicas;
      const run = this.#runs[owner]!.at(known);
      if (run?.isChosen !== true) break;
      known = run.to;
    }
    this.known[owner] = known;
    this.#runs[owner]!.trim(known);
  }

  /** Returns the owner's next slot whose entry may differ from that of this slot, or `end`. */
  #nextChange(slot: number, end: number): number {
    if (this.#entries.at(slot) !== undefined) return slot + this.#replicas;
    const owner = this.ownerOf(slot);
    const known = this.known[owner]!;
    const bound = slot < known ? known : this.#runs[owner]!.nextBound(slot);
    return this.#entries.next(slot, Math.min(end, bound), this.#replicas);
  }
}
