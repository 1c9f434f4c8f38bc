// @module-tag simulation
import { join } from "node:path";
import { expect, test } from "vitest";
import { plannerIn } from "./planning.ts";

// These pass through each step of planning, and do not depend on the machine.
const commands = [
  "run --scenario leader-busy --durability wal",
  "run --scenario replace-one --costs even",
  "run --set reads=0.5 --set staleness=10ms --no-paired",
  "run --paired --scenario leader-busy",
  "sweep --set diskSync=1ms,2ms -p raft",
  "sweep --plan commit-wait --scenario ring --transport tcp",
  "sweep --plan flexible-paxos --replicas 3 -p main",
  "sweep --plan three-zones --transport inproc",
];

test.each(commands)("the outcome of %s", async (command) => {
  const { experiment: _, refusal, ...rest } = await (await plannerIn(join(import.meta.dirname, "../..")))(command);
  expect({ ...rest, ...(refusal && { refusal: refusal.replace(/^\S+\.yaml:\S+ /, "") }) }).toMatchSnapshot();
});
