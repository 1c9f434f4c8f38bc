/**
 * In a cluster with several groups, each frame to or from a replica begins with one byte that names its group. With one
 * group there is no prefix. All nodes know the number of groups, so a frame need not say whether it has one.
 */
import { DecodeError, type Writer } from "../../sdk/core/bytes.ts";
import type { FrameQueue } from "./frames.ts";

/** This takes the place of a group in the frames of agents. */
export const agentPrefix = 255;

/** This is a group's number, or null in a cluster with one group. */
export type GroupPrefix = number | null;

export const prefixOf = (group: number, groups: number): GroupPrefix => (groups === 1 ? null : group);

/** Like `FrameQueue.begin`. */
export const beginFrame = (frames: FrameQueue, prefix: GroupPrefix): Writer => {
  const writer = frames.begin();
  if (prefix !== null) writer.byte(prefix);
  return writer;
};

/** Like `FrameQueue.join`. */
export const joinFrame = (frames: FrameQueue, prefix: GroupPrefix): Writer =>
  prefix === null ? frames.join() : frames.joinPrefixed(prefix);

/** Returns the group of a frame with a prefix. Throws a `DecodeError`. */
export const groupOfFrame = (bytes: Uint8Array, start: number, end: number, groups: number): number => {
  if (start === end || bytes[start]! >= groups)
    throw new DecodeError(`a frame that names none of the ${groups} groups`);
  return bytes[start]!;
};
