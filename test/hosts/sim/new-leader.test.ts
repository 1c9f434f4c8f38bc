/** A replica that crashes as it begins to lead: what has left, what is lost, and when nothing happens. */
import { defineProtocol, millisecond, uint, union, type Effects, type Env, type Infer, type ReplicaId } from "paxbench";
import { simulateProtocol, type AnyProtocol, type TestRun } from "paxbench/testing";
import { expect, test } from "vitest";
import type { Fault } from "../../../src/cluster/faults/scenario.ts";
import { noCosts } from "../../../src/hosts/sim/costs.ts";
import { Trace } from "../../../src/hosts/sim/trace.ts";

const messages = union({ free: {}, ahead: {}, held: {} });
const records = union({ led: { life: uint } });

/** Replicas 1 and 2 say that they lead, 10 and 20 ms after their start, and send each kind of message to 0. */
const createHeralds = () => {
  const heard: string[] = [];
  const restored: string[] = [];
  const create = (env: Env, effects: Effects<Infer<typeof messages>, Infer<typeof records>, "lead">) => ({
    restore(journal: Iterable<unknown>) {
      restored.push(`${env.self}: ${[...journal].length}`);
    },
    start() {
      if (env.self > 0) effects.setTimer("lead", env.self * 10 * millisecond);
    },
    onRequest() {},
    onMessage: (from: ReplicaId, { type }: Infer<typeof messages>) => void heard.push(`${from} ${type}`),
    onTimer() {
      effects.note("leader", env.self);
      effects.send(0, { type: "free" });
      effects.persist({ type: "led", life: 0 });
      effects.ahead.send(0, { type: "ahead" });
      effects.send(0, { type: "held" });
    },
    status: () => ({}),
  });
  const protocol: AnyProtocol = defineProtocol({
    name: "heralds",
    title: "Heralds",
    summary: "",
    papers: [],
    messages,
    records,
    timers: ["lead"],
    options: {},
    create,
  });
  return { protocol, heard, restored };
};

const run = (steps: readonly (readonly [ms: number, fault: Fault])[], settings: TestRun = {}) => {
  const { protocol, heard, restored } = createHeralds();
  const outcome = simulateProtocol(protocol, {
    clientsPerSite: 0,
    warmup: 0,
    duration: 100 * millisecond,
    ...settings,
    scenario: { name: "test", steps: steps.map(([ms, fault]) => ({ at: ms * millisecond, fault })) },
  });
  return {
    heard,
    restored: restored.slice(3),
    up: outcome.executedCommands.map((count) => count !== null),
    faults: outcome.faults,
  };
};

const disks: [string, TestRun][] = [
  ["an instant disk", {}],
  ["a disk that takes its time", { sync: 2 * millisecond }],
  ["work that takes time", { costs: { ...noCosts, turn: 10 } }],
];

test.each(disks)(
  "with %s the next one that leads crashes, and no other: what did not wait has left, its record is lost",
  (_, settings) => {
    const { heard, restored, up, faults } = run(
      [
        [5, { type: "crashNewLeader" }],
        [50, { type: "restart", replica: 1 }],
      ],
      settings,
    );
    expect(heard).toEqual(["1 free", "1 ahead", "2 free", "2 ahead", "2 held", "1 free", "1 ahead", "1 held"]);
    expect(restored).toEqual(["1: 0"]);
    expect([up, faults]).toEqual([[true, true, true], { crashNewLeader: 1, restart: 1 }]);
  },
);

test("a trace shows the fault, who led, and what was lost", () => {
  const { protocol } = createHeralds();
  const trace = new Trace(protocol, 3);
  const steps = [{ at: 5 * millisecond, fault: { type: "crashNewLeader" } }] as const;
  simulateProtocol(
    protocol,
    { clientsPerSite: 0, warmup: 0, duration: 15 * millisecond, scenario: { name: "test", steps } },
    { trace },
  );
  expect(trace.events.filter(({ type }) => ["fault", "noted", "crashed"].includes(type)).slice(0, 3)).toMatchObject([
    { at: 5 * millisecond, type: "fault", fault: { type: "crashNewLeader" } },
    { at: 10 * millisecond, lane: 1, type: "noted" },
    { at: 10 * millisecond, lane: 1, type: "crashed", lost: 1 },
  ]);
});

test("it waits for a replica that is down, and then takes it", () => {
  const { up } = run([
    [5, { type: "crash", replica: "all" }],
    [6, { type: "crashNewLeader" }],
    [50, { type: "restart", replica: 2 }],
  ]);
  expect(up).toEqual([false, false, false]);
});

test("a heal calls it off", () => {
  const { heard, up } = run([
    [5, { type: "crashNewLeader" }],
    [6, { type: "heal" }],
  ]);
  expect(up).toEqual([true, true, true]);
  expect(heard).toEqual(["1 free", "1 ahead", "1 held", "2 free", "2 ahead", "2 held"]);
});
