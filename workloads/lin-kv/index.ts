/** Reads, writes and compare-and-swaps of a few shared keys. These are all the operations that a node of `exec:` supports. */
import {
  defineWorkload,
  share,
  uniqueValue,
  wholeNumber,
  type ClientEnv,
  type Operation,
  type OperationSource,
} from "paxbench";

interface Settings {
  readonly keys: number;
  readonly reads: number;
  readonly cas: number;
}

const create = ({ random, client }: ClientEnv, { keys, reads, cas }: Settings): OperationSource => {
  // `competes` replaces these expected values, except in the fuzz cases of earlier releases.
  const lastWritten = new Map<string, Uint8Array>();
  const draw = (sequence: number): Operation => {
    const key = `k${random.below(keys)}`;
    if (random.unit() < reads) return { type: "get", key };
    const [value, expected] = [uniqueValue(client, sequence, 1), lastWritten.get(key)];
    lastWritten.set(key, value);
    return expected !== undefined && random.unit() < cas
      ? { type: "cas", key, expected, value }
      : { type: "put", key, value };
  };
  return { next: (sequence) => ({ operation: draw(sequence), shared: true }) };
};

export default defineWorkload<Settings>({
  name: "lin-kv",
  summary: "reads, writes and compare-and-swaps of a few shared keys",
  source: "the operations of Maelstrom's lin-kv workload; designed for finding bugs, not for measuring",
  options: {
    keys: wholeNumber(5, 1, 1_000_000, "number of keys"),
    reads: share(0.5, "fraction of operations that are reads"),
    cas: share(0.4, "fraction of the others that are compare-and-swaps"),
  },
  competes: true,
  stickyClients: true,
  create,
});
