import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, test } from "vitest";
import type { ResultFile } from "../../src/bench/result/result.ts";
import { runCommand } from "../support/terminal.ts";
import { sampled } from "../support/wide.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-liveness-"));
afterAll(() => rmSync(folder, { recursive: true }));

const protocol = fileURLToPath(new URL("../cluster/faults/delaying-changes.ts", import.meta.url));
writeFileSync(join(folder, "add.yaml"), "name: add\nsteps:\n  - { at: 200ms, add: 3 }\n");

// A live run waits for the limit of 30 s. hosts/runtime/coordinator/coordinate.test.ts tests that with a fake clock.
sampled(test, ["sim", "inproc", "tcp"])(
  "%s: a change of members that never completes fails the run",
  async (transport) => {
    const flags = `--transport ${transport} --spares 1 --rate 20 --warmup 0s --duration 1s --scenario add.yaml --no-report`;
    const { code, stdout } = await runCommand(["run", "-p", protocol, ...flags.split(" "), "--out", transport], folder);
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /liveness failed: the change of members 0 1 2 → 0 1 2 3, requested at [\d.]+ s, did not complete/,
    );
    const { runs } = JSON.parse(readFileSync(join(folder, transport, "result.json"), "utf8")) as ResultFile;
    expect(runs).toMatchObject([{ checks: { liveness: false, converged: true }, unknown: 0 }]);
  },
);
