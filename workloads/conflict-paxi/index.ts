/**
 * Generates conflicts as Paxi's benchmark does (Ailijiang, Charapko, Demirbas: "Dissecting the Performance of
 * Strongly-Consistent Replication Protocols", SIGMOD'19; ailidani/paxi, benchmark.go, distribution "conflict"). With
 * probability `conflict`, an operation uses key 0, which all clients share. Otherwise it uses the next of the client's
 * own `keys` keys, round-robin. Each client stands for one benchmark process with its own range of keys.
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
  readonly conflict: number;
  readonly keys: number;
  readonly writes: number;
  readonly valueBytes: number;
}

const create = ({ client, random }: ClientEnv, { conflict, keys, writes, valueBytes }: Settings): OperationSource => {
  let turn = 0;
  return {
    next(sequence) {
      const shared = random.unit() < conflict;
      if (!shared) turn = (turn + 1) % keys;
      const key = [shared ? "0" : `${client}-${turn}`];
      if (random.unit() >= writes) return { operation: readOf(key), shared };
      return { operation: writeOf(key, pooledValue(client, sequence, valueBytes)), shared };
    },
  };
};

export default defineWorkload<Settings>({
  name: "conflict-paxi",
  summary: "reads and writes of one shared key or of the client's own keys, as in Paxi",
  source:
    "Ailijiang, Charapko, Demirbas: Dissecting the Performance of Strongly-Consistent Replication Protocols, SIGMOD 2019; github.com/ailidani/paxi, benchmark.go",
  options: {
    conflict: share(0.02, "probability that an operation uses the shared key"),
    keys: wholeNumber(1000, 1, 1_000_000_000, "number of each client's own keys, which it uses round-robin (Paxi's K)"),
    writes: share(0.5, "fraction of operations that are writes (Paxi's W); the others are reads"),
    valueBytes: byteSize(16, 1, 1_048_576, "size of each written value, in bytes"),
  },
  create,
});
