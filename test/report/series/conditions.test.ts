import { expect, test } from "vitest";
import { runDefaults } from "../../../src/bench/plan/state/flags.ts";
import { planOf } from "../../../src/bench/plan/plan.ts";
import { throughputMeasure } from "../../../src/report/series/measures.ts";
import { header } from "../../../src/report/terminal/header.ts";
import { relativeSpeeds } from "../../../src/report/terminal/medians.ts";
import { simulatedResult } from "../../support/simulated-result.ts";
import { figuresOf, resultOf, run, sourceOf, standingOf } from "../fixture.ts";
import { simulation } from "../../support/kinds.ts";

const flags = {
  ...runDefaults,
  transport: "sim",
  topology: "even-20ms",
  clients: "1",
  duration: "300ms",
  warmup: "0s",
};

test.each([
  [["epaxos"], [], false],
  [["epaxos"], ["ask=leader"], true],
  [["epaxos", "raft"], [], true],
])(
  "figures and the terminal agree on whether %j with %j has a leader: %s",
  simulation,
  async (protocols, set, isNamed) => {
    const runs = await Promise.all(
      protocols.map(async (name) => simulatedResult(await planOf({ ...flags, protocol: [name], set }, "."))),
    );
    for (const text of [header(runs), JSON.stringify(figuresOf(sourceOf(resultOf(...runs))))]) {
      expect(text).toContain("5 replicas");
      expect(text.includes("leader at A")).toBe(isNamed);
    }
  },
);

test.each([
  [[969, 970, 971], "*0.97"],
  [[939, 940, 941], "0.94"],
  [[700, 800, 1000], "~0.80"],
])("the terminal and the findings agree on whether %j ties with 1,000 ops/s", (rates, cell) => {
  const rows = [[999, 1000, 1001], rates].map((own, protocol) =>
    own.map((throughputOpsPerSec, repeat) => run(protocol, { throughputOpsPerSec, repeat })),
  );
  expect(relativeSpeeds(rows)!.cells).toEqual(["*1.00", cell]);
  const { best } = standingOf(
    throughputMeasure,
    rows.map((runs) => ({ name: runs[0]!.protocol, runs })),
  );
  expect(best).toHaveLength(/^[*~]/.test(cell) ? 2 : 1);
});
