// @module-tag simulation
// @module-tag wide
import { expect, test } from "vitest";
import { meanRatio, pooledRatio } from "../../../src/bench/result/interval.ts";
import { createRandom } from "../../../src/sdk/core/random.ts";

const tries = 4000;

/** Draws equal protocols with this noise on a machine that drifts. The first two are compared. */
function drawn(starts: number, noises: number[]) {
  const random = createRandom(1, `blocks ${starts} ${noises.join()}`);
  const normal = () => Math.sqrt(-2 * Math.log(1 - random.unit())) * Math.cos(2 * Math.PI * random.unit());
  let [covered, pooled, unpooled] = [0, 0, 0];
  for (let count = 0; count < tries; count++) {
    const blocks = Array.from({ length: starts }, () => {
      const drift = 0.2 * normal();
      const [ours, theirs, ...others] = noises.map((noise) => Math.exp(drift + 0.03 * noise * normal()));
      return { ours, theirs, others: Object.fromEntries(others.entries()) };
    });
    const [{ low, high }, own] = [pooledRatio(blocks), meanRatio(blocks.map(({ ours, theirs }) => ours / theirs))];
    covered += Number(low <= 1 && high >= 1);
    pooled += Math.log(high / low);
    unpooled += Math.log(own.high / own.low);
  }
  return { coverage: covered / tries, width: pooled / unpooled };
}

const designs = [2, 3, 5].flatMap((starts) => [3, 4, 8].map((protocols) => [starts, protocols]));

test.each(designs)(
  "intervals of %i starts of %i protocols keep their coverage, whichever is noisier",
  (starts, length) => {
    for (const [noisy, noise] of [
      [0, 1],
      [0, 2],
      [0, 3],
      [1, 5],
      [0, 20],
      [2, 5],
    ]) {
      const noises = Array.from({ length }, (_, protocol) => (protocol === noisy ? noise : 1));
      const { coverage } = drawn(starts, noises);
      expect(coverage, `noise ${noises.join()}`).toBeGreaterThan(0.93);
    }
  },
);

test("equal noise narrows an interval, and a noisy third protocol hardly widens it", () => {
  expect(drawn(3, [1, 1, 1, 1]).width).toBeLessThan(0.95);
  expect(drawn(3, [1, 1, 20, 1]).width).toBeLessThan(1.05);
});
