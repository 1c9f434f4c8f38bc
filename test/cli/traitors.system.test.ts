/** Traitors through the command line, in each transport. */
import { expect, test } from "vitest";
import { readResult } from "../../src/bench/read-result.ts";
import { folderWith } from "../support/saved.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

const run = async (transport: string, steps: readonly string[]) => {
  const scenario = `name: traitors\nsteps: [${steps.map((step) => `{ at: 0s, ${step} }`).join(", ")}]\n`;
  const folder = folderWith({ "traitors.yaml": scenario });
  const flags = `-p pbft --replicas 4 --transport ${transport} --scenario traitors.yaml --out out --no-report --history`;
  const load = "--warmup 0s --duration 500ms --clients 1 --set think=5 --set status=5 --set viewTimeout=60000";
  const ended = await runCommand(["run", ...`${flags} ${load}`.split(" ")], folder, { replies: 20 });
  return { ...ended, ...readResult("out", folder).runs[0] };
};

sampled(test, ["sim", "tcp"])("%s: one traitor of four breaks nothing", async (transport) => {
  const { code, stdout, checks, traitors } = await run(transport, ["lie: 3", "corrupt: 3", "twin: 3"]);
  expect(code).toBe(0);
  expect(checks).toMatchObject({ linearizable: true, ledger: true, converged: true, durable: true });
  expect(traitors).toMatchObject({ replicas: [3], tolerated: 1, tooMany: false, unexplainedDrop: null });
  expect(traitors.droppedMessages).toBeGreaterThan(0);
  expect(stdout).toContain("pbft tolerates 1 Byzantine replica among 4; Byzantine, and so not checked: replica 3;");
});

test("inproc: two liars of four are noticed, although the load only writes", async () => {
  const { code, checks, warnings } = await run("inproc", ["lie: 0", "lie: 1"]);
  expect([code, checks.linearizable]).toEqual([1, false]);
  expect(warnings.map(({ rule }) => rule)).toContain("traitors");
});
