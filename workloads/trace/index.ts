/**
 * Replays a recorded trace, `--set file=…`: a history or a plain list of operations (events.ts), or a table such as the
 * cache traces of Twitter, Meta and IBM (table.ts). The file is validated and converted before the run (convert.ts), and
 * clients read the converted copy (recording.ts), so memory does not grow with the file. share.ts decides which client
 * gets which operation.
 */
import {
  byteSize,
  defineWorkload,
  inputLimits,
  largeFile,
  pooledValue,
  wholeNumber,
  type ClientEnv,
  type Operation,
  type OperationSource,
} from "paxbench";
import { convert, defaults, type Reading } from "./convert.ts";
import { fieldsOption } from "./fields.ts";
import { Recording, type RecordedOperation } from "./recording.ts";
import { shareOf } from "./share.ts";

interface Settings extends Reading {
  readonly file: Recording;
  readonly valueBytes: number;
}

const create = ({ client, clients }: ClientEnv, { file: recording, valueBytes }: Settings): OperationSource => {
  const own = shareOf(recording, client, clients);
  let current: RecordedOperation;
  let left = 0;
  return {
    next(sequence) {
      if (left === 0) {
        current = recording.at(own.next().value);
        left = current.count;
      }
      left--;
      const { operation, size } = current;
      // Any client may use any key. Results have no conflict rate for a trace, so nothing needs the exact value.
      if (size === "recorded") return { operation, shared: true };
      const value = pooledValue(client, sequence, size === "unknown" ? valueBytes : size);
      return { operation: { ...operation, value } as Operation, shared: true };
    },
  };
};

export default defineWorkload<Settings>({
  name: "trace",
  summary: "replays a history, a list of operations, or a cache trace of Twitter, Meta or IBM",
  source: "docs/inputs.md describes the formats",
  options: {
    file: largeFile("the trace to replay", {
      uses: Object.keys(defaults),
      convert,
      open: (scratch) => new Recording(scratch),
    }),
    valueBytes: byteSize(16, 1, 1_048_576, "size of the value for writes that have none in the trace, in bytes"),
    fields: fieldsOption,
    maxValueBytes: byteSize(
      defaults.maxValueBytes,
      1,
      inputLimits.value,
      "larger sizes in the trace are clamped to this",
    ),
    maxRecords: wholeNumber(defaults.maxRecords, 1, 4e9, "only this many records are read from the start of the trace"),
  },
  create,
});
