import { second } from "paxbench";
import { expect, test } from "vitest";
import { warmUpEnd } from "../../../../src/hosts/runtime/coordinator/warm-up-end.ts";

/** Each gives the CPU time of V8's background threads after so much warm-up. */
const compilers = {
  idle: () => 1,
  busy: (took) => 1 + took,
  invisible: () => 0,
  remote: undefined,
};

test.each([
  ["jit", "idle", "new", 9, 4],
  ["jit", "idle", "warm", 9, 1],
  ["jit", "busy", "new", 2, undefined],
  ["jit", "invisible", "new", 2, 8],
  ["jit", "invisible", "new", 9, 9],
  ["jit", "invisible", "warm", 2, 2],
  ["jit", "remote", "new", 2, 2],
  ["auto", "idle", "new", 6, 6],
  ["auto", "busy", "new", 2, 10],
  ["auto", "invisible", "new", 2, 2],
])(
  "--warmup %s with a compiler that is %s, %s processes and level throughput after %i s ends after %s s",
  (warmup, compiler, processes, levelAfter, expected) => {
    const began = 100 * second;
    let took = 0;
    const read = compilers[compiler] && (() => ({ background: compilers[compiler](took), all: 2 * took }));
    const end = warmUpEnd(warmup === "auto" || warmup, processes === "warm", began, read);
    const reached = Array(20)
      .keys()
      .find((seconds) => {
        took = seconds * second;
        return end.isReached(began + took, seconds >= levelAfter);
      });
    expect(reached).toBe(expected);
  },
);
