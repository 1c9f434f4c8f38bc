/**
 * A socket without TLS whose bytes bypass Node's streams. Streams allocate two buffers for each read, and a request and
 * a tick for each write, which is about a fifth of a run's CPU time when turns are short.
 */
import { writeSync } from "node:fs";
import { Socket, type OnReadOpts, type SocketConstructorOpts } from "node:net";

/** This property is undocumented, but Node's own modules pass sockets on through it. `fd` is -1 on Windows. */
const handleName = "_handle";
type Handle = { readonly fd?: number } | null;
interface WithHandle {
  [handleName]?: Handle;
}

/**
 * The most bytes of one read, and the size of a buffer that many reads share. Such a buffer stays in memory for as long
 * as the node keeps any command or message from it.
 */
const [maxRead, sharedBytes] = [2 ** 18, 2 ** 18];

/** All sockets read into this buffer. */
const arrived = new Uint8Array(maxRead);

const uncleared = (length: number): Uint8Array<ArrayBuffer> => new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);

export class PlainSocket extends Socket {
  /**
   * Each socket has its own buffer. Otherwise commands that a replica keeps would pin the clients' bytes between them.
   */
  #shared = new Uint8Array(0);
  #used = 0;

  constructor(handle?: Handle) {
    const onread: OnReadOpts = { buffer: arrived, callback: (length) => this.#take(length) };
    super({ handle, onread } as SocketConstructorOpts);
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
    const fd = (this as WithHandle)[handleName]?.fd ?? -1;
    if (fd < 0 || this.connecting || this.writableLength > 0) return from;
    try {
      return from + writeSync(fd, source, from, to - from);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return from;
      this.destroy(error as Error);
      return to;
    }
  }

  #take(length: number): true {
    const chunk = this.#roomFor(length);
    chunk.set(arrived.subarray(0, length));
    this.emit("data", chunk);
    return true;
  }

  /** Returns memory that is never reused. A shared buffer lives as long as any part of it is referenced. */
  #roomFor(length: number): Uint8Array {
    if (length > sharedBytes / 4) return uncleared(length);
    if (this.#used + length > this.#shared.length) [this.#shared, this.#used] = [uncleared(sharedBytes), 0];
    return this.#shared.subarray(this.#used, (this.#used += length));
  }
}
