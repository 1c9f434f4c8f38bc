import { createRandom, hashText } from "paxbench";
import { expect, test } from "vitest";
import { KeyNumbers } from "../../src/check/key-numbers.ts";

test("keys are numbered as a Map would number them", () => {
  const random = createRandom(1, "keys");
  const keys = new KeyNumbers();
  const model = new Map<string, number>();
  const draws = Array.from({ length: 20_000 }, () => {
    const stem = ["", "k", "ключ", "😀", "long".repeat(40)][random.below(5)]!;
    return random.below(50) === 0 ? stem : stem + random.below(1000);
  });
  for (const key of draws) if (!model.has(key)) model.set(key, model.size);
  expect(draws.map((key) => keys.of(key))).toEqual(draws.map((key) => model.get(key)));
  expect(Array.from({ length: keys.count }, (_, number) => keys.keyOf(number))).toEqual([...model.keys()]);
});

test("keys with the same hash stay apart", () => {
  const alike = ["costarring", "liquid"];
  expect(hashText(alike[0]!)).toBe(hashText(alike[1]!));
  const keys = new KeyNumbers();
  expect([...alike, ...alike].map((key) => keys.of(key))).toEqual([0, 1, 0, 1]);
});
