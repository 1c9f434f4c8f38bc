/**
 * A socket without TLS whose bytes bypass Node's streams. Streams allocate two buffers for each read, and a request and
 * a tick for each write, which is about a fifth of a run's CPU time when turns are short.
 */
import { writeSync } from "node:fs";
import { Socket, type OnReadOpts, type SocketConstructorOpts } from "node:net";
import { uncleared } from "../../../sdk/core/byte-pool.ts";

/** This property is undocumented, but Node's own modules pass sockets on through it. `fd` is -1 on Windows. */
const handleName = "_handle";
type Handle = { readonly fd?: number } | null;
interface WithHandle {
  [handleName]?: Handle;
}

/** Reads fill buffers of this size, until less than `minRead` is left. */
const [bufferBytes, minRead] = [2 ** 18, 2 ** 14];

export class PlainSocket extends Socket {
  /** Lets later reads overwrite all that was read so far. */
  readonly rewind: () => void;
  /** Takes the bytes of each read, in place of the event `data`. */
  onRead: (chunk: Uint8Array) => void = () => {};

  /**
   * The system reads into memory that only `rewind` reuses, so nothing has to be copied. A buffer lives as long as the node keeps
   * any command or message from it. Each socket has its own, or the commands that a replica keeps would pin the clients' bytes
   * between them.
   */
  constructor(handle?: Handle) {
    // Creating a view from these is cheaper than `subarray`.
    let [buffer, used] = [new ArrayBuffer(0), 0];
    const onread: OnReadOpts = {
      buffer: () => {
        if (buffer.byteLength - used < minRead) [buffer, used] = [uncleared(bufferBytes).buffer, 0];
        return new Uint8Array(buffer, used);
      },
      callback: (length) => {
        used += length;
        this.onRead(new Uint8Array(buffer, used - length, length));
        return true;
      },
    };
    super({ handle, onread } as SocketConstructorOpts);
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
}
