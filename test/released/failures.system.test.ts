/** Replays failing cases through the command line. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { failures } from "../support/cases.ts";
import { runCommand } from "../support/terminal.ts";
import { folderWith, saved } from "../support/saved.ts";
import { sampled } from "../support/wide.ts";

const fuzz = (...words: string[]) => runCommand(["fuzz", "--out", folderWith(), ...words], failures);

describe("fuzz --case", () => {
  const file = "0.3.0/hasty-time-23.json";

  it("exits with 1, and counts the faults", async () => {
    const { code, stdout } = await fuzz("--case", file, "--json");
    expect(code).toBe(1);
    expect(JSON.parse(stdout)).toMatchObject({ faults: { crash: 1 }, replayed: { followed: "unknown" } });
  });

  it("exits with 0 after the fix, and gives another run no ✓", async () => {
    const { code, stdout } = await fuzz("--case", file, "-p", "./sequencer.mjs");
    expect(code).toBe(0);
    expect(stdout).toContain("! the replay differs from the saved run");
    expect(stdout).not.toContain("✓");
  });

  it("finds the bug in a similar run if the saved steps have become impossible", async () => {
    const stored = JSON.parse(readFileSync(join(failures, "0.3.0/hasty-steps-1.json"), "utf8"));
    stored.walk.steps = [{ type: "message", from: 1, to: 2, place: 0 }];
    const { code, stdout } = await fuzz("--case", saved(JSON.stringify(stored), "case.json"), "--json");
    expect(code).toBe(1);
    expect(JSON.parse(stdout).replayed).toMatchObject({ followed: false, similarRunFails: true });
  });

  sampled(
    it,
    [
      "--read-by snapshot --set staleness=5ms --mode time --commands 20 --seeds 16",
      "--machine ../../cluster/machines/user/bank.ts --mode steps --seeds 4",
    ],
    (flags) => flags.startsWith("--machine"),
  )("needs none of the flags %s again", async (typed) => {
    const flags = `-p ./hasty.mjs ${typed} --json`;
    const [first] = JSON.parse((await fuzz(...flags.split(" "))).stdout).violations;
    expect(JSON.parse((await fuzz("--case", first.case, "--json")).stdout)).toMatchObject({
      violations: [{ detail: first.detail }],
      replayed: { followed: true, version: expect.stringMatching(/^\d+\.\d+/) },
    });
  });
});
