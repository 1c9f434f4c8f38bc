/**
 * The change feed: the most recent changes, in the order of their revisions and without gaps. Subscribers read from it.
 */
import { invariant } from "../../../sdk/core/assert.ts";
import { TrimmedArray } from "../../../sdk/core/trimmed-array.ts";
import { overhead, serviceLimits, type Change } from "./calls.ts";

const byteSizeOf = (change: Change): number =>
  overhead + change.key.length + (change.type === "delete" ? 0 : change.value.length);

export class Feed {
  /** The change at index i has revision i + 1. */
  readonly #changes = new TrimmedArray<Change>(byteSizeOf);

  /** The revision of the latest change, or 0 if there has been none. */
  get revision(): number {
    return this.#changes.length;
  }

  /** The changes up to this revision have been discarded. */
  get forgotten(): number {
    return this.#changes.start;
  }

  add(change: Change): void {
    const changes = this.#changes;
    invariant(change.revision === changes.length + 1, "revisions have no gap");
    changes.push(change);
    while (changes.length - changes.start > serviceLimits.kept || changes.weight > serviceLimits.keptBytes)
      changes.trim(changes.start + 1);
  }

  /**
   * Returns about `bytes` of the changes after `revision`, and at least one if any exists. `revision` must not be below
   * `forgotten`.
   */
  after(revision: number, bytes = Infinity): Change[] {
    return revision < this.revision ? this.#changes.part(revision, Infinity, bytes) : [];
  }

  /** Discards all changes. The next one must have `revision` + 1. */
  restart(revision: number): void {
    this.#changes.restart(revision);
  }
}
