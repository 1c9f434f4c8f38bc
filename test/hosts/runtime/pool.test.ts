import { expect, onTestFinished, test, vi } from "vitest";
import { chooseJobs, inThreads, threadsFor } from "../../../src/hosts/runtime/threads/pool.ts";

const gibibyte = 2 ** 30;
const large = { jobs: undefined, cores: 64, memory: 256 * gibibyte, worked: 0, measured: 0 };

test.each([
  ["work that begins", 4, {}, {}],
  ["work that has lasted", 20, {}, { worked: 200 }],
  ["long work", 64, {}, { worked: 9000 }],
  ["little work", 3, { tasks: 3 }, { jobs: 8 }],
  ["a small machine", 2, {}, { cores: 2 }],
  ["brief work on it", 1, { isBrief: true }, { cores: 2 }],
  ["a small container", 2, {}, { memory: gibibyte, worked: 9000 }],
  ["a large store", 1, { bytes: gibibyte }, { memory: 2 * gibibyte }],
  ["one that does not fit", 1, { bytes: 4 * gibibyte }, { memory: gibibyte }],
  ["work that is larger than its estimate", 5, {}, { memory: 8 * gibibyte, worked: 9000, measured: gibibyte }],
  ["a low --jobs", 1, {}, { jobs: 1 }],
  ["a high --jobs", 8, {}, { jobs: 8, cores: 2, memory: gibibyte }],
])("%s gets %i threads", (_, threads, demand, supply) => {
  expect(threadsFor({ tasks: 1000, ...demand }, { ...large, ...supply })).toBe(threads);
});

test("a pool grows until a thread finds no work, and then waits for the others", async () => {
  vi.useFakeTimers();
  onTestFinished(() => (vi.useRealTimers(), chooseJobs(undefined)));
  chooseJobs(8);
  const demand = { tasks: 1 };
  const ends: (() => void)[] = [];
  const done = vi.fn<() => void>();
  const pool = inThreads(demand, () => new Promise((end) => ends.push(end))).then(done);
  demand.tasks = 2;
  await vi.advanceTimersByTimeAsync(1000);
  ends[0]!();
  demand.tasks = 3;
  await vi.advanceTimersByTimeAsync(1000);
  expect([ends.length, done.mock.calls.length]).toEqual([2, 0]);
  ends[1]!();
  await pool;
});
