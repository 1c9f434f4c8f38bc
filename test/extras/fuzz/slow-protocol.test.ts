/** A cluster that misses the time limit gets other advice if it was still deciding commands. */
import { expect, test } from "vitest";
import { runSeed } from "../../../src/extras/fuzz/run-seed.ts";
import { findingHelp } from "../../../src/report/spacetime/finding.ts";
import { loadSubject } from "../../mutants/hunter.ts";
import { simulation } from "../../support/kinds.ts";

const sequencer = await loadSubject({ protocol: "./test/released/failures/sequencer.mjs" });

/** From the third position on, replicas decide or execute nothing, as `omitted` says. With `from` 0 they never do. */
const omitting = (omitted: string[], from = 2) => ({
  ...sequencer,
  protocol: {
    ...sequencer.protocol,
    create(env, effects) {
      let position = 0;
      const methods = ["send", "broadcast", "setTimer", "forward", "persist", "commit", "execute"].map((name) => [
        name,
        (...given) => {
          if (name === "commit") position = given[0];
          if (position < from || !omitted.includes(name)) effects[name](...given);
        },
      ]);
      return sequencer.protocol.create(env, Object.fromEntries(methods));
    },
  },
});

test.each([
  ["time", ["execute"], 2, true],
  ["steps", ["execute"], 2, true],
  ["time", ["execute", "commit"], 2, false],
  ["steps", ["execute", "commit"], 2, false],
  // The finding itself says that nothing was executed.
  ["time", ["execute"], 0, false],
  ["steps", ["execute"], 0, false],
])(
  "in the mode %s, without %j from position %i on, it is %s that the protocol may be slow",
  simulation,
  async (mode, omitted, from, isSlow) => {
    const { findings } = await runSeed(omitting(omitted, from), 1, { mode, replicas: 3, faults: [], service: false });
    const finding = findings.find(({ kind }) => kind === "liveness")!;
    expect(finding.wasDeciding === true).toBe(isSlow);
    expect(findingHelp(finding)).toContain(isSlow ? "too slow" : "lost messages");
  },
);
