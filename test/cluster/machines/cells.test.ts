import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { writeText } from "../../../src/sdk/core/text.ts";
import { Cells, hashOf } from "../../../src/cluster/machines/kv/cells.ts";

const readerAt = (key: string): Reader => {
  const writer = new Writer();
  writeText(writer, key);
  return new Reader(writer.copy());
};

// Lengths on both sides of a multiple of eight, of the first buffer, and of what one loop copies.
const keys = fc.oneof(
  fc.nat({ max: 60 }).map((n) => `k${n}`),
  fc.constantFrom("", "ключ", "key", "k".repeat(200)),
);
const values = fc.oneof(fc.uint8Array({ maxLength: 24 }), fc.uint8Array({ minLength: 500, maxLength: 700 }));

test("holds what a map of keys to values holds, whatever was put and deleted before", async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.tuple(keys, fc.option(values), fc.constantFrom("text", "bytes")), { maxLength: 300 }),
      (steps) => {
        const cells = new Cells();
        const model = new Map<string, Uint8Array>();
        const numbers = new Map<string, number>();
        for (const [key, value, by] of steps) {
          const cell = by === "text" ? cells.of(key) : cells.read(readerAt(key));
          if (!numbers.has(key)) numbers.set(key, numbers.size);
          expect(cell).toBe(numbers.get(key));
          if (value === null) {
            cells.delete(cell);
            model.delete(key);
          } else {
            cells.put(cell, value);
            model.set(key, value);
          }
        }
        expect(cells.count).toBe(numbers.size);
        for (const [key, cell] of numbers) {
          const value = model.get(key) ?? null;
          expect([cells.keyOf(cell), cells.has(cell), cells.get(cell)]).toEqual([key, value !== null, value]);
        }
      },
    ),
  );
});

test("what is read is a copy", () => {
  const cells = new Cells();
  const cell = cells.of("a");
  cells.put(cell, Uint8Array.of(1, 2));
  const before = cells.get(cell);
  cells.put(cell, Uint8Array.of(3, 4));
  expect(before).toEqual(Uint8Array.of(1, 2));
});

test("a value that is longer or shorter each time it is put takes bounded room", () => {
  const cells = new Cells();
  const cell = cells.of("a");
  for (let i = 0; i < 100_000; i++) cells.put(cell, new Uint8Array(100 + (i % 100)).fill(i));
  expect(cells.get(cell)).toEqual(new Uint8Array(199).fill(99_999));
  expect(cells.bytes).toBeLessThanOrEqual(2 ** 15);
});

test.each([30, 600, 1020])("%i keys that differ in their last digits spread over the table", (keys) => {
  const slots = 2 ** Math.ceil(Math.log2(2 * keys));
  const used = new Set(
    Array.from({ length: keys }, (_, i) => {
      const key = Buffer.from(` client-${i}`);
      return hashOf(key, 0, key.length) & (slots - 1);
    }),
  );
  // Random slots of a table that is half full are different for 79 % of the keys.
  expect(used.size / keys).toBeGreaterThan(0.7);
});
