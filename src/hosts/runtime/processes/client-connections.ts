/**
 * Gives each client of a load generator its own connections, for one run. A client dials the replicas that it usually asks
 * before the load begins, and any other when it first needs it.
 */
import { FrameQueue } from "../../transport/frames.ts";
import type { ClientLinks } from "../../transport/tcp/client-links.ts";
import type { Failure } from "../../transport/tcp/endpoint.ts";
import type { OwnConnections } from "../node/request-sender.ts";
import type { ProcessRuntime } from "./process-runtime.ts";

/**
 * The load generators of a run share this many handshakes at a time, because all of them may dial the same listener.
 * More could overflow its queue, which has 128 places on macOS (XNU: `SOMAXCONN` and `solisten`). An attempt is then lost and
 * repeated only after a second, or it displaces a half-open connection, which fails (XNU: `tcp_dropdropablreq`).
 * With TLS, thousands would also keep each other waiting until all of them time out.
 */
const maxHandshakesOfRun = 100;

const flag = "--set connections=per-client";

type Runtime = Pick<ProcessRuntime, "endpoint" | "turn" | "report" | "decline">;

export class ClientConnections implements OwnConnections {
  slots = 1;
  readonly #runtime: Runtime;
  readonly #links: ClientLinks;
  readonly #maxHandshakes: number;
  readonly #lost = new FrameQueue();
  /** The frames of the connections that wait for their handshake to begin, by `#keyOf`. */
  readonly #waiting = new Map<number, FrameQueue>();
  #handshakes = 0;
  #onConnected: (() => void) | null = null;
  #isClosed = false;

  constructor(runtime: Runtime, generators: number) {
    this.#runtime = runtime;
    this.#links = runtime.endpoint.clients;
    this.#maxHandshakes = Math.max(1, Math.floor(maxHandshakesOfRun / generators));
  }

  frames(node: number, client: number): FrameQueue {
    if (this.#isClosed) {
      this.#lost.clear();
      return this.#lost;
    }
    this.connect(node, client);
    return this.#links.frames(node, client) ?? this.#waiting.get(this.#keyOf(node, client))!;
  }

  connect(node: number, client: number): void {
    if (this.#isClosed || this.#links.has(node, client)) return;
    this.#waiting.getOrInsertComputed(this.#keyOf(node, client), () => new FrameQueue());
    this.#dialWaiting();
  }

  onceConnected(then: () => void): void {
    if (this.#handshakes === 0) then();
    else this.#onConnected = then;
  }

  stopWaiting(): void {
    this.#onConnected = null;
  }

  /** The run is over, so its clients must not dial again. */
  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
    this.#onConnected = null;
    this.#links.closeAll();
  }

  #keyOf(node: number, client: number): number {
    return node * this.slots + (client % this.slots);
  }

  #dialWaiting(): void {
    if (this.#handshakes === this.#maxHandshakes) return;
    const { slots } = this;
    for (const [key, frames] of this.#waiting) {
      const [node, slot] = [Math.floor(key / slots), key % slots];
      this.#waiting.delete(key);
      this.#runtime.endpoint.dialClient(node, { slot, slots }, (failure) => this.#onHandshake(node, failure));
      this.#links.frames(node, slot)!.append(frames.takeAll());
      if (++this.#handshakes === this.#maxHandshakes) return;
    }
  }

  #onHandshake(node: number, failure: Failure | null): void {
    this.#handshakes--;
    if (failure !== null && !this.#isClosed) this.#onFailure(node, failure);
    if (!this.#isClosed) this.#runtime.turn(this.#goOn);
  }

  /**
   * A client that lacks its connection would only time out, and the run would measure that. So any failure before the load ends
   * the run. Later only a limit does, because a replica may have crashed.
   */
  #onFailure(node: number, { address, reason, refusal }: Failure): void {
    const isBeforeLoad = this.#onConnected !== null;
    const ownLimit = limitBehind(reason);
    const failed = `a client could not connect to node ${node} at ${address.host}:${address.port} (${reason})`;
    if (ownLimit !== undefined) this.#endRun(`${ownLimit}; use fewer --clients`);
    else if (isBeforeLoad && !this.#runtime.endpoint.linked(node)) {
      // The generator's own link is down too, so the number of clients is not the cause. The clients go on, because the node
      // may be a former member, which only the coordinator knows for certain.
      const remedy = "check that the node runs, and that this load generator can reach it at that address";
      this.#runtime.decline(`${flag}: ${failed}; ${remedy}`, node);
    } else if (refusal !== undefined) this.#endRun(`${refusal}; use fewer --clients`);
    else if (isBeforeLoad) this.#endRun(`${failed}; use fewer --clients, or ${remedyFor(reason)}`);
  }

  #endRun(reason: string): void {
    this.close();
    this.#runtime.decline(`${flag}: ${reason}`);
  }

  readonly #goOn = (): void => {
    this.#dialWaiting();
    const then = this.#onConnected;
    if (then === null) return;
    if (this.#handshakes > 0) return this.#reportProgress();
    this.#onConnected = null;
    then();
  };

  /** The coordinator gives up on a preparation that reports nothing, and many distant clients take a while to connect. */
  #reportProgress(): void {
    const { size } = this.#links;
    const done = size - this.#handshakes;
    if (done % this.#maxHandshakes === 0)
      this.#runtime.report({ type: "prepared", done, count: size + this.#waiting.size });
  }
}

/** Returns undefined for an error that has nothing to do with the number of connections. */
const limitBehind = (code: string): string | undefined => {
  if (code === "EMFILE") return "the clients have reached the limit of open files (ulimit -n)";
  if (code === "ENFILE") return "the clients have reached the machine's limit of open files";
  return code === "EADDRNOTAVAIL" ? "the clients have used up the range of local ports" : undefined;
};

/** Returns the remedy for a handshake that has failed although the node can be reached. */
const remedyFor = (code: string): string =>
  code === "ETIMEDOUT"
    ? "check whether the node is overloaded, or a firewall drops connections"
    : "raise the limit on connections of any proxy or firewall on the way";
