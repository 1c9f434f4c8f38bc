/**
 * A socket without TLS whose bytes bypass Node's streams. Streams allocate two buffers for each read, and a request and
 * a tick for each write, which is about a fifth of a run's CPU time when turns are short.
 */
import { writeSync } from "node:fs";
import { Socket, type OnReadOpts, type SocketConstructorOpts } from "node:net";
import { BytePool, uncleared } from "../../../sdk/core/byte-pool.ts";
import { copyBytes } from "../../../sdk/core/bytes.ts";

/** This property is undocumented, but Node's own modules pass sockets on through it. `fd` is -1 on Windows. */
const handleName = "_handle";
type Handle = { readonly fd?: number } | null;
interface WithHandle {
  [handleName]?: Handle;
}

/** Reads fill buffers of this size, until less than `minRead` is left. */
const [bufferBytes, minRead] = [2 ** 18, 2 ** 14];

/** Sockets without buffers of their own all read into this one. Each read is copied out before the next can begin. */
const commonBuffer = uncleared(2 ** 16);
const copies = new BytePool();
const noBuffer = new ArrayBuffer(0);

const copyOfRead = (length: number): Uint8Array => {
  const start = copies.allocate(length);
  copyBytes(copies.bytes, start, commonBuffer, 0, length);
  return copies.part(start, length);
};

export class PlainSocket extends Socket {
  /** This suits the few connections that carry many bytes. Without it, an idle socket has no buffer at all. */
  hasOwnBuffers = false;
  /** Lets later reads overwrite all that was read so far. */
  readonly rewind: () => void;
  /** Takes the bytes of each read, in place of the event `data`. */
  onRead: (chunk: Uint8Array) => void = () => {};
  /** This is -1 unless writes may bypass the stream. With thousands of sockets, asking the stream each time costs cache misses. */
  #fd = -1;

  /**
   * With `hasOwnBuffers`, the system reads into memory that only `rewind` reuses, so nothing has to be copied. A buffer lives as
   * long as the node keeps any command or message from it. Each socket has its own, or the commands that a replica keeps would pin
   * the clients' bytes between them.
   */
  constructor(handle?: Handle) {
    // Creating a view from these is cheaper than `subarray`.
    let [buffer, used] = [noBuffer, 0];
    // Node asks for the first buffer before `this` exists.
    let socket: PlainSocket | null = null;
    const onread: OnReadOpts = {
      buffer: () => {
        if (socket?.hasOwnBuffers !== true) return commonBuffer;
        if (buffer.byteLength - used < minRead) [buffer, used] = [uncleared(bufferBytes).buffer, 0];
        return new Uint8Array(buffer, used);
      },
      callback: (length, filled) => {
        if (filled === commonBuffer) this.onRead(copyOfRead(length));
        else this.onRead(new Uint8Array(buffer, (used += length) - length, length));
        return true;
      },
    };
    super({ handle, onread } as SocketConstructorOpts);
    // oxlint-disable-next-line typescript/no-this-alias
    socket = this;
    this.rewind = () => void (used = 0);
  }

  /**
   * Replaces a socket that a server has accepted with `pauseOnConnect`, because a server has no `onread` option. If
   * this version of Node has no such handle, the ordinary socket is used.
   */
  static replacing(accepted: Socket): Socket {
    const handle = (accepted as WithHandle)[handleName];
    if (handle === undefined || handle === null) return accepted.resume();
    (accepted as WithHandle)[handleName] = null;
    accepted.destroy();
    return new PlainSocket(handle);
  }

  /** Writes as much as the system takes at once, unless earlier bytes are waiting. Returns where it stopped. */
  writeNow(source: Uint8Array, from: number, to: number): number {
    if (this.#fd < 0 && !this.connecting && this.writableLength === 0)
      this.#fd = (this as WithHandle)[handleName]?.fd ?? -1;
    if (this.#fd < 0) return from;
    try {
      return from + writeSync(this.#fd, source, from, to - from);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return from;
      this.destroy(error as Error);
      return to;
    }
  }

  /** This is true if the stream is known to hold no bytes. */
  get isDirect(): boolean {
    return this.#fd >= 0;
  }

  /** Bytes that go through the stream may have to wait, and later ones must not overtake them. */
  override _write(...given: Parameters<Socket["_write"]>): void {
    this.#fd = -1;
    super["_write"](...given);
  }

  /** The system may give the descriptor to another socket. */
  override _destroy(...given: Parameters<Socket["_destroy"]>): void {
    this.#fd = -1;
    super["_destroy"](...given);
  }
}
