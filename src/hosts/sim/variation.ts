/**
 * Makes syncs and turns longer or shorter than their mean. With exact times, busy disks and CPUs would keep for ever the
 * rhythm in which they began, and the seed would choose that rhythm.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import { createRandom } from "../../sdk/core/random.ts";
import type { SimulationSettings } from "./world.ts";

/** The largest deviation, as a share of the mean. It is a choice, and was not measured on real machines. */
const spread = 0.2;

type Settings = Pick<SimulationSettings, "seed" | "varies" | "costs">;

export type Variation = (mean: Micros) => Micros;

/** Returns the variation of one actor's times. */
export function variationOf(settings: Settings, actor: string): Variation {
  if (!settings.varies) return (mean) => mean;
  const random = createRandom(settings.seed, `durations ${actor}`);
  // The second draw rounds to whole µs without a bias, so that short times keep their mean too.
  return (mean) => Math.floor(mean * (1 + spread * (2 * random.unit() - 1)) + random.unit());
}

/**
 * Returns how many µs later a client takes a reply: 0, 1 or 2 where work takes time. Otherwise the clients of a
 * batch would always send again in the same µs, and stay one batch. Batches could then merge but never split, so a run
 * would keep the few that chance has left it.
 */
export function lagOf({ seed, varies, costs }: Settings): () => Micros {
  if (!varies || costs === null) return () => 0;
  const random = createRandom(seed, "lags");
  return () => random.below(3);
}
