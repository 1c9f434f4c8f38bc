/**
 * The interference workload of EPaxos (Moraru, Andersen, Kaminsky, SOSP'13 §7): with probability `conflict` a command
 * goes to one key that all clients share; otherwise to a key that only this client uses. All commands are writes. A
 * command on several keys takes the others from the client's own. In an open loop a client has keys of its own for each
 * request it has open: else its own commands would interfere, at any rate of conflict.
 *
 * Others mean something else by a rate of conflicts: conflict-fantoch, conflict-paxi, conflict-revisited.
 */
import {
  defineWorkload,
  readOf,
  share,
  uniqueValue,
  wholeNumber,
  writeOf,
  type ClientEnv,
  type Draw,
  type OperationSource,
  type Random,
} from "paxbench";

interface Settings {
  readonly conflict: number;
  readonly keysPerCommand: number;
  readonly reads: number;
  readonly valueBytes: number;
}

class Source implements OperationSource {
  readonly #client: number;
  readonly #random: Random;
  readonly #settings: Settings;
  /** By slot. */
  readonly #ownKeys: string[][] = [];
  /** The first of them, at hand: with many clients each list on the way to it misses the cache. */
  readonly #ownKey: string;
  /** `repeatedWrites` has drawn ahead: before this sequence all go to the client's own key, but for `#sharedAt`. */
  #drawn = 0;
  #sharedAt = -1;
  /** Of the latest draw. */
  #isShared = false;

  constructor({ client, random }: ClientEnv, settings: Settings) {
    this.#client = client;
    this.#random = random;
    this.#settings = settings;
    this.#ownKey = this.#keysOf(0)[0]!;
  }

  next(sequence: number, slot = 0): Draw {
    const { conflict, reads, valueBytes, keysPerCommand } = this.#settings;
    const shared = sequence < this.#drawn ? sequence === this.#sharedAt : this.#random.unit() < conflict;
    this.#isShared = shared;
    const own = slot === 0 && keysPerCommand === 1 ? [this.#ownKey] : (this.#ownKeys[slot] ??= this.#keysOf(slot));
    const keys = shared ? ["hot", ...own.slice(1)] : own;
    if (reads > 0 && this.#random.unit() < reads) return { operation: readOf(keys), shared };
    return { operation: writeOf(keys, uniqueValue(this.#client, sequence, valueBytes)), shared };
  }

  repeatedWrites(sequence: number, most: number): number {
    const { conflict, reads, keysPerCommand } = this.#settings;
    if (reads > 0 || keysPerCommand > 1) return 0;
    if (this.#isShared) return conflict === 1 ? most : 0;
    this.#drawn = Math.max(this.#drawn, sequence + 1);
    for (; this.#sharedAt <= sequence && this.#drawn <= sequence + most; this.#drawn++)
      if (this.#random.unit() < conflict) this.#sharedAt = this.#drawn;
    return Math.min(most, (this.#sharedAt > sequence ? this.#sharedAt : this.#drawn) - sequence - 1);
  }

  #keysOf(slot: number): string[] {
    const name = `client-${this.#client}${slot === 0 ? "" : `/${slot}`}`;
    return Array.from({ length: this.#settings.keysPerCommand }, (_, i) => `${name}${i === 0 ? "" : `.${i}`}`);
  }
}

export default defineWorkload<Settings>({
  name: "conflict",
  summary:
    "writes, or reads as well; a share of them to one key that all clients use, the rest to a key of the client's own",
  source: "Moraru, Andersen, Kaminsky: There Is More Consensus in Egalitarian Parliaments, SOSP 2013, §7",
  options: {
    conflict: share(0.02, "probability that a command goes to the shared key"),
    keysPerCommand: wholeNumber(1, 1, 1000, "keys of a command, all but the first the client's own"),
    reads: share(0, "share of reads; the rest writes"),
    valueBytes: wholeNumber(16, 1, 1_048_576, "length of each written value, bytes"),
  },
  create: (env, settings) => new Source(env, settings),
});
