import { expect, test } from "vitest";
import { threadsFor } from "../../../src/extras/fuzz/fuzz.ts";

test.each([
  [0, 8, 1],
  [4, 8, 1],
  [16, 2, 1],
  [30, 1, 1],
  [30, 2, 2],
  [30, 8, 4],
  [30, 64, 8],
  [1000, 8, 8],
])("%i seeds on %i cores get %i threads", (seeds, cores, threads) => {
  expect(threadsFor(seeds, cores)).toBe(threads);
});
