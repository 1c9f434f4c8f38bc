/**
 * Decodes the frames between replicas. A frame is either a message of the protocol, which begins with its tag, or a
 * proposal that the engine forwards or rejects.
 */
import type { Reader, Writer } from "../../sdk/core/bytes.ts";
import { command as commandCodec } from "../../sdk/core/codec.ts";
import type { Command } from "../../sdk/core/command.ts";
import type { Protocol, Tagged } from "../../sdk/core/protocol.ts";

/** The union codec does not use these three tags. The last is for the notes of a live node about its starts. */
export const forwardTag = 255;
export const rejectTag = 254;
export const startTag = 253;

/**
 * `forward` asks the receiver to propose the command. `reject` returns it to its origin, and it will never be proposed.
 */
export interface ForwardedProposal {
  readonly type: "forward" | "reject";
  readonly command: Command;
}

export const writeForwarded = (writer: Writer, type: ForwardedProposal["type"], command: Command): Writer => {
  writer.byte(type === "forward" ? forwardTag : rejectTag);
  commandCodec.write(writer, command);
  return writer;
};

/** Throws a `DecodeError`. */
export const readForwarded = (reader: Reader): ForwardedProposal => {
  const type = reader.byte() === forwardTag ? "forward" : "reject";
  const command = commandCodec.read(reader);
  reader.expectDone();
  return { type, command };
};

export const isForwarding = (tag: number | undefined): boolean => tag === forwardTag || tag === rejectTag;

/** This precedes a frame from one traitor's twin to another's. It would be the rejection of a no-op, which no engine sends. */
export const twinPrefix = Uint8Array.of(rejectTag, 0);

export const isBetweenTwins = (bytes: Uint8Array, start: number, end: number): boolean =>
  bytes[start] === rejectTag && end - start > twinPrefix.length && bytes[start + 1] === 0;

/** Decodes a frame of any kind, for traces and diagrams. */
export const readFrame = (protocol: Protocol, reader: Reader): Tagged | ForwardedProposal => {
  if (isBetweenTwins(reader.bytes, reader.position, reader.end)) reader.skip(twinPrefix.length);
  if (isForwarding(reader.bytes[reader.position])) return readForwarded(reader);
  const message = protocol.messages.read(reader);
  reader.expectDone();
  return message;
};
