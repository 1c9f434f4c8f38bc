import { expect, test } from "vitest";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { runsOf } from "../../../src/bench/plan/planned.ts";
import { RunFailure } from "../../../src/bench/run/job.ts";
import { flagsOf } from "../../support/flags.ts";

test("a run whose thread has filled its heap gets a remedy, and no stack", async () => {
  const plan = await planOf(flagsOf(), process.cwd());
  const full = Object.assign(new RangeError("JS heap"), { code: "ERR_WORKER_OUT_OF_MEMORY" });
  for (const error of [full, new Error("replica 0", { cause: full })])
    expect(new RunFailure(plan, runsOf(plan)[0], error).report).toMatch(/: out of memory; .*space-size.*\nreplay: /);
});
