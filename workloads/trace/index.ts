/**
 * Replays a recorded trace, `--set file=…`: a history of paxbench or Jepsen, or a plain list of operations (see
 * recording.ts). It keeps the order but not the times: a client sends its operations one after another, and starts over
 * at the end. Processes are assigned to clients round-robin. If the trace has fewer processes than there are clients,
 * single operations are assigned instead.
 */
import {
  defineWorkload,
  file,
  uniqueValue,
  wholeNumber,
  type ClientEnv,
  type Operation,
  type OperationSource,
} from "paxbench";
import { readRecording, type RecordedOperation, type Recording } from "./recording.ts";

interface Settings {
  readonly file: Recording;
  readonly valueBytes: number;
}

/** The first client to be created divides the trace for all clients in one pass. */
const dealt = new WeakMap<Recording, readonly (readonly RecordedOperation[])[]>();

const create = ({ client, clients }: ClientEnv, { file: recording, valueBytes }: Settings): OperationSource => {
  if (dealt.get(recording)?.length !== clients) dealt.set(recording, sharesOf(recording, clients));
  const own = dealt.get(recording)![client]!;
  let turn = -1;
  return {
    next(sequence) {
      turn = (turn + 1) % own.length;
      const { operation, lacksValue, shared } = own[turn]!;
      return {
        operation: lacksValue
          ? ({ ...operation, value: uniqueValue(client, sequence, valueBytes) } as Operation)
          : operation,
        shared,
      };
    },
  };
};

const sharesOf = ({ operations, processes }: Recording, clients: number): RecordedOperation[][] => {
  const owners = new Map<string | null, number>(
    processes.length < clients ? [] : processes.map((name, index) => [name, index]),
  );
  const shares = Array.from({ length: clients }, (): RecordedOperation[] => []);
  for (const [index, each] of operations.entries()) shares[(owners.get(each.process) ?? index) % clients]!.push(each);
  // There may be fewer operations than clients.
  return shares.map((own, client) => (own.length > 0 ? own : [operations[client % operations.length]!]));
};

export default defineWorkload<Settings>({
  name: "trace",
  summary: "replays a recorded history or a plain list of operations",
  source: "docs/workloads.md describes the format, which is based on Jepsen's operation maps",
  options: {
    file: file("the trace to replay", readRecording),
    valueBytes: wholeNumber(16, 1, 1_048_576, "size of the value for writes that have none in the trace, in bytes"),
  },
  create,
});
