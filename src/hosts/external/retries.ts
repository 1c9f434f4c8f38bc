/** Decides how clients retry at a system that need not have sessions, where a repeated request may take effect twice. */
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import { isReadOnly, type Operation } from "../../sdk/core/operation.ts";

/** A write that may have taken effect is abandoned, never sent again. */
export const mayRepeat = (operation: Operation, wasRefused = false): boolean => wasRefused || isReadOnly(operation);

/** A member that has failed a request is avoided for this long. */
const defaultBackoff: Micros = 500_000;

/** Counts the attempts that ended in an error, and keeps clients away from the members that failed them. */
export class Failures {
  #count = 0;
  #first = "";
  readonly #backoffUntil: Micros[] = [];

  add(member: ReplicaId, now: Micros, error: string, backoff = defaultBackoff): void {
    if (this.#count++ === 0) this.#first = error;
    this.#backoffUntil[member] = now + backoff;
  }

  isAvoided(member: ReplicaId, now: Micros): boolean {
    return now < (this.#backoffUntil[member] ?? 0);
  }

  /** Returns the text of a warning, in which `what` follows the count, or null if nothing has failed. */
  summary(what: string): string | null {
    return this.#count === 0 ? null : `${this.#count} ${what}, the first: ${this.#first}`;
  }
}
