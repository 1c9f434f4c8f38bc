import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { KeyNumbers } from "../../src/check/key-numbers.ts";
import { Reader, Writer } from "../../src/sdk/core/bytes.ts";
import { writeText } from "../../src/sdk/core/text.ts";
import { simulation } from "../support/kinds.ts";

test("keys are numbered as a Map would number them", simulation, () => {
  const random = createRandom(1, "keys");
  const keys = new KeyNumbers();
  const model = new Map<string, number>();
  const draws = Array.from({ length: 20_000 }, () => {
    const stem = ["", "\0", "k", "ключ", "😀", "long".repeat(40)][random.below(5)]!;
    return random.below(50) === 0 ? stem : stem + random.below(1000);
  });
  for (const key of draws) if (!model.has(key)) model.set(key, model.size);
  expect(draws.map((key) => keys.of(key))).toEqual(draws.map((key) => model.get(key)));
  expect(Array.from({ length: keys.count }, (_, number) => keys.keyOf(number))).toEqual([...model.keys()]);
  const writer = new Writer();
  for (const key of model.keys()) writeText(writer, key);
  const reader = new Reader(writer.bytes);
  expect(Array.from(model, () => keys.read(reader))).toEqual([...model.values()]);
});

test("keys with the same hash stay apart", simulation, () => {
  // Among this many keys, about ten pairs have the same 32 bits of any hash.
  const count = 300_000;
  const random = createRandom(1, "keys");
  const keys = new KeyNumbers();
  for (let i = 0; i < count; i++) keys.of(`${1e8 + random.below(1e8)}.${1e6 + i}`);
  expect(keys.count).toBe(count);
});
