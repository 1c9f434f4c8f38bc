import { Reader, Writer } from "../core/bytes.ts";
import type { Micros } from "../core/ids.ts";
import type { Engine } from "../engine/engine.ts";
import { writeRequest, type Request } from "../engine/requests.ts";

/** Collects requests into one encoded frame and hands it to an engine, as the clients' connection does in a live run. */
export class RequestFrames {
  readonly #writer = new Writer();

  get isEmpty(): boolean {
    return this.#writer.length === 0;
  }

  add(request: Request): void {
    writeRequest(this.#writer, request);
  }

  /** The next frame overwrites this one, as it would in a socket's buffer. */
  deliver(engine: Engine, now: Micros): void {
    const reader = new Reader(this.#writer.bytes, 0, this.#writer.length);
    this.clear();
    engine.requestEncoded(reader, now);
  }

  clear(): void {
    this.#writer.reset();
  }
}
