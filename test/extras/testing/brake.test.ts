import { expect, test } from "vitest";
import { brakeAfter, needTurn, newBrake, waitIfAhead } from "../../../src/extras/testing/brake.ts";

const waits = (brake, index) => {
  try {
    waitIfAhead(brake, index, () => {
      throw new Error("waits");
    });
    return false;
  } catch {
    return true;
  }
};

test("only the turns after the first failure wait, and only until the test has passed it", () => {
  const brake = newBrake();
  expect(waits(brake, 9)).toBe(false);
  for (const index of [7, 5, 6]) brakeAfter(brake, index);
  needTurn(brake, 5);
  expect([4, 5, 6].map((index) => waits(brake, index))).toEqual([false, false, true]);
  needTurn(brake, 8);
  expect(waits(brake, 9)).toBe(false);
});

test("a failure whose result is discarded holds back no turn", () => {
  const brake = newBrake();
  needTurn(brake, 8);
  brakeAfter(brake, 7);
  expect([8, 9].map((index) => waits(brake, index))).toEqual([false, false]);
});
