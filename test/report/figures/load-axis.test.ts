import { expect, test } from "vitest";
import { logarithmicOver } from "../../../src/report/figures/value-axis.ts";

test.each(["clients", "total-clients"])("values over a linear axis of %s have a linear axis too", (key) => {
  expect(logarithmicOver(key, [1, 2, 5, 10, 20, 30], [])).toBe(Infinity);
  expect(logarithmicOver(key, [1, 8, 64, 512], [])).toBe(100);
});
