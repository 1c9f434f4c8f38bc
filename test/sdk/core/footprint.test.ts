import { createRandom, everyKey, isReadOnly, keyOf, keysOf, writeOperation, type Operation } from "paxbench";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { Footprint } from "../../../src/sdk/core/footprint.ts";
import { operations } from "../../support/operations.ts";
import { simulation } from "../../support/kinds.ts";

/** By the definition of a command's keys. */
const expected = (all: readonly Operation[]) => ({
  readOnly: all.every(isReadOnly),
  keys: all.some((operation) => keysOf(operation) === null)
    ? [everyKey]
    : [...new Set(all.flatMap((operation) => keysOf(operation)!.map(keyOf)))].toSorted((a, b) => a - b),
});

const encoded = (operation: Operation): Reader => {
  const writer = new Writer();
  writeOperation(writer, operation);
  return new Reader(writer.copy());
};

test("operations and their bytes touch the same keys, and nothing is left over", simulation, async () => {
  const footprint = new Footprint();
  await fc.assert(
    fc.property(fc.array(operations, { maxLength: 6 }), (all) => {
      for (const operation of all) footprint.add(operation);
      expect(footprint.take()).toEqual(expected(all));
      for (const operation of all) {
        const reader = encoded(operation);
        footprint.addEncoded(reader);
        reader.expectDone();
      }
      expect(footprint.take()).toEqual(expected(all));
    }),
    {
      numRuns: 500,
      examples: [[[{ type: "get", key: "\u00e9".repeat(20) }]], [[{ type: "get", key: "k".repeat(33) }]], [[]]],
    },
  );
});

test.each([
  ["spread as hashes are", 2 ** 31],
  ["often the same", 5],
  ["crowded into one bucket", 10_000],
])("many keys that are %s come out rising, each once", simulation, (_, below) => {
  const random = createRandom(1, "keys");
  const footprint = new Footprint();
  for (const count of [1024, 63, 64, 127, 128, 300, 5000]) {
    const keys = [2 ** 31 - 1, ...Array.from({ length: count - 1 }, () => random.below(below))];
    for (const key of keys) footprint.touch(key, false);
    expect(footprint.take().keys).toEqual([...new Set(keys)].toSorted((a, b) => a - b));
  }
});
