/** The check `serializable` of a run. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { runCommand } from "../../support/terminal.ts";
import { sampled } from "../../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-serializable-"));
afterAll(() => rmSync(folder, { recursive: true }));

const base = { transport: "sim", topology: "even-20ms", partitions: 2, clients: 2, duration: "1s" };
let runs = 0;

const runWith = async ({ set = {}, ...flags }) => {
  const out = join(folder, String(runs++));
  const words = "run -p raft --warmup 0s --no-report --json".split(" ");
  for (const [flag, value] of Object.entries({ ...base, ...flags, out }))
    if (value !== undefined) words.push(value === true ? `--${flag}` : `--${flag}=${value}`);
  for (const entry of Object.entries(set)) words.push("--set", entry.join("="));
  const { stdout } = await runCommand(words, folder, { replies: 100 });
  return { ...JSON.parse(stdout).runs[0], keepsHistory: existsSync(join(out, "history.jsonl")) };
};

const jumping = (jump) => {
  const scenario = join(folder, `${jump}.yaml`);
  writeFileSync(scenario, JSON.stringify({ name: "jump", steps: [{ at: "0s", clock: { replica: 1, jump } }] }));
  // A stale read needs a race, which some seeds do not have within a second.
  return { scenario, "read-by": "snapshot", duration: "3s" };
};

const lists = { workload: "list-append", set: { keys: 2, readOnly: 0.5, epsilon: "20ms" } };

test("holds with a clock at epsilon, and fails with a stale read beyond it", async () => {
  const [at, beyond] = [
    await runWith({ ...lists, ...jumping("20ms") }),
    await runWith({ ...lists, ...jumping("300ms") }),
  ];
  expect(at).toMatchObject({ checks: { serializable: true, linearizable: true }, violations: [], keepsHistory: false });
  expect(beyond).toMatchObject({ checks: { serializable: false, ledger: true }, keepsHistory: true });
  expect(beyond.violations.map(({ detail }) => detail).join("\n")).toContain("stale read");
});

test.each([
  [{ workload: "bank", set: { staleness: "200ms", accounts: 8 } }, true, "unknown"],
  [{ workload: "mixed", set: { staleness: "50ms" }, clients: 1, history: true }, true, "unknown"],
  [{ workload: "mixed", set: { staleness: "50ms" } }, "unknown", "unknown"],
  // The sample after the load has no transactions.
  [{ workload: "mixed" }, "unknown", true],
])("with snapshot reads and %j it is %s, and linearizable is %s", async (options, serializable, linearizable) => {
  const { checks, violations } = await runWith({ ...options, "read-by": "snapshot" });
  expect({ ...checks, violations }).toMatchObject({ serializable, linearizable, reads: "unknown", violations: [] });
});

test("an audit of the workload fails it", async () => {
  const workload = join(folder, "wrong.ts");
  writeFileSync(
    workload,
    `export default { name: "wrong", summary: "-", source: "-", options: {}, model: "rw-register",
      create: () => ({ next: () => ({ operation: { type: "get", key: "k" }, shared: true, audit: () => "no total" }) }) };`,
  );
  const { checks, violations } = await runWith({ workload, partitions: 1 });
  expect([checks.serializable, violations[0]]).toEqual([false, { check: "serializable", detail: "no total" }]);
});

test.each(["sim", "inproc"])("stale reads find all loaded records in %s", async (transport) => {
  const workload = join(folder, "loaded.ts");
  writeFileSync(
    workload,
    `const read = { operation: { type: "get", key: "k" }, shared: true, audit: ({ value }) => (value ? null : "not found") };
    export default { name: "loaded", summary: "-", source: "-", options: {}, create: () => ({ next: () => read }),
      prepare: () => ({ count: 1, operation: () => ({ type: "put", key: "k", value: new Uint8Array(1) }) }) };`,
  );
  const set = { staleness: "1500ms", think: "10ms" };
  const { violations, transactions } = await runWith({
    workload,
    transport,
    partitions: 1,
    "read-by": "snapshot",
    set,
  });
  expect(violations).toEqual([]);
  expect(transactions.audits).toBeGreaterThan(0);
});

sampled(test, ["inproc", "tcp"])("holds in a live run with the transport %s", async (transport) => {
  const live = { transport, topology: undefined, "read-by": "snapshot" };
  const { checks, transactions } = await runWith({ ...live, workload: "bank", set: { crossGroup: 0.5, audits: 0.1 } });
  expect(checks).toMatchObject({ serializable: true, ledger: true, converged: true, durable: true });
  expect(transactions.crossGroup).toBeGreaterThan(0);
});
