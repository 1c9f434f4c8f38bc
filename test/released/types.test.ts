/** The compiler checks that these uses of released types stay valid. */
import { expectTypeOf, test } from "vitest";
import type { settingsFor, TestRun } from "paxbench/testing";

test('untilSteady is a boolean to programs for 0.4.0, and takes the "jit" of 0.5.0', () => {
  expectTypeOf<TestRun>().toExtend<{ readonly untilSteady?: boolean }>();
  expectTypeOf<ReturnType<typeof settingsFor>>().toExtend<{ readonly untilSteady: boolean }>();
  expectTypeOf<{ untilSteady: "jit" }>().toExtend<TestRun>();
});
