import { expect, test } from "vitest";
import { fullSpeed, SlowCore } from "../../../src/hosts/runtime/node/slow-core.ts";

/** Returns a slow core on a thread whose sleeps cost `sleepCpu` and end `oversleep` late. */
const coreOf = (speed, { sleepCpu = 0, oversleep = 0 } = {}) => {
  const thread = { now: 5000, cpu: 700, idle: 300, inputs: 9, sleeps: [] };
  const core = new SlowCore({
    now: () => thread.now,
    cpu: () => thread.cpu,
    idle: () => thread.idle,
    sleep(time) {
      thread.sleeps.push(time);
      thread.now += time + oversleep;
      thread.cpu += sleepCpu;
    },
  });
  core.setSpeed({ ...fullSpeed, ...speed }, thread.inputs);
  const work = ({ cpu, idle = 0, preempted = 0, inputs = 1 }) => {
    thread.now += idle + cpu + preempted;
    thread.idle += idle;
    thread.cpu += cpu;
    core.charge((thread.inputs += inputs));
  };
  /** Returns the time from the turn's input to its output. */
  const turn = (given, sliceEnd = Infinity) => {
    const began = thread.now + (given.idle ?? 0);
    work(given);
    while (!core.finish(sliceEnd));
    return thread.now - began;
  };
  return { core, thread, work, turn };
};

test("a turn takes its CPU time divided by the share, and idle time is not saved up", () => {
  const { turn } = coreOf({ share: 0.125 });
  expect([turn({ cpu: 100 }), turn({ cpu: 100, idle: 50_000 }), turn({ cpu: 10 })]).toEqual([800, 800, 80]);
});

test("the step slow adds its time to each input, whatever the share", () => {
  expect(coreOf({ each: 50 }).turn({ cpu: 100, inputs: 4 })).toBe(300);
  expect(coreOf({ each: 50, share: 0.5 }).turn({ cpu: 100, inputs: 4 })).toBe(400);
});

test("the node pays neither for the CPU time of sleeping nor for waking up late", () => {
  const { core, turn } = coreOf({ share: 0.25 }, { sleepCpu: 20, oversleep: 60 });
  expect([turn({ cpu: 100 }), turn({ cpu: 100 }), turn({ cpu: 100, idle: 900 })]).toEqual([460, 400, 400]);
  expect(core).toMatchObject({ overhead: 60, denied: 0 });
});

test("a node makes up for a short wait for a real core, and reports the rest of a long one", () => {
  const { core, turn } = coreOf({ share: 0.25 });
  expect(turn({ cpu: 1000, preempted: 5000 }) + turn({ cpu: 1000 })).toBe(8000);
  expect(core.denied).toBe(0);
  expect(turn({ cpu: 1000, preempted: 43_000 }) + turn({ cpu: 10_000 })).toBe(44_000 + 30_000);
  expect(core.denied).toBe(30_000);
});

test("a long turn wakes up for the coordinator, most often when its slice is over", () => {
  const { thread, turn } = coreOf({ share: 0.25 });
  expect(turn({ cpu: 10_000 }, thread.now + 37_500)).toBe(40_000);
  expect(thread.sleeps).toEqual([25_000, 2500, 1000, 1000, 500]);
});

test("a new speed ends a long turn", () => {
  const { core, thread, work } = coreOf({ share: 0.5, each: 1_000_000 });
  work({ cpu: 10 });
  expect(core.finish(Infinity)).toBe(false);
  core.setSpeed({ share: 0.5, each: 0 }, thread.inputs);
  expect(core.finish(Infinity)).toBe(true);
});

test("a turn goes on while the other nodes freeze and thaw", () => {
  const { core, thread, work, turn } = coreOf({ share: 0.1 });
  const began = thread.now;
  work({ cpu: 5000 });
  expect(core.finish(Infinity)).toBe(false);
  thread.now += 4000;
  thread.idle += 4000;
  core.resume();
  while (!core.finish(Infinity));
  turn({ cpu: 1000 });
  expect(thread.now - began).toBe(60_000);
});
