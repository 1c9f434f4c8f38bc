/** What `toEqual` means in all tests. */
import { Slice } from "paxbench";
import { expect } from "vitest";

// The same bytes, wherever they lie.
expect.addEqualityTesters([
  (a, b) => (a instanceof Slice && b instanceof Slice ? a.toJSON() === b.toJSON() : undefined),
  // Vitest takes about a second for a megabyte. Arrays that differ are still left to it.
  (a, b) => (a instanceof Uint8Array && a.constructor === b?.constructor && Buffer.compare(a, b) === 0) || undefined,
]);
