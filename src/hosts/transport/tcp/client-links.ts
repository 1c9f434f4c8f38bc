/**
 * The connections of single clients, which a load generator and a replica have beside the link between their nodes. Both
 * ends find a client's connection by its number, so a replica can also reply to a client whose request went to another one.
 */
import type { FrameQueue } from "../frames.ts";
import type { Connection } from "./connection.ts";
import type { ClientSlot } from "./hello.ts";

/** The connections to one node. */
interface Slots {
  readonly slots: number;
  readonly connections: (Connection | undefined)[];
}

export class ClientLinks {
  /** The number of connections to all nodes. */
  size = 0;
  readonly #byNode: (Slots | undefined)[] = [];
  /** The connections that have got frames in this turn. Visiting all would make idle ones cost CPU time. */
  #written: Connection[] = [];

  has(node: number, client: number): boolean {
    return this.#find(node, client) !== undefined;
  }

  /** Returns the queue of the client's connection to `node`, or undefined if it has none. */
  frames(node: number, client: number): FrameQueue | undefined {
    const connection = this.#find(node, client);
    if (connection === undefined) return undefined;
    if (connection !== this.#written.at(-1)) this.#written.push(connection);
    return connection.frames;
  }

  /** Closes an earlier connection of that client. Another number of slots means another run, whose clients replace all others. */
  add(node: number, { slot, slots }: ClientSlot, connection: Connection): void {
    if (this.#byNode[node]?.slots !== slots) {
      this.close(node);
      this.#byNode[node] = { slots, connections: [] };
    }
    const { connections } = this.#byNode[node];
    connections[slot]?.close(null);
    connections[slot] = connection;
    this.size++;
  }

  /** Call this when the connection has closed. */
  remove(node: number, slot: number): void {
    this.#byNode[node]!.connections[slot] = undefined;
    this.size--;
  }

  /** Calls `flush` for each connection that may have got frames since the last call. */
  flush(flush: (connection: Connection) => void): void {
    if (this.#written.length === 0) return;
    const written = this.#written;
    this.#written = [];
    for (const connection of written) flush(connection);
  }

  close(node: number): void {
    for (const connection of Object.values(this.#byNode[node]?.connections ?? [])) connection?.close(null);
  }

  closeAll(): void {
    for (const node of this.#byNode.keys()) this.close(node);
  }

  #find(node: number, client: number): Connection | undefined {
    const own = this.#byNode[node];
    return own?.connections[client % own.slots];
  }
}
