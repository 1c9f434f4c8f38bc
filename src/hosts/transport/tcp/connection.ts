/**
 * Sends and receives frames over one socket. The frames of a turn leave in one write, and what the socket does not take
 * waits.
 */
import type { KeyObject } from "node:crypto";
import type { Socket } from "node:net";
import { DecodeError, type Writer } from "../../../sdk/core/bytes.ts";
import { FrameQueue, FrameSplitter, type ByteSink, type FrameHandler } from "../frames.ts";
import { helloLimit } from "./hello.ts";
import { PlainSocket } from "./plain-socket.ts";
import { SecretExchange } from "./secret.ts";

/**
 * The longest frame after the handshake, in bytes. A replica that catches up may need hundreds of long commands in one.
 */
export const frameLimit = 2 ** 30;
/** The peer gets this many ms to read the remaining bytes and close its end. */
const closeTimeout = 2000;

export interface ConnectionListener {
  /** If this throws a `DecodeError`, the connection is closed. */
  received: FrameHandler;
  /** If this is true, the bytes of a frame may be overwritten once `received` has returned. */
  readonly copiesFrames?: boolean | undefined;
  /** This is called once. `reason` is null after an orderly close. */
  closed(reason: string | null): void;
}

export class Connection implements ByteSink {
  readonly frames = new FrameQueue();
  readonly #socket: Socket;
  /** This is the same socket, or null with TLS. */
  readonly #plain: PlainSocket | null;
  readonly #splitter = new FrameSplitter(helloLimit);
  #listener: ConnectionListener;
  /** This is set until the other end has proved that it has the secret. The queued frames wait for that. */
  #exchange: SecretExchange | null = null;
  #closed = false;
  #isPaused = false;

  constructor(socket: Socket, listener: ConnectionListener, secret?: KeyObject) {
    this.#socket = socket;
    this.#plain = socket instanceof PlainSocket ? socket : null;
    this.#listener = listener;
    socket.setNoDelay(true);
    socket.setKeepAlive(true, 5000);
    if (this.#plain !== null) this.#plain.onRead = (chunk) => this.#take(chunk);
    // Readers get plain Uint8Arrays. A Buffer's `slice` returns a view, and a second class would slow all of them down.
    socket.on("data", (chunk: Buffer) => this.#take(new Uint8Array(chunk.buffer, chunk.byteOffset, chunk.length)));
    socket.on("drain", () => this.flush());
    socket.on("error", (error: NodeJS.ErrnoException) => this.close(error.code ?? error.message));
    socket.on("end", () =>
      this.close(this.#splitter.incomplete ? "cut off within a frame" : (this.#exchange?.reasonOfEnd ?? null)),
    );
    socket.on("close", () => this.close(null));
    if (secret !== undefined) this.#exchange = new SecretExchange(secret, socket, (write) => this.#sendAhead(write));
  }

  /** Ends the handshake. From here on frames may be long, and go to `listener`. */
  welcome(listener: ConnectionListener, isOfOneClient = false): void {
    if (this.#plain !== null) this.#plain.hasOwnBuffers = !isOfOneClient;
    this.#splitter.limit = frameLimit;
    this.#listener = listener;
  }

  /** Sends one frame at once. */
  send(write: (writer: Writer) => void): void {
    write(this.frames.begin());
    this.frames.end();
    this.flush();
  }

  flush(): void {
    if (this.#closed) return this.frames.clear();
    if (this.#exchange !== null) return;
    if (this.#plain?.isDirect !== true && this.#socket.writableNeedDrain) return;
    if (!this.frames.empty) this.frames.drain(this);
    if (!this.#isPaused) return;
    this.#isPaused = false;
    this.#socket.resume();
  }

  /** Stops reading until the queued frames have left, which puts back pressure on the peer. */
  pauseReading(): void {
    this.#isPaused = true;
    this.#socket.pause();
  }

  /** Bytes that the socket has taken are still sent, and queued frames are dropped. */
  close(reason: string | null): void {
    if (this.#closed) return;
    this.#closed = true;
    this.frames.clear();
    if (reason === null) this.#socket.end();
    else this.#socket.destroySoon();
    // A peer that is stopped or gone neither reads the rest nor closes its end.
    setTimeout(() => this.#socket.destroy(), closeTimeout).unref();
    this.#listener.closed(reason);
  }

  /** Closes without sending anything more, because the peer is gone. */
  abort(reason: string): void {
    this.close(reason);
    this.#socket.destroy();
  }

  /** Bytes that cannot be written at once are copied, because the queue reuses its buffer. */
  write(source: Uint8Array, from: number, to: number): number {
    const rest = this.#plain?.writeNow(source, from, to) ?? from;
    if (rest === to) return to;
    // `allocUnsafe` pools short buffers and clears nothing. A separate buffer would cost more than the copy.
    const copy = Buffer.allocUnsafe(to - rest);
    copy.set(source.subarray(rest, to));
    this.#socket.write(copy);
    return to;
  }

  /** The listener may change with any frame. */
  readonly #handle: FrameHandler = (bytes, start, end) => {
    if (this.#closed) return;
    if (this.#exchange === null) return this.#listener.received(bytes, start, end);
    if (!this.#exchange.take(bytes.subarray(start, end))) return;
    this.#exchange = null;
    this.flush();
  };

  #sendAhead(write: (writer: Writer) => void): void {
    const frames = new FrameQueue();
    write(frames.begin());
    frames.end();
    frames.drain(this);
  }

  #take(chunk: Uint8Array): void {
    try {
      this.#splitter.push(chunk, this.#handle);
      if (this.#listener.copiesFrames === true && !this.#splitter.incomplete) this.#plain?.rewind();
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.close(error.message);
    }
  }
}
