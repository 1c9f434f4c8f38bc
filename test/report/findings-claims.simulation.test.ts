// @module-tag simulation
import { expect, test } from "vitest";
import type { ResultFile, RunResult } from "../../src/bench/result/result.ts";
import { answersOf } from "../../src/report/terminal/answer.ts";
import { seeds } from "../support/seeds.ts";
import { checkClaims, measureNames } from "./claims.ts";
import { baseline, resultOf, run } from "./fixture.ts";

const titles = ["Alpha (f=2)", 'Béta, "fast" and 50 %', "Gamma 7", "Delta; or not"];
const faults = { injected: {}, excluded: {}, events: [], recoveredAfterMs: null };

/** Returns a run or a sweep whose curves tie, cross and overlap, and whose sites disagree with each other. */
function randomResult(seed: number): ResultFile {
  let state = seed * 7919;
  const random = (): number => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647;
  const pick = <T>(values: readonly T[]): T => values[Math.floor(random() * values.length)]!;
  const [key, values] = pick<[string, (string | number)[]]>([
    ["conflict", [0, 0.02, 0.1, 0.3, 0.5, 1]],
    ["clients", [1, 2, 4, 1024]],
    ["conflict", [0, 0.07, 0.14, 0.57]],
    ["kind", ["x", "y", "z"]],
    ["nothing", [0]],
  ]);
  const measure = pick(measureNames);
  const panels = ["kind", "nothing"].includes(key) ? [1] : pick([[1], [1], [1, 2], [1, 2, 3, 4, 5]]);
  const [protocols, repeats, simulated, hasTopology] = [
    pick([1, 2, 3, 3, 4, 4]),
    pick([1, 1, 3]),
    random() < 0.7,
    random() < 0.8,
  ];
  const [hasControl, hasFaults, isLimited] = [random() < 0.3, random() < 0.2, random() < 0.2];
  const runs = Array.from({ length: protocols + Number(hasControl) }, (_, protocol) => {
    const base =
      protocol < protocols
        ? run(protocol, { siteCount: 3, title: titles[protocol] })
        : baseline(protocol, { siteCount: 3, title: "The baseline" });
    const offsets = base.sites.map(() => pick([1, 1, 0.4, 1.8]));
    const [level, slope, noise] = [pick([100, 100, 103, 107, 150, 900]), pick([1, 1, 0.8, 1.3]), pick([0, 0.02, 0.3])];
    return panels.flatMap((batch) =>
      values.flatMap((x, step) =>
        Array.from({ length: values.length > 1 && random() < 0.02 ? 0 : repeats }, (_none, repeat): RunResult => {
          const sites = base.sites.map((site, i) => {
            const drawn = level * slope ** step * offsets[i]! * (1 + noise * random());
            const p50 = seed % 10 === 0 ? 100 * (1 + step) : drawn;
            const p99 = p50 * (1 + protocol * random());
            const response = { ...site.latencyMs.response, p50, p99, mean: 0.8 * p50 + 0.2 * p99 };
            const floorMs = hasTopology ? site.floorMs : null;
            return { ...site, floorMs, throughputOpsPerSec: 30_000 / p50, latencyMs: { ...site.latencyMs, response } };
          });
          // The fastest site sends the most requests, so it decides the pooled percentiles.
          const [{ latencyMs }] = sites.toSorted((a, b) => b.throughputOpsPerSec - a.throughputOpsPerSec);
          return {
            ...base,
            simulated,
            sites,
            latencyMs,
            throughputOpsPerSec: sites.reduce((sum, site) => sum + site.throughputOpsPerSec, 0),
            longestStallMs: level * (1 + random()),
            faults: hasFaults || measure === "longestStall" ? faults : null,
            limit: isLimited && step === values.length - 1 && protocol === 0 ? { by: "generator", detail: "" } : null,
            seed: repeat + 1,
            varied: { [key]: x, batch },
          };
        }),
      ),
    );
  }).flat();
  const vary = [
    { key, values },
    { key: "batch", values: panels },
  ];
  return { ...resultOf(...runs), sweep: { vary, measure, ...(seed % 2 && { versus: ["protocol-1", "protocol-0"] }) } };
}

test("every sentence and every cell of the answers to random results agrees with the runs", () => {
  const kinds = new Set<string>();
  for (const seed of seeds(100, [102])) {
    const result = randomResult(seed);
    const { checked, wrong } = checkClaims(answersOf(result)[0]!, result);
    expect.soft(wrong, `replay: randomResult(${seed})`).toEqual([]);
    for (const kind of checked) kinds.add(kind);
  }
  // Otherwise a part of the checker would never run.
  expect(kinds.size).toBe(12);
});
