/**
 * A workload for finding bugs: every operation of the store, on a few keys that all clients share. A compare-and-swap
 * expects what its client last wrote there, so that some of them succeed.
 */
import {
  defineWorkload,
  flag,
  share,
  uniqueValue,
  wholeNumber,
  type ClientEnv,
  type KeyOperation,
  type Operation,
  type OperationSource,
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

const create = (env: ClientEnv, { keys, reads, scans, txns, registers }: Settings): OperationSource => {
  const { random, client } = env;
  const lastWritten = new Map<string, Uint8Array>();

  const drawKey = (): string => `k${random.below(keys)}`;

  const write = (key: string, value: Uint8Array): KeyOperation => {
    const kind = random.below(8);
    switch (registers && kind > 0 ? -1 : kind) {
      case 0:
        return { type: "delete", key };
      case 1:
        return { type: "swap", key, value };
      case 2:
        return { type: "append", key, value };
      case 3:
        return { type: "cas", key, expected: null, value };
      case 4:
        return { type: "cas", key, expected: lastWritten.get(key) ?? null, value };
      default:
        return { type: "put", key, value };
    }
  };

  const onKey = (value: Uint8Array): KeyOperation => {
    const key = drawKey();
    if (random.unit() < reads) return { type: "get", key };
    const operation = write(key, value);
    if (operation.type === "put" || operation.type === "swap") lastWritten.set(key, operation.value);
    return operation;
  };

  const draw = (sequence: number): Operation => {
    const kind = registers || scans + txns === 0 ? Infinity : random.unit();
    const value = uniqueValue(client, sequence, 1);
    if (kind < scans) return { type: "scan", key: drawKey(), limit: 1 + random.below(keys) };
    if (kind >= scans + txns) return onKey(value);
    const count = 2 + random.below(maxOperations - 1);
    return {
      type: "txn",
      operations: Array.from({ length: count }, (_, index) => onKey(Uint8Array.of(...value, letterA + index))),
    };
  };

  return { next: (sequence) => ({ operation: draw(sequence), shared: true }) };
};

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
  create,
});
