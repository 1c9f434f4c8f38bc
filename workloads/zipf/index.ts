/**
 * Draws keys by Zipf's law from a large key space that all clients share. This is the load of EPaxos Revisited
 * (Tollman, Park, Ousterhout, NSDI'21 §6: a million keys, with exponent and share of writes (0.7, 0.3), (0.8, 0.5),
 * (0.9, 0.5) and (0.99, 1)). A command on several keys draws them one by one, and replaces a duplicate with the next in
 * rank.
 */
import {
  byteSize,
  decimal,
  defineWorkload,
  number,
  oncePerRun,
  readOf,
  share,
  pooledValue,
  wholeNumber,
  writeOf,
  zipf,
  type ClientEnv,
  type Draw,
  type OperationSource,
  type Random,
  type Ranks,
} from "paxbench";

interface Settings {
  readonly keys: number;
  readonly exponent: number;
  readonly keysPerCommand: number;
  readonly writes: number;
  readonly valueBytes: number;
}

/** Draws the ranks of all clients with these settings, so that each finds it in the CPU's cache. */
const ranksOf = oncePerRun(({ keys, exponent }: Settings) => zipf(keys, exponent));

const keyOf = (rank: number): string => `z${decimal(rank)}`;

class Source implements OperationSource {
  readonly #client: number;
  readonly #random: Random;
  readonly #settings: Settings;
  readonly #drawRank: Ranks;

  constructor({ client, random }: ClientEnv, settings: Settings) {
    this.#client = client;
    this.#random = random;
    this.#settings = settings;
    this.#drawRank = ranksOf(settings);
  }

  next(sequence: number): Draw {
    const { writes, valueBytes, keysPerCommand } = this.#settings;
    const keys = keysPerCommand === 1 ? [keyOf(this.#drawRank(this.#random))] : this.#drawKeys();
    if (this.#random.unit() >= writes) return { operation: readOf(keys), shared: true };
    return { operation: writeOf(keys, pooledValue(this.#client, sequence, valueBytes)), shared: true };
  }

  #drawKeys(): string[] {
    const { keys, keysPerCommand } = this.#settings;
    const ranks = new Set<number>();
    while (ranks.size < Math.min(keysPerCommand, keys)) {
      let rank = this.#drawRank(this.#random);
      while (ranks.has(rank)) rank = (rank + 1) % keys;
      ranks.add(rank);
    }
    return [...ranks].map(keyOf);
  }
}

export default defineWorkload<Settings>({
  name: "zipf",
  summary: "reads and writes of shared keys with a Zipf distribution",
  source: "Tollman, Park, Ousterhout: EPaxos Revisited, NSDI 2021, §6",
  options: {
    keys: wholeNumber(1_000_000, 1, 1_000_000_000_000_000, "number of keys"),
    exponent: number(0.99, 0, 100, "Zipf exponent; 0 is uniform, and higher values favour a few keys more"),
    keysPerCommand: wholeNumber(1, 1, 1000, "number of distinct keys per operation"),
    writes: share(0.5, "fraction of operations that are writes; the others are reads"),
    valueBytes: byteSize(16, 1, 1_048_576, "size of each written value, in bytes"),
  },
  create: (env, settings) => new Source(env, settings),
});
