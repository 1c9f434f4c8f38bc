/**
 * Generates conflicts as the clients of EPaxos Revisited do (Tollman, Park, Ousterhout, NSDI'21; its
 * src/client/client.go, with a percentage of conflicts). With probability `conflict`, an operation uses one key that
 * all clients share. Otherwise it uses a new key. Most of the paper's figures instead draw keys by Zipf's law and
 * measure the conflict rate, as the workload zipf does.
 */
import {
  byteSize,
  defineWorkload,
  readOf,
  share,
  pooledValue,
  writeOf,
  type ClientEnv,
  type OperationSource,
} from "paxbench";

interface Settings {
  readonly conflict: number;
  readonly writes: number;
  readonly valueBytes: number;
}

const create = ({ client, random }: ClientEnv, { conflict, writes, valueBytes }: Settings): OperationSource => ({
  next(sequence) {
    const shared = random.unit() < conflict;
    const key = [shared ? "hot" : `${client}-${sequence}`];
    if (random.unit() >= writes) return { operation: readOf(key), shared };
    return { operation: writeOf(key, pooledValue(client, sequence, valueBytes)), shared };
  },
});

export default defineWorkload<Settings>({
  name: "conflict-revisited",
  summary: "writes to one shared key or to a new key, as in EPaxos Revisited",
  source:
    "Tollman, Park, Ousterhout: EPaxos Revisited, NSDI 2021; github.com/PlatformLab/epaxos-revisited, src/client/client.go",
  options: {
    conflict: share(0.02, "probability that an operation uses the shared key"),
    writes: share(1, "fraction of operations that are writes; the others are reads"),
    valueBytes: byteSize(16, 1, 1_048_576, "size of each written value, in bytes"),
  },
  create,
});
