/**
 * Makes syncs and turns longer or shorter than their mean. With exact times, busy disks and CPUs would keep for ever the
 * rhythm in which they began, and the seed would choose that rhythm.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import { createRandom } from "../../sdk/core/random.ts";

/** The largest deviation, as a share of the mean. It is a choice, and was not measured on real machines. */
const spread = 0.2;

export type Variation = (mean: Micros) => Micros;

/** Returns the variation of one actor's times. */
export function variationOf(settings: { readonly seed: number; readonly varies?: true }, actor: string): Variation {
  if (!settings.varies) return (mean) => mean;
  const random = createRandom(settings.seed, `durations ${actor}`);
  // The second draw rounds to whole µs without a bias, so that short times keep their mean too.
  return (mean) => Math.floor(mean * (1 + spread * (2 * random.unit() - 1)) + random.unit());
}
