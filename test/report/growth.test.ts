/** The work of a report grows linearly with its runs. It is counted as reads of their fields, which no machine changes. */
import { expect, it } from "vitest";
import { markdownFindings } from "../../src/report/page/findings-markdown.ts";
import { overallTables } from "../../src/report/page/page.ts";
import { decidedBy, run, sectionsOf, sourceOf } from "./fixture.ts";
import { simulation } from "../support/kinds.ts";

const warnings = [{ rule: "dispersion", detail: "throughput varied" }];

it.each([
  ["repeats", (step) => ({ varied: { conflict: step % 2 }, seed: step >> 1, repeat: step >> 1, warnings })],
  ["values", (step) => ({ varied: { conflict: step / 100 } })],
  ["panels", (step) => ({ varied: { conflict: step % 2, clients: 1 + (step >> 1) } })],
])("more %s cost the same for each run", simulation, (_, changesAt) => {
  const readsOf = (steps) => {
    let reads = 0;
    const counted = { get: (target, key) => (reads++, target[key]) };
    const runs = Array.from({ length: 2 * steps }, (__, index) => run(index % 2, changesAt(index >> 1)));
    const source = sourceOf(
      decidedBy(
        undefined,
        runs.map((one) => new Proxy(one, counted)),
      ),
    );
    markdownFindings(sectionsOf(source), [source]);
    overallTables([source]);
    return reads;
  };
  // A second difference is zero for a straight line, whatever the fixed cost is.
  const [small, medium, large] = [12, 24, 36].map(readsOf);
  expect((large - medium) / (medium - small)).toBeLessThan(1.02);
});
