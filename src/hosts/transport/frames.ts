/** Frames over a stream of bytes. Each begins with its length in four bytes, and may have any size. */
import { uncleared } from "../../sdk/core/byte-pool.ts";
import { DecodeError, Reader, Writer } from "../../sdk/core/bytes.ts";

/** Bytes of a frame before its content. */
export const headerBytes = 4;

/** A joined frame is closed at this size, because a receiver handles a frame only when all of it has arrived. */
const maxJoined = 2 ** 15;

/** `write` takes as many bytes of `source` from `from` to `to` as it can now, and returns where it stopped. */
export interface ByteSink {
  write(source: Uint8Array, from: number, to: number): number;
}

/**
 * A queue of outgoing frames. What the sink does not take stays in order for the next time, so the queue is as long as
 * the receiver lags. If requests wait for that receiver, closed-loop clients bound it (clients × message size ×
 * messages per request). A replica that no quorum needs may fall further behind, and its queue then grows by all that
 * is sent to it.
 */
export class FrameQueue {
  readonly #writer = new Writer();
  #frame = 0;
  /** This is true while the last frame is open for `join`. Its header is not written yet. */
  #isJoined = false;
  #taken = 0;

  get empty(): boolean {
    return this.#taken === this.#writer.length;
  }

  /** The number of queued bytes. */
  get length(): number {
    return this.#writer.length - this.#taken;
  }

  /** Drops all queued frames. */
  clear(): void {
    this.#isJoined = false;
    this.#taken = 0;
    this.#writer.reset();
  }

  /** Queues `length` bytes from `start` on as one frame. */
  push(bytes: Uint8Array, length: number, start = 0): void {
    this.#seal();
    this.#writer.uint32(length);
    this.#writer.raw(bytes, length, start);
  }

  /** Opens a frame. Its content is what the caller writes until `end`. */
  begin(): Writer {
    this.#seal();
    this.#frame = this.#writer.length;
    this.#writer.uint32(0);
    return this.#writer;
  }

  /** Opens a frame that needs no `end`, or continues it. Consecutive calls share one frame. */
  join(): Writer {
    if (this.#isJoined && this.#writer.length - this.#frame < maxJoined) return this.#writer;
    const writer = this.begin();
    this.#isJoined = true;
    return writer;
  }

  /** Like `join`, for frames that begin with this byte. An open frame with another first byte is closed. */
  joinPrefixed(prefix: number): Writer {
    if (this.#writer.bytes[this.#frame + headerBytes] !== prefix) this.#seal();
    const writer = this.join();
    if (writer.length === this.#frame + headerBytes) writer.byte(prefix);
    return writer;
  }

  end(): void {
    const writer = this.#writer;
    const { length } = writer;
    writer.length = this.#frame;
    writer.uint32(length - this.#frame - headerBytes);
    writer.length = length;
  }

  /** Queues complete frames, including their headers. */
  append(frames: Uint8Array): void {
    this.#seal();
    this.#writer.raw(frames);
  }

  /** Returns a copy of the queued bytes, and empties the queue. */
  takeAll(): Uint8Array {
    this.#seal();
    const frames = this.#writer.bytes.slice(this.#taken, this.#writer.length);
    this.clear();
    return frames;
  }

  /** Offers the queued bytes to the sink, and returns whether it took any. */
  drain(sink: ByteSink): boolean {
    this.#seal();
    const writer = this.#writer;
    const before = this.#taken;
    this.#taken = sink.write(writer.bytes, before, writer.length);
    const took = this.#taken > before;
    if (this.empty) {
      this.#taken = 0;
      writer.reset();
    } else if (this.#taken > writer.length / 2) {
      // Waiting for half the buffer means that no more bytes are moved than were sent.
      writer.bytes.copyWithin(0, this.#taken, writer.length);
      writer.length -= this.#taken;
      this.#taken = 0;
    }
    return took;
  }

  #seal(): void {
    if (!this.#isJoined) return;
    this.#isJoined = false;
    this.end();
  }
}

/** Takes a frame's content, which is `bytes` from `start` to `end`. They are never overwritten, so it may keep them. */
export type FrameHandler = (bytes: Uint8Array, start: number, end: number) => void;

/** Cuts a stream that arrives in chunks into frames. */
export class FrameSplitter {
  /** The most bytes that a frame's content may have. */
  limit: number;
  /** The chunks of an incomplete frame. They are joined once, when its end has arrived. */
  #parts: Uint8Array[] = [];
  #held = 0;
  /** The number of bytes that must be held before parsing can continue. */
  #needed = 0;

  constructor(limit = 2 ** 32) {
    this.limit = limit;
  }

  /** This is true in the middle of a frame, where the stream must not end. */
  get incomplete(): boolean {
    return this.#held > 0;
  }

  /** Takes ownership of the chunk. Throws a `DecodeError` for a frame over the limit. */
  push(chunk: Uint8Array, handle: FrameHandler): void {
    let rest = chunk;
    // Only the incomplete frame is copied. Its header may be incomplete too, so this takes up to two steps.
    while (this.#held > 0 && rest.length > 0) {
      const part = rest.subarray(0, this.#needed - this.#held);
      rest = rest.subarray(part.length);
      this.#keep(part);
      if (this.#held === this.#needed) this.#split(this.#joined(), handle);
    }
    if (rest.length > 0) this.#split(rest, handle);
  }

  #split(bytes: Uint8Array, handle: FrameHandler): void {
    const reader = new Reader(bytes);
    let at = 0;
    this.#needed = headerBytes;
    while (bytes.length - at >= headerBytes) {
      reader.position = at;
      const length = reader.uint32();
      if (length > this.limit) throw new DecodeError(`a frame of ${length} bytes, at most ${this.limit} are allowed`);
      const start = at + headerBytes;
      const end = start + length;
      if (end > bytes.length) {
        this.#needed = headerBytes + length;
        break;
      }
      handle(bytes, start, end);
      at = end;
    }
    if (at < bytes.length) this.#keep(bytes.subarray(at));
  }

  #joined(): Uint8Array {
    const bytes = uncleared(this.#held);
    let at = 0;
    for (const part of this.#parts) {
      bytes.set(part, at);
      at += part.length;
    }
    this.#parts = [];
    this.#held = 0;
    return bytes;
  }

  #keep(part: Uint8Array): void {
    this.#parts.push(part);
    this.#held += part.length;
  }
}
