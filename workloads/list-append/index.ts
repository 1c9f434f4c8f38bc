/**
 * Transactions that read lists and append unique elements to them (Kingsbury and Alvaro, Elle, VLDB 2020, §4). A read shows the
 * order of all earlier appends to its key, so the checker knows every dependency between transactions.
 */
import {
  defineWorkload,
  drawRanges,
  keyInRange,
  rangeSplits,
  share,
  wholeNumber,
  type ClientEnv,
  type KeyOperation,
  type OperationSource,
  type TxnResult,
} from "paxbench";

interface Settings {
  readonly keys: number;
  readonly operations: number;
  readonly reads: number;
  readonly readOnly: number;
  readonly crossGroup: number;
  readonly span: number;
  readonly listLength: number;
}

const encoder = new TextEncoder();
const space = 32;

const create = ({ client, random, partitions = 1 }: ClientEnv, settings: Settings): OperationSource => {
  const { keys, operations: perTransaction, reads, readOnly, crossGroup, span, listLength } = settings;
  /** A slot is one of a range's `keys`. Its list is replaced by a new one when the client knows that it is long enough. */
  const slots = new Map<string, { generation: number; length: number }>();
  const keyOf = (slot: string): string => `${slot}.${slots.get(slot)?.generation ?? 0}`;

  const learn = (slot: string, { type, key }: KeyOperation, value: Uint8Array | null): void => {
    if (key !== keyOf(slot)) return;
    const { generation, length: before } = slots.get(slot) ?? { generation: 0, length: 0 };
    const length = type === "append" ? before + 1 : (value?.filter((byte) => byte === space).length ?? 0);
    slots.set(slot, length < listLength ? { generation, length } : { generation: generation + 1, length: 0 });
  };

  return {
    next(sequence) {
      const ranges = drawRanges(random, partitions, crossGroup, span);
      const count = Math.max(perTransaction, ranges.length);
      // One operation of a transaction that is not read-only is sure to append.
      const writer = random.unit() < readOnly ? -1 : random.below(count);
      const drawn = Array.from({ length: count }, (_, at) =>
        keyInRange(ranges[at % ranges.length]!, random.below(keys)),
      );
      const operations = drawn.map((slot, at): KeyOperation => {
        const key = keyOf(slot);
        if (writer < 0 || (at !== writer && random.unit() < reads)) return { type: "get", key };
        return { type: "append", key, value: encoder.encode(`${client}.${sequence}.${at} `) };
      });
      return {
        operation: { type: "txn", operations },
        shared: true,
        onResult: (result) =>
          (result as TxnResult).results.forEach(({ value }, at) => learn(drawn[at]!, operations[at]!, value)),
      };
    },
  };
};

export default defineWorkload<Settings>({
  name: "list-append",
  summary: "transactions that read lists and append to them, checked for strict serializability",
  source: "Kingsbury, Alvaro: Elle: Inferring Isolation Anomalies from Experimental Observations, VLDB 2020",
  model: "list-append",
  options: {
    keys: { ...wholeNumber(100, 1, 1_000_000_000, "number of lists in use at a time in each range"), tries: [1, 2, 5] },
    operations: wholeNumber(
      4,
      1,
      1000,
      "number of reads and appends in a transaction; at least one for each of its ranges",
    ),
    readOnly: { ...share(0.2, "fraction of transactions that only read"), tries: [0.2, 0.5] },
    reads: share(
      0.5,
      "the other transactions have one append, and this fraction of their further operations are reads",
    ),
    crossGroup: {
      ...share(0.1, "with --partitions: fraction of transactions that have keys in several ranges"),
      tries: [0.5, 1],
    },
    span: { ...wholeNumber(2, 2, 250, "number of ranges of such a transaction, at most all"), tries: [2, 3] },
    listLength: wholeNumber(
      16,
      1,
      10_000,
      "a client turns to a new list when it knows that one has this many elements",
    ),
  },
  splits: rangeSplits,
  create,
});
