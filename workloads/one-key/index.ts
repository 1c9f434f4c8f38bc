/**
 * Reads of one key, with writes evenly spaced among them. With `--rate` and `arrivals=fixed` a client is a steady writer
 * and a steady reader at once.
 */
import { byteSize, defineWorkload, readOf, share, pooledValue, writeOf } from "paxbench";

interface Settings {
  readonly writes: number;
  readonly valueBytes: number;
}

const keys = ["object"];

export default defineWorkload<Settings>({
  name: "one-key",
  summary: "reads of one shared key, with evenly spaced writes",
  source: "Terrace, Freedman: Object Storage on CRAQ, USENIX ATC 2009, §6",
  options: {
    writes: share(0.1, "fraction of operations that are writes; the others are reads"),
    valueBytes: byteSize(16, 1, 1_048_576, "size of each written value, in bytes"),
  },
  create: ({ client }, { writes, valueBytes }) => {
    let drawn = 0;
    return {
      next: (sequence) => {
        const isWrite = Math.floor(drawn * writes) < Math.floor(++drawn * writes);
        return {
          operation: isWrite ? writeOf(keys, pooledValue(client, sequence, valueBytes)) : readOf(keys),
          shared: true,
        };
      },
    };
  },
});
