import { writeSync } from "node:fs";
import { Socket, type OnReadOpts, type SocketConstructorOpts } from "node:net";

/** Not documented, but Node's own modules hand sockets on by it. `fd` is -1 on Windows. */
const handleName = "_handle";
type Handle = { readonly fd?: number } | null;
interface WithHandle {
  [handleName]?: Handle;
}

/** Bytes of one read at most, and of a buffer that many reads share. */
const [mostRead, sharedBytes] = [2 ** 18, 2 ** 18];

/** The system reads into this for all sockets. */
const arrived = new Uint8Array(mostRead);
let shared = new Uint8Array(0);
let used = 0;

const uncleared = (length: number): Uint8Array<ArrayBuffer> => new Uint8Array(Buffer.allocUnsafeSlow(length).buffer);

/** Room that nobody writes over. A buffer lives as long as anybody refers to one of its parts. */
const roomFor = (length: number): Uint8Array => {
  if (length > sharedBytes / 4) return uncleared(length);
  if (used + length > shared.length) [shared, used] = [uncleared(sharedBytes), 0];
  return shared.subarray(used, (used += length));
};

const onread: OnReadOpts = {
  buffer: arrived,
  callback(this: Socket, length: number): boolean {
    const chunk = roomFor(length);
    chunk.set(arrived.subarray(0, length));
    this.emit("data", chunk);
    return true;
  },
};

/**
 * A socket without TLS whose bytes bypass Node's streams. Those make two buffers for each read, and a request and a tick
 * for each write: a quarter of a node's time when its turns are short.
 */
export class PlainSocket extends Socket {
  constructor(handle?: Handle) {
    super({ handle, onread } as SocketConstructorOpts);
  }

  /** Takes the place of one that a server has accepted with `pauseOnConnect`, because a server has no option `onread`. */
  static replacing(accepted: Socket): PlainSocket {
    const handle = (accepted as WithHandle)[handleName];
    (accepted as WithHandle)[handleName] = null;
    accepted.destroy();
    return new PlainSocket(handle);
  }

  /** Writes what the system takes at once, unless something waits. Answers where it stopped. */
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
