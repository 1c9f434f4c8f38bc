/** A workload for finding bugs: every operation of the store, on a few keys that all clients share. */
import {
  decimal,
  defineWorkload,
  flag,
  share,
  pooledValue,
  wholeNumber,
  type ClientEnv,
  type Draw,
  type KeyOperation,
  type Operation,
  type OperationSource,
  type Random,
} from "paxbench";

interface Settings {
  readonly keys: number;
  readonly reads: number;
  readonly scans: number;
  readonly txns: number;
  readonly registers: boolean;
}

/** The maximum number of operations in a transaction. Each value that it writes ends in a different letter. */
const maxOperations = 3;
const letterA = 97;

/** The first keys are kept, because each new string would be hashed again. */
const firstKeys = Array.from({ length: 1000 }, (_, number) => `k${number}`);
const keyOf = (number: number): string => (number < firstKeys.length ? firstKeys[number]! : `k${decimal(number)}`);

class Source implements OperationSource {
  readonly #client: number;
  readonly #random: Random;
  readonly #settings: Settings;
  /** The value that this client has last written to each key, by its number. */
  readonly #lastWritten: Uint8Array[] = [];

  constructor({ client, random }: ClientEnv, settings: Settings) {
    this.#client = client;
    this.#random = random;
    this.#settings = settings;
  }

  next(sequence: number): Draw {
    return { operation: this.#draw(sequence), shared: true };
  }

  #draw(sequence: number): Operation {
    const { keys, scans, txns, registers } = this.#settings;
    const random = this.#random;
    const kind = registers || scans + txns === 0 ? Infinity : random.unit();
    if (kind < scans) return { type: "scan", key: keyOf(random.below(keys)), limit: 1 + random.below(keys) };
    if (kind >= scans + txns) return this.#onKey(sequence, null);
    const operations: KeyOperation[] = [];
    for (let index = 0, count = 2 + random.below(maxOperations - 1); index < count; index++)
      operations.push(this.#onKey(sequence, letterA + index));
    return { type: "txn", operations };
  }

  /** A value that it writes ends in `letter`, if there is one. */
  #onKey(sequence: number, letter: number | null): KeyOperation {
    const { keys, reads, registers } = this.#settings;
    const number = this.#random.below(keys);
    const key = keyOf(number);
    if (this.#random.unit() < reads) return { type: "get", key };
    const drawn = this.#random.below(8);
    const kind = registers && drawn > 0 ? -1 : drawn;
    if (kind === 0) return { type: "delete", key };
    const value = this.#valueOf(sequence, letter);
    if (kind === 2) return { type: "append", key, value };
    if (kind === 3) return { type: "cas", key, expected: null, value };
    if (kind === 4) return { type: "cas", key, expected: this.#lastWritten[number] ?? null, value };
    this.#lastWritten[number] = value;
    return { type: kind === 1 ? "swap" : "put", key, value };
  }

  #valueOf(sequence: number, letter: number | null): Uint8Array {
    const digits = pooledValue(this.#client, sequence, 1);
    if (letter === null) return digits;
    const value = pooledValue(this.#client, sequence, digits.length + 1);
    value[digits.length] = letter;
    return value;
  }
}

export default defineWorkload<Settings>({
  name: "mixed",
  summary: "every kind of operation, including scans and transactions, on a few shared keys",
  source: "designed for finding bugs, not for measuring",
  options: {
    keys: wholeNumber(3, 1, 1_000_000, "number of keys"),
    reads: share(0.4, "fraction of single-key operations that are reads; the others modify the key"),
    scans: share(0.05, "fraction of operations that are scans"),
    txns: {
      ...share(0.1, "fraction of operations that are transactions of two or three single-key operations"),
      tries: [0.1, 0.4, 0.6],
    },
    registers: flag(false, "use only single-key reads, writes and deletes, as ABD requires"),
  },
  competes: true,
  create: (env, settings) => new Source(env, settings),
});
