/**
 * Encodes what the coordinator and the processes of a run send each other: control messages as JSON, most reports with V8's
 * serializer.
 */
import { deserialize, serialize } from "node:v8";
import { DecodeError, Reader, Writer } from "../../../sdk/core/bytes.ts";
import { bytes as byteString, text } from "../../../sdk/core/codec.ts";
import type { ControlMessage, SliceMessage } from "../node/control.ts";
import type { Phase } from "../node/phase.ts";
import type { Report } from "../node/reports.ts";
import type { RunSettings } from "../node/settings.ts";
import type { Speed } from "../node/slow-core.ts";

export type ProcessControl =
  | ControlMessage
  | SliceMessage
  /** Begins a run. A node takes part in one run at a time. */
  | { readonly type: "attach"; readonly settings: RunSettings }
  | { readonly type: "enter"; readonly phase: Phase }
  /** Asks the node for its round trips to these nodes, whose numbers are lower. */
  | { readonly type: "probe"; readonly peers: readonly number[] }
  | ({ readonly type: "speed" } & Speed)
  /** This is a keep-alive, which the node answers. */
  | { readonly type: "alive" };

export const encodeControl = (message: ProcessControl): Uint8Array => Buffer.from(JSON.stringify(message));

/** Throws a `DecodeError`. */
export const decodeControl = (bytes: Uint8Array): ProcessControl => {
  try {
    return JSON.parse(Buffer.from(bytes).toString()) as ProcessControl;
  } catch {
    throw new DecodeError("an order that is not JSON");
  }
};

export type NodeReport =
  | Report
  | { readonly type: "progressed"; readonly completed: number }
  | { readonly type: "alive" }
  /** The round trip in ms to each node that has answered. */
  | { readonly type: "probed"; readonly trips: ReadonlyMap<number, number> }
  /** The node is about to exit, because it cannot write its journal. */
  | { readonly type: "stopped"; readonly reason: string }
  /** The node cannot take part in the run. If it lacks only the node `unreachable`, it can still serve a run without that. */
  | { readonly type: "declined"; readonly reason: string; readonly unreachable?: number };

/** Executions are too frequent for V8's serializer. They begin with this byte, whereas its output begins with 0xff. */
const executedTag = 0;
const writer = new Writer();

/** The next call may overwrite the result. */
export const encodeReport = (report: NodeReport): Uint8Array => {
  if (report.type !== "executed") return serialize(report);
  const { chunk, ...rest } = report;
  writer.reset().byte(executedTag);
  text.write(writer, JSON.stringify(rest));
  for (const part of [chunk.words, chunk.newNumbers, chunk.newKeys]) byteString.write(writer, bytesOf(part));
  return writer.bytes.subarray(0, writer.length);
};

const bytesOf = (view: ArrayBufferView): Uint8Array => new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

let aligned = new Uint8Array(0);

/** The report refers to none of the bytes, but the next call overwrites the words of executions. Throws a `DecodeError`. */
export const decodeReport = (bytes: Uint8Array): NodeReport => {
  try {
    if (bytes[0] !== executedTag) return deserialize(new Uint8Array(bytes)) as NodeReport;
    const reader = new Reader(bytes, 1);
    const rest = JSON.parse(text.read(reader)) as Omit<Extract<Report, { type: "executed" }>, "chunk">;
    const words = byteString.read(reader);
    if (words.length > aligned.length) aligned = new Uint8Array(words.length);
    aligned.set(words);
    const chunk = {
      words: new Uint32Array(aligned.buffer, 0, words.length / 4),
      newNumbers: new Uint32Array(new Uint8Array(byteString.read(reader)).buffer),
      newKeys: new Uint8Array(byteString.read(reader)),
    };
    return { ...rest, chunk };
  } catch {
    throw new DecodeError("a report that cannot be read");
  }
};
