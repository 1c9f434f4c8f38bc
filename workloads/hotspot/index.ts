/**
 * A moving hot spot: most operations use a few neighbouring keys, which shift during the run. With locality, every site
 * has its own hot spot in its own part of the keys, and sometimes uses another site's. This approximates the loads that
 * Paxi (Ailijiang, Charapko, Demirbas: "Dissecting the Performance of Strongly-Consistent Replication Protocols",
 * SIGMOD'19 §4) draws from normal distributions with a moving mean.
 */
import {
  byteSize,
  defineWorkload,
  readOf,
  share,
  pooledValue,
  wholeNumber,
  writeOf,
  type ClientEnv,
  type OperationSource,
} from "paxbench";

interface Settings {
  readonly keys: number;
  readonly hot: number;
  readonly hotShare: number;
  readonly every: number;
  readonly locality: number;
  readonly writes: number;
  readonly valueBytes: number;
}

const create = (env: ClientEnv, settings: Settings): OperationSource => {
  const { client, site, sites, random } = env;
  const { keys, hot, hotShare, every, locality, writes, valueBytes } = settings;
  const part = Math.max(1, Math.floor(keys / sites));
  return {
    next(sequence) {
      const region = random.unit() < locality ? site : random.below(sites);
      // All clients are about equally far in their sequences, so they share one moving spot without needing a clock.
      const centre = Math.floor(sequence / every) * hot;
      const within = random.unit() < hotShare ? (centre + random.below(hot)) % part : random.below(part);
      const key = [`h${region * part + within}`];
      if (random.unit() >= writes) return { operation: readOf(key), shared: true };
      return { operation: writeOf(key, pooledValue(client, sequence, valueBytes)), shared: true };
    },
  };
};

export default defineWorkload<Settings>({
  name: "hotspot",
  summary: "reads and writes of a small, moving range of keys at each site",
  source:
    "based on Ailijiang, Charapko, Demirbas: Dissecting the Performance of Strongly-Consistent Replication Protocols, SIGMOD 2019, §4",
  options: {
    keys: wholeNumber(1000, 1, 1_000_000_000, "number of keys, divided equally among the sites"),
    hot: wholeNumber(10, 1, 1_000_000, "number of keys in a hot spot"),
    hotShare: share(0.9, "fraction of operations on the hot spot; the others use any key of that site"),
    every: wholeNumber(100, 1, 1_000_000_000, "number of operations per client before the hot spot moves"),
    locality: share(1, "probability that a client uses its own site's keys; otherwise it picks a random site"),
    writes: share(0.5, "fraction of operations that are writes; the others are reads"),
    valueBytes: byteSize(16, 1, 1_048_576, "size of each written value, in bytes"),
  },
  create,
});
