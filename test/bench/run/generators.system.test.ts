/** Runs several load generators on however few cores. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { releaseFolders } from "../../../src/bench/run/claims.ts";
import { SweepFolder } from "../../../src/bench/sweep/folder.ts";
import { planSweep } from "../../../src/bench/sweep/plan.ts";
import { runCommand } from "../../support/terminal.ts";

test("a resumed sweep of 0.5.0 keeps its generators, names them, and checks what all of them wrote", async () => {
  const path = mkdtempSync(join(tmpdir(), "paxbench-generators-"));
  onTestFinished(() => rmSync(path, { recursive: true }));
  const given = { protocol: ["raft"], conflict: "0.3", replicas: "1", duration: "300ms", warmup: "0s" };
  const asked = {
    flags: { ...runDefaults, set: [], ...given },
    typed: new Set(Object.keys(given)),
    vary: ["transport=inproc,tcp"],
  };
  await SweepFolder.create(path, { ...(await planSweep(asked, path)), generators: 2 }, [], path);
  releaseFolders();

  const { code, stdout, stderr } = await runCommand(["sweep", "--resume", path, "--no-report"], path, { replies: 100 });
  expect([code, stderr]).toEqual([0, expect.stringMatching(/^paxbench: .* too few to rank.*\n$/)]);
  expect(stdout).toContain("2 load generators");
  expect(stdout).toContain("its own copy of the workload");
  const expected = {
    checks: { linearizable: true, ledger: true, durable: true },
    work: { loads: [{}, {}] },
    replay: expect.stringContaining("--set run.generators=2"),
  };
  expect(SweepFolder.open(path).results.result.runs).toMatchObject([expected, expected]);
});
