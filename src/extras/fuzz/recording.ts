/** Records the operations, requests and messages of a traced run, and gives a replay the recorded operations. */
import { isDeepStrictEqual } from "node:util";
import { checksumOf } from "../../sdk/core/checksum.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { isOperation, type Operation } from "../../sdk/core/operation.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import { hashText } from "../../sdk/core/random.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import type { Workload } from "../../sdk/core/workload.ts";
import { Trace, type Lane } from "../../hosts/sim/trace.ts";
import { machineIn } from "../../cluster/machines/user/workload.ts";
import type { Recording, StoredBytes, StoredOperation, TimedCase, WalkCase } from "./schema.ts";

export class RecordingTrace extends Trace {
  readonly recording: Recording = { operations: [], requests: [], messages: { count: 0, checksum: 0 } };
  readonly #played: Recording | undefined;

  /** `played` is the recording of the run that this one replays. */
  constructor(protocol: Protocol, { replicas, partitioning }: TimedCase | WalkCase, played?: Recording) {
    super(protocol, replicas, partitioning);
    this.#played = played;
  }

  override requested(at: Micros, to: Lane, due: Micros, request: Request): void {
    super.requested(at, to, due, request);
    this.recording.requests.push([at, request.client, request.sequence, to]);
  }

  override sent(at: Micros, from: Lane, to: Lane, due: Micros, frame: Slice): void {
    super.sent(at, from, to, due, frame);
    const { messages } = this.recording;
    // A violation ends a walk, so a replay without it goes on after the recording.
    if (messages.count === this.#played?.messages.count) return;
    const content = checksumOf(frame.bytes.subarray(frame.start, frame.end));
    messages.checksum = hashText(`${messages.checksum} ${at} ${from} ${to} ${content}`) >>> 0;
    messages.count++;
  }

  /**
   * Records what a workload draws. In a replay, recorded operations replace those that differ, with two exceptions. A
   * workload with a model builds on its own earlier operations, and a machine's commands name keys that a fix may change.
   */
  readonly intercept = (workload: Workload): Workload => ({
    ...workload,
    create: (env, options) => {
      const source = workload.create(env, options);
      const isPlayed = workload.model === undefined && machineIn(workload) === undefined;
      const played = isPlayed ? this.#played?.operations[env.client] : undefined;
      const taken: StoredOperation[] = (this.recording.operations[env.client] = []);
      return {
        next(sequence, slot) {
          const draw = source.next(sequence, slot);
          // The client reports an invalid draw.
          if (!isOperation(draw?.operation)) return draw;
          const drawn = withValues(draw.operation, storedBytes) as StoredOperation;
          const stored = played?.[taken.length] ?? drawn;
          taken.push(stored);
          if (isDeepStrictEqual(stored, drawn)) return draw;
          return { operation: withValues(stored, bytesOf) as Operation, shared: draw.shared };
        },
      };
    },
  });
}

/** Converts the values of an operation. It leaves out any further fields that a plug-in has put there. */
const withValues = (operation: Operation | StoredOperation, convert: (value: never) => unknown): object => {
  const of = convert as (value: unknown) => unknown;
  const { type } = operation;
  switch (type) {
    case "txn": {
      const operations = operation.operations.map((each) => withValues(each, convert));
      return { type, operations, ...(operation.call !== undefined && { call: of(operation.call) }) };
    }
    case "scan":
      return { type, key: operation.key, limit: operation.limit };
    case "get":
    case "delete":
      return { type, key: operation.key };
    case "cas": {
      const { key, expected, value } = operation;
      return { type, key, expected: expected === null ? null : of(expected), value: of(value) };
    }
    default:
      return { type, key: operation.key, value: of(operation.value) };
  }
};

const shortestPadding = 8;

const storedBytes = (bytes: Uint8Array): StoredBytes => {
  const text = Buffer.from(bytes).toString("latin1");
  const end = bytes.findLastIndex((byte) => byte !== bytes.at(-1)) + 2;
  return text.length - end < shortestPadding ? text : [text.slice(0, end), text.length];
};

const bytesOf = (stored: StoredBytes): Uint8Array => {
  const text = typeof stored === "string" ? stored : stored[0].padEnd(stored[1], stored[0].at(-1));
  return new Uint8Array(Buffer.from(text, "latin1"));
};
