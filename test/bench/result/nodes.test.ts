import { expect, test } from "vitest";
import { Layout } from "../../../src/cluster/group/layout.ts";
import { cpuOf, nodesOf } from "../../../src/bench/result/nodes.ts";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { run } from "../../report/fixture.ts";

const replicas = [30, 10, 20].map((cpuMs, replica) => ({ replica, cpuMs, cpu: 0.1, done: {} }));
const work = { replicas, loads: [], judge: null } as unknown as RunResult["work"];

test("CPU time is told by operation: of the busiest replica, and of all", () => {
  const measured = run(0, { work, completed: 20_000 });
  expect(cpuOf(measured)).toEqual({ busiest: 1.5, replicas: 3 });
  expect(cpuOf({ ...measured, completed: 0 })).toBeNull();
  expect(cpuOf({ ...measured, work: null })).toBeNull();
  expect(cpuOf({ ...measured, messages: null })).toBeNull();
});

test("a replica that was down is busy for its share of the whole window", () => {
  const pauses = { count: 0, total: 0, longest: 0 };
  const used = (window: number, busy: number) => ({ window, busy, cpu: busy / 2, process: busy, pauses });
  // Replica 1 came back for the last tenth, and replica 2 after the end. The load generator's window closed late.
  const usage = [used(1e6, 4e5), used(1e5, 1e5), used(200, 200), used(1.1e6, 1.1e6)];
  const nodes = nodesOf(usage, new Layout({ replicas: 3, initialLeader: 0 }), 1e6);
  expect(nodes.map(({ busy }) => busy)).toEqual([0.4, 0.1, 0.0002, 1]);
  expect(nodes.map(({ cpu }) => cpu)).toEqual([0.2, 0.05, 0.0001, 0.5]);
  expect(nodes.map(({ processCpu }) => processCpu)).toEqual([0.4, 0.1, 0.0002, 1]);
});
