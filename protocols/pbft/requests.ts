/** The requests that this replica has received from their clients. They carry no signatures, so this is how it authenticates them. */
import { millisecond, sameBytes, type Micros } from "paxbench";
import type { Batch, Request } from "./messages.ts";
import { maxBackoff } from "./options.ts";
import type { State } from "./state.ts";

interface Pending {
  readonly request: Request;
  /** When the client last sent it. */
  sentAt: Micros;
  /** This is false once it has been executed without an entry in its session, which happens if its range has moved away. */
  isAwaited: boolean;
}

/** A batch takes no further request once it has this many bytes. */
const maxBatchBytes = 2 ** 16;

/** Returns whether `takeBatch` could have made the batch. */
export const hasAllowedSize = (batch: Batch): boolean =>
  batch.slice(0, -1).reduce((bytes, { payload }) => bytes + Math.max(1, payload.length), 0) < maxBatchBytes;

export class Requests {
  readonly #state: State;
  /** The oldest comes first. */
  readonly #pending = new Map<number, Pending>();
  /** At the primary, these have no slot in this view yet. */
  #unordered: Request[] = [];

  constructor(state: State) {
    this.#state = state;
  }

  get size(): number {
    return this.#pending.size;
  }

  get hasUnordered(): boolean {
    return this.#unordered.length > 0;
  }

  /** Returns the request for which this replica has waited longest. */
  get oldest(): Request | undefined {
    return this.#pending.values().find(({ isAwaited }) => isAwaited)?.request;
  }

  add(request: Request): void {
    const { now } = this.#state.env;
    const known = this.#find(request);
    if (known?.isAwaited === true) return void (known.sentAt = now);
    if (known !== undefined) this.#pending.delete(request.id);
    this.#pending.set(request.id, { request, sentAt: now, isAwaited: true });
    if (this.#state.isPrimary) this.#unordered.push(request);
  }

  /** A request that has been executed counts too, because ordering it again has no effect. */
  isAuthentic(request: Request): boolean {
    return this.#find(request) !== undefined || this.#state.effects.hasExecuted(request.payload);
  }

  takeBatch(): Batch {
    let [count, bytes] = [0, 0];
    const limit = Math.min(this.#unordered.length, this.#state.env.batch ?? Infinity);
    while (count < limit && bytes < maxBatchBytes) bytes += this.#unordered[count++]!.payload.length;
    return this.#unordered.splice(0, count);
  }

  executed(batch: Batch): void {
    for (const request of batch) {
      const pending = this.#find(request);
      if (pending === undefined) continue;
      if (this.#state.effects.hasExecuted(request.payload)) this.#pending.delete(request.id);
      else pending.isAwaited = false;
    }
  }

  /** Drops the requests that an installed state covers. */
  installed(): void {
    for (const [id, { request }] of this.#pending)
      if (this.#state.effects.hasExecuted(request.payload)) this.#pending.delete(id);
  }

  /** A new primary orders all awaited requests that are not in `ordered`. Any other replica orders none. */
  viewChanged(ordered: readonly Batch[]): void {
    const taken = new Set(ordered.flat().map((request) => this.#find(request)));
    const pending = this.#state.isPrimary ? [...this.#pending.values()] : [];
    this.#unordered = pending.filter((each) => each.isAwaited && !taken.has(each)).map(({ request }) => request);
  }

  /** Drops the requests that their clients have stopped sending, because too few replicas may have them for any primary to succeed. */
  expire(): void {
    const { env, options } = this.#state;
    const before = env.now - (maxBackoff + 2) * options.viewTimeout * millisecond;
    for (const [id, { sentAt }] of this.#pending) if (sentAt < before) this.#pending.delete(id);
    this.#unordered = this.#unordered.filter(({ id }) => this.#pending.has(id));
  }

  #find({ id, payload }: Request): Pending | undefined {
    const pending = this.#pending.get(id);
    return pending !== undefined && sameBytes(pending.request.payload, payload) ? pending : undefined;
  }
}
