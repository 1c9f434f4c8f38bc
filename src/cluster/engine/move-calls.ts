/**
 * The calls that move a range from one group to another, and their replies. Each travels as a `swap` in a group's log, and
 * may be repeated any number of times by any mover. `epoch` names the tenure that the move creates. Journals contain
 * calls and snapshots contain replies, so these tables may only grow at their ends.
 */
import { bytes, struct, uint, union, type Infer } from "../../sdk/core/codec.ts";

/** All calls are swaps of this key, so that every protocol orders them. */
export const moveKey = "\0move";

const move = { range: uint, epoch: uint };

/** A frozen range, as its source has encoded it. */
const image = { length: uint, checksum: uint };

export const moveCall = union({
  /** Asks the target how many bytes it has. It shows that the target is up before the source stops serving. */
  probe: move,
  /** The source stops serving the range, and encodes its keys and sessions. */
  freeze: move,
  /** The source returns a part of the frozen range. */
  fetch: { ...move, offset: uint, limit: uint },
  /** The target stores a part. With the last one it begins to serve the range. */
  load: { ...move, image: struct(image), offset: uint, part: bytes },
  /** The source deletes the frozen range. */
  drop: move,
});
export type MoveCall = Infer<typeof moveCall>;

export const moveReply = union({
  /** The target needs the bytes from `offset` on. */
  loading: { offset: uint },
  frozen: image,
  part: { part: bytes },
  /** The group is done with this move, or with a later one. */
  done: {},
});
export type MoveReply = Infer<typeof moveReply>;

/** Returns whether the call may change which ranges the group serves. It must then be ordered with all other commands. */
export const isExclusive = (call: MoveCall): boolean =>
  call.type === "freeze" || (call.type === "load" && call.offset + call.part.length === call.image.length);
