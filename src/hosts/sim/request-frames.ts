import { InvariantError } from "../../sdk/core/assert.ts";
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import type { Command } from "../../sdk/core/command.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { requestsOf, writeRequest, type Request } from "../../sdk/core/request.ts";
import type { Engine } from "../../cluster/engine/engine.ts";

/**
 * Collects requests into one encoded frame and hands it to an engine, as the clients' connection does in a live run.
 * It also checks that the engine proposes each of them: a client's retry would hide the loss from all other checkers.
 */
export class RequestFrames {
  readonly #writer = new Writer();
  /** The requests for the log that are in the frame, and those that the engine has taken in and not proposed. */
  #collected: Request[] = [];
  #owed: Request[] = [];
  /** This is false at a traitor, which may lose requests. */
  isChecked = true;

  get isEmpty(): boolean {
    return this.#writer.length === 0;
  }

  add(request: Request): void {
    writeRequest(this.#writer, request);
    if (request.read === undefined) this.#collected.push(request);
  }

  /** The next frame overwrites this one, as it would in a socket's buffer. */
  deliver(engine: Engine, now: Micros): void {
    const reader = new Reader(this.#writer.bytes, 0, this.#writer.length);
    this.#writer.reset();
    // A retry is answered at once. Later its range may have moved, and the engine would no longer know it.
    this.#owed.push(
      ...this.#collected.splice(0).filter(({ client, sequence }) => !engine.hasExecutedRequest(client, sequence)),
    );
    engine.requestEncoded(reader, now);
  }

  /** Call this with each batch that the engine hands to its protocol. */
  proposed(command: Command): void {
    if (this.#owed.length === 0) return;
    for (const { client, sequence } of requestsOf(command))
      this.#owed = this.#owed.filter((owed) => owed.client !== client || owed.sequence !== sequence);
  }

  /** Has the engine propose what it has taken in. Throws an `InvariantError` if it has lost a request. */
  propose(engine: Engine): void {
    engine.propose();
    if (this.#owed.length === 0) return;
    const lost = this.#owed.splice(0).find(({ client, sequence }) => !engine.hasExecutedRequest(client, sequence));
    if (lost !== undefined && this.isChecked)
      throw new InvariantError(`the engine took request ${lost.client}.${lost.sequence} in, and did not propose it`);
  }

  /** Drops all requests, because the replica has crashed. */
  clear(): void {
    this.#writer.reset();
    [this.#collected, this.#owed] = [[], []];
  }
}
