/** Replays the failing fuzz cases of each release; see failures/README.md. */
import { globSync } from "node:fs";
import { join } from "node:path";
import { assert, describe, expect, it } from "vitest";
import { readCase } from "../../src/extras/fuzz/case-file.ts";
import { divergenceOf } from "../../src/extras/fuzz/divergence.ts";
import { trace } from "../../src/extras/fuzz/task.ts";
import { failures, specOf } from "../support/cases.ts";
import { simulation } from "../support/kinds.ts";

describe.each(globSync("*/*.json", { cwd: failures }).sort())("%s", (file) => {
  const { protocol, workload, finding, kept } = readCase(join(failures, file));
  const replay = async (name: string) => trace({ subject: await specOf(name, workload), seed: 0, limits: {}, kept });

  it("follows its recording to the same failure", simulation, async () => {
    const replayed = await replay(protocol);
    expect(divergenceOf(kept, replayed.kept)).toBeNull();
    // The test runner may change the line number of an error.
    expect(replayed.findings[0]?.detail).toContain(finding!.detail.replace(/ \(\S+\)$/, ""));
  });

  it("passes without the bug", async () => {
    expect(await replay("./sequencer.mjs")).toMatchObject({ findings: [], undecided: 0 });
  });
});

// Revision 6 changes only how long a call waits for a lock, so no other case can tell it from revision 5.
it("the case with transactions would leave its recording under revision 6", simulation, async () => {
  const { protocol, workload, kept } = readCase(join(failures, "1.1.0/sluggish-time-2.json"));
  assert("run" in kept);
  expect(kept.run.revision).toBe(5);
  const revised = { ...kept, run: { ...kept.run, revision: 6 } };
  const replayed = await trace({ subject: await specOf(protocol, workload), seed: 0, limits: {}, kept: revised });
  expect(divergenceOf(kept, replayed.kept)).toMatch(/^the requests differ/);
});

// Revision 3 gives the clients' traffic the conditions of links, and revision 7 changes how the time in a card is rounded.
it.each([
  ["revision-2/fragile-time-4.json", 3],
  ["revision-3/fragile-time-4.json", 2],
  ["1.4.0/fragile-narrow-48.json", 7],
  ["revision-7/fragile-narrow-48.json", 6],
])("%s would fail at another time under revision %i", simulation, async (file, revision) => {
  const { protocol, workload, kept, finding } = readCase(join(failures, file));
  assert("run" in kept);
  const revised = { ...kept, run: { ...kept.run, revision } };
  const { findings } = await trace({ subject: await specOf(protocol, workload), seed: 0, limits: {}, kept: revised });
  expect(findings[0]?.detail.split(":")[0]).not.toBe(finding!.detail.split(":")[0]);
});

// Revision 8 changes only when clients repeat their requests, and where they send the next ones.
it("a case with timeouts would leave its recording under revision 8", simulation, async () => {
  const { protocol, workload, kept } = readCase(join(failures, "revision-7/fragile-narrow-48.json"));
  assert("run" in kept);
  const revised = { ...kept, run: { ...kept.run, revision: 8 } };
  const replayed = await trace({ subject: await specOf(protocol, workload), seed: 0, limits: {}, kept: revised });
  expect(divergenceOf(kept, replayed.kept)).toMatch(/^the requests differ/);
});
