import { describe, expect, test } from "vitest";
import type { RunResult } from "../../../src/bench/result/result.ts";
import { kneeAnswer } from "../../../src/report/tables/knees.ts";
import { expectTexts } from "../../support/texts.ts";
import { baseline, resultOf, run, sourceOf } from "../fixture.ts";

const live = (runs: readonly RunResult[]) => runs.map((one) => ({ ...one, simulated: false }));

describe("knees", () => {
  const knee = { answeredOpsPerSec: 1000, responseP99Ms: 12, broke: "2 % dropped", rule: "", steps: [] };
  const ended = (runs: readonly RunResult[], ...rates: (readonly [number | null, number | null])[]) => {
    const knees = rates.map(([rateOpsPerSec, brokeAtOpsPerSec], i) => ({
      ...knee,
      protocol: `protocol-${i}`,
      rateOpsPerSec,
      brokeAtOpsPerSec,
    }));
    const { cells, notes } = kneeAnswer([sourceOf({ ...resultOf(...runs), knees })])!;
    return { rows: cells.slice(1).map((row) => row.join(" | ")), notes };
  };

  test("knees are listed from the highest, and a baseline last", () =>
    expectTexts(
      ended([run(0), run(1), baseline(2)], [1000, 1100], [4000, 4400], [9000, 9900]).rows,
      /^Protocol B \| 4,000 ops.s \| 12 ms \| .*4,400 ops.s.*2 % dropped/,
      /^Protocol A \| 1,000 ops.s \| 12 ms \| .*1,100 ops.s.*2 % dropped/,
      /^Protocol C .*baseline.* \| 9,000 ops.s \| 12 ms \| .*9,900 ops.s.*2 % dropped/,
    ));

  test("live ramps come with a note about noise", () => {
    const runs = [run(0), run(1)];
    const [notes, simulated] = [live(runs), runs].map((own) => ended(own, [1000, 1050], [1150, 1200]).notes);
    expect(notes).not.toEqual(simulated);
    expect(notes).toMatchSnapshot();
  });

  test("a ramp that did not reach the protocol's limit gives no maximum", () => {
    const runs = live([
      run(0, {
        openLoop: { rateOpsPerSec: 3300 },
        limit: { by: "generator", detail: "the load generator used 98 % of a core" },
      }),
      run(1),
      run(2),
    ]);
    expectTexts(
      ended(runs, [3000, 3300], [1000, null], [null, 100]).rows,
      /^Protocol A \| \D+3,000 ops.s \| 12 ms \| .*3,300 ops.s.*2 % dropped.*generator/,
      /^Protocol B \| \D+1,000 ops.s \| 12 ms \| \D+$/,
      /^Protocol C \| [^\d|]+ \|/,
    );
  });
});
