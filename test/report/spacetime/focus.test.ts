import { second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test } from "vitest";
import { Trace } from "../../../src/hosts/sim/trace.ts";
import { focusOf } from "../../../src/report/spacetime/focus.ts";
import { spacetimePage } from "../../../src/report/spacetime/page.ts";
import { createSequencer, type Flaw } from "../../hosts/sim/sequencer.ts";

const traced = (flaw: Flaw) => {
  const protocol = createSequencer(flaw);
  const trace = new Trace(protocol, 3);
  simulateProtocol(protocol, { clientsPerSite: 3, commands: 3, conflict: 1, warmup: 0, duration: second }, { trace });
  return trace.runOf(9);
};

test.each([
  ["decides otherwise", ["number=0"]],
  ["swaps pairs", ["number=0", "number=1"]],
] as const)("if a replica %s, the page opens with only the messages about %j", (flaw, names) => {
  const run = traced(flaw);
  const focus = focusOf(run)!;
  expect([...focus.names.values()]).toEqual(names);
  const sent = run.events.flatMap((event, index) => (event.type === "sent" && focus.events.has(index) ? event : []));
  expect(new Set(sent.map(({ content }) => content.split(" ")[0]))).toEqual(new Set(names));
  const [opening, whole] = spacetimePage(run, { title: "", seed: 1, conditions: "", finding: null, replay: "" }).split(
    "<details>",
  );
  expect(opening).not.toContain("number=2");
  expect(whole).toContain("number=2");
});

test("a run without a violation is shown whole", () => {
  expect(focusOf(traced("none"))).toBeNull();
});
