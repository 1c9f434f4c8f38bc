/** A busy machine only lowers the number of replies, so these upper bounds hold on any machine. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runCommand } from "../../support/terminal.ts";
import { knownMicros } from "../../support/known-cost.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-slow-core-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the least time per request of all runs, in ms. */
const msPerRequest = async (flags) => {
  const words = `run ${flags} --replicas 1 --clients 4 --warmup 300ms --duration 1s --json --no-report`;
  const { code, stdout, stderr } = await runCommand(words.split(" "), folder, { replies: 20 });
  expect({ code, stderr }).toMatchObject({ code: 0 });
  const { runs } = JSON.parse(stdout);
  // The work for the first replies may precede the window.
  return Math.min(...runs.map(({ completed, measuredMs }) => measuredMs / Math.max(1, completed - 12)));
};

it("a replica gets no more than its share, although its turns span the slices of a paired run", async () => {
  const plugin = join(import.meta.dirname, "../../support/known-cost.ts");
  const flags = `-p a=${plugin},b=${plugin} --set batch=1 --replica-cpu 0.05 --paired --repeat 2`;
  expect(await msPerRequest(flags)).toBeGreaterThanOrEqual(knownMicros / 1000 / 0.05);
});

it("the step slow adds its time to each request over TCP", async () => {
  writeFileSync(
    join(folder, "slow.yaml"),
    "name: slow\nsteps:\n  - { at: warmup, slow: { replica: 0, each: 10ms } }\n",
  );
  expect(await msPerRequest("-p raft --transport tcp --scenario slow.yaml")).toBeGreaterThanOrEqual(10);
});
