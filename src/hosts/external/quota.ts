/**
 * Keeps a run from filling a store that others use. A member reports its size with a delay, so each write is counted
 * with a generous estimate from before it is sent until a reported size must include it.
 */
import type { Operation } from "../../sdk/core/operation.ts";
import { mebibyte } from "../../sdk/core/option.ts";
import type { Space } from "./system.ts";

/** A run stays below this share of the quota. */
export const allowedShare = 0.8;
/** A B-tree copies the pages that it changes, and leaves them partly empty. */
const amplification = 4;
/** The bytes of a record besides key and value: the run's prefix, revisions, and its entry in a page. */
const overhead = 128;
/** A size includes a write this many ms after its reply, because stores write their files in batches. */
export const sizeLag = 250;

export const isTooFull = ({ used, quota }: Space): boolean => used >= allowedShare * quota;

export const mebibytesText = (bytes: number): string => `${(bytes / mebibyte).toFixed(1)} MiB`;
export const spaceText = ({ used, quota }: Space): string =>
  `${mebibytesText(used)} of a quota of ${mebibytesText(quota)}`;

export class Quota {
  /** The space when the run began, and as it was last reported. */
  readonly first: Space;
  latest: Space;
  /** The estimated bytes of the writes that the latest size may not include. */
  #unseen = 0;
  /** Those of these writes that have completed, oldest first. */
  #over: { readonly at: number; readonly bytes: number }[] = [];
  /** The bytes reserved for removing the run's keys, which also takes space. */
  #forRemoval = 0;
  /** An upper bound of each value's length, because an append writes the whole value again. */
  readonly #lengths = new Map<string, number>();

  constructor(space: Space) {
    this.first = this.latest = space;
  }

  /** Reserves space for an operation until `release`. Returns the bytes, or null if the quota has no room. */
  reserve(operation: Operation): number | null {
    let bytes = 0;
    for (const part of operation.type === "txn" ? operation.operations : [operation]) {
      if (part.type === "get" || part.type === "scan") continue;
      const [before, record] = [this.#lengths.get(part.key), part.key.length + overhead];
      const length = ("value" in part ? part.value.length : 0) + (part.type === "append" ? (before ?? 0) : 0);
      if (before === undefined) this.#forRemoval += record;
      // A failed cas leaves the old value.
      this.#lengths.set(part.key, part.type === "cas" ? Math.max(length, before ?? 0) : length);
      bytes += amplification * (record + length);
    }
    if (bytes > 0 && this.latest.used + this.#unseen + this.#forRemoval + bytes >= allowedShare * this.latest.quota)
      return null;
    this.#unseen += bytes;
    return bytes;
  }

  /** Notes that the write has taken effect by `at`, in ms, or never will. */
  release(bytes: number, at: number): void {
    if (bytes > 0) this.#over.push({ at, bytes });
  }

  /** Takes the space of the fullest member, which was requested at `at`. */
  seen(space: Space, at: number): void {
    this.latest = space;
    const included = this.#over.findLastIndex((write) => write.at + sizeLag <= at) + 1;
    for (const { bytes } of this.#over.splice(0, included)) this.#unseen -= bytes;
  }
}
