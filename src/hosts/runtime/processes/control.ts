/**
 * Encodes what the coordinator and the processes of a run send each other: control messages as JSON, reports with V8's
 * serializer.
 */
import { deserialize, serialize } from "node:v8";
import { DecodeError } from "../../../sdk/core/bytes.ts";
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
  /** The node is about to exit, because it cannot write its journal. */
  | { readonly type: "stopped"; readonly reason: string }
  /** The node cannot take part in the run. */
  | { readonly type: "declined"; readonly reason: string };

/** The words of executions travel as bytes, for which Node allocates no aligned copy. */
export const encodeReport = (report: NodeReport): Uint8Array =>
  serialize(
    report.type === "executed" ? { ...report, chunk: { ...report.chunk, words: bytesOf(report.chunk.words) } } : report,
  );

const bytesOf = (view: ArrayBufferView): Uint8Array => new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

let aligned = new Uint8Array(0);

/** The report refers to none of the bytes, but the next call overwrites the words of executions. Throws a `DecodeError`. */
export const decodeReport = (bytes: Uint8Array): NodeReport => {
  try {
    const report = deserialize(bytes) as NodeReport;
    if (report.type !== "executed") return deserialize(new Uint8Array(bytes)) as NodeReport;
    const { words, newNumbers, newKeys } = report.chunk;
    if (words.byteLength > aligned.length) aligned = new Uint8Array(words.byteLength);
    aligned.set(bytesOf(words));
    const chunk = {
      words: new Uint32Array(aligned.buffer, 0, words.byteLength / 4),
      newNumbers: newNumbers.slice(),
      newKeys: newKeys.slice(),
    };
    return { ...report, chunk };
  } catch {
    throw new DecodeError("a report that cannot be read");
  }
};
