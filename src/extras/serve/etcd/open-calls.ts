/**
 * Bounds what clients can make a gateway hold: open calls, requests, and responses that wait to be read. It works on the calls' HTTP/2
 * streams, because the gRPC library shows neither a request that is still arriving nor a response that is still leaving.
 */
import { constants, type ServerHttp2Stream } from "node:http2";
import { mebibyte } from "../../../sdk/core/option.ts";
import { messageTimeout } from "../port-limits.ts";
import { tooManyRequests, type RpcError } from "./errors.ts";

export const callLimits = { calls: 40_000, requestBytes: 128 * mebibyte, responseBytes: 256 * mebibyte };

/** A call may always hold this many bytes, so that large messages do not crowd out small ones. */
const smallBytes = 4096;
/** A stream is backlogged while this many bytes wait for its client. */
const maxBacklog = mebibyte;
/** A stream may queue many tiny requests, which take about this many times their size as objects. */
const streamWeight = 32;
/** gRPC puts a flag and a length before each message. */
const prefixBytes = 5;
/** Streams that wait for room go on in groups of this size, at this interval in ms, because each then fetches its events. */
const [wokenTogether, wakeInterval] = [64, 10];

/** A connection's own use counts twice against it. So it gets at most half of what the others leave, and cannot shut them out. */
class Pool {
  readonly #size: number;
  readonly #usedBy = new WeakMap<object, number>();
  #used = 0;

  constructor(size: number) {
    this.#size = size;
  }

  add(connection: object, amount: number): void {
    this.#used += amount;
    this.#usedBy.set(connection, (this.#usedBy.get(connection) ?? 0) + amount);
  }

  /** Returns 1 or more if the connection has no room left. */
  loadFor(connection: object): number {
    return (this.#used + (this.#usedBy.get(connection) ?? 0)) / this.#size;
  }
}

/** One call's part of a pool. */
class Share {
  amount = 0;
  readonly #pool: Pool;
  readonly #connection: object;

  constructor(pool: Pool, connection: object) {
    this.#pool = pool;
    this.#connection = connection;
  }

  get isFull(): boolean {
    return this.#pool.loadFor(this.#connection) >= 1;
  }

  get isCrowded(): boolean {
    return this.#pool.loadFor(this.#connection) >= 0.5;
  }

  get isInTheWay(): boolean {
    return this.amount > 0 && this.isCrowded;
  }

  add(amount: number): void {
    this.amount += amount;
    this.#pool.add(this.#connection, amount);
  }
}

export class OpenCalls {
  readonly #calls: Pool;
  readonly #requests: Pool;
  readonly #responses: Pool;
  readonly #open = new Map<string, OpenCall>();
  readonly #waiting = new Map<() => void, OpenCall>();
  readonly #sweeper = setInterval(() => this.#open.forEach((call) => call.endIfStalled()), 1000).unref();
  #admitted = 0;

  constructor(limits = callLimits) {
    this.#calls = new Pool(limits.calls);
    this.#requests = new Pool(limits.requestBytes);
    this.#responses = new Pool(limits.responseBytes);
  }

  /** Counts the call until its stream closes, and returns its ID. Returns null if it has refused the call. */
  admit(stream: ServerHttp2Stream, hasManyRequests: boolean): string | null {
    const connection = stream.session!;
    if (this.#calls.loadFor(connection) >= 1) {
      refuse(stream, tooManyRequests());
      return null;
    }
    const id = String(this.#admitted++);
    const [requests, responses] = [new Share(this.#requests, connection), new Share(this.#responses, connection)];
    this.#open.set(id, new OpenCall(stream, hasManyRequests ? streamWeight : 1, requests, responses));
    this.#calls.add(connection, 1);
    stream.on("close", () => {
      this.#open.delete(id);
      this.#calls.add(connection, -1);
    });
    return id;
  }

  /** Returns undefined if the call has ended. */
  find(id: string): OpenCall | undefined {
    const call = this.#open.get(id);
    return call?.isOver === false ? call : undefined;
  }

  /** Resolves when the call may send events, or has ended. */
  async roomFor(call: OpenCall): Promise<void> {
    await call.drained();
    if (!call.isCrowded) return;
    if (this.#waiting.size === 0) setTimeout(() => this.#wake(), wakeInterval).unref();
    await new Promise<void>((resolve) => this.#waiting.set(resolve, call));
  }

  close(): void {
    clearInterval(this.#sweeper);
  }

  #wake(): void {
    const ready = this.#waiting.entries().filter(([, call]) => !call.isCrowded);
    for (const [resolve] of ready.take(wokenTogether)) {
      this.#waiting.delete(resolve);
      resolve();
    }
    if (this.#waiting.size > 0) setTimeout(() => this.#wake(), wakeInterval).unref();
  }
}

export class OpenCall {
  isOver = false;
  readonly #stream: ServerHttp2Stream;
  readonly #weight: number;
  readonly #requests: Share;
  readonly #responses: Share;
  /** The number of requests that have arrived, and for which the client now waits. */
  #inProgress = 0;
  /** The call has waited for its client since this time, if it holds any bytes. */
  #since = 0;
  readonly #waiting: (() => void)[] = [];

  constructor(stream: ServerHttp2Stream, weight: number, requests: Share, responses: Share) {
    this.#stream = stream;
    this.#weight = weight;
    this.#requests = requests;
    this.#responses = responses;
    // The library decides when the stream flows.
    stream.pause().on("data", ({ length }: Buffer) => this.#received(length));
    stream.on("close", () => this.#end());
  }

  /** Events wait while this is true, which leaves the other half of the room to responses that cannot wait. */
  get isCrowded(): boolean {
    return !this.isOver && this.#responses.isCrowded;
  }

  /** The call's own client reads too slowly. */
  get isBacklogged(): boolean {
    return this.#responses.amount >= (this.isCrowded ? 1 : maxBacklog);
  }

  hasRoomFor(response: Buffer): boolean {
    return response.length <= smallBytes || !this.#responses.isFull;
  }

  /** Keeps counting the request's bytes until `work` has ended. */
  async handle<T>(request: Buffer, work: () => Promise<T>): Promise<T> {
    this.#inProgress++;
    try {
      return await work();
    } finally {
      this.#inProgress--;
      this.#add(this.#requests, -this.#weight * (prefixBytes + request.length));
    }
  }

  /** Counts the response until the returned function is called, or the call ends. */
  hold(response: Buffer): () => void {
    // The objects around a queued message take more room than a small message does.
    const size = response.length + 256;
    this.#add(this.#responses, size);
    return () => {
      this.#add(this.#responses, -size);
      this.#wake();
    };
  }

  /** Resolves when it is no longer backlogged. */
  drained(): Promise<void> {
    return new Promise((resolve) => (this.isBacklogged ? this.#waiting.push(resolve) : resolve()));
  }

  /** A slow client keeps its call as long as nobody needs the room. After the reset, etcd's clients resume their watches. */
  endIfStalled(): void {
    const waitsForClient = this.#responses.isInTheWay || (this.#inProgress === 0 && this.#requests.isInTheWay);
    if (!waitsForClient || performance.now() - this.#since < messageTimeout) return;
    this.#end();
    this.#stream.destroy(new Error("the client has stalled"));
  }

  #received(bytes: number): void {
    this.#add(this.#requests, this.#weight * bytes);
    if (this.#requests.amount <= smallBytes || !this.#requests.isFull) return;
    this.#end();
    refuse(this.#stream, tooManyRequests());
  }

  #add(share: Share, bytes: number): void {
    if (this.isOver) return;
    if (bytes < 0 || share.amount === 0) this.#since = performance.now();
    share.add(bytes);
  }

  #wake(): void {
    if (!this.isBacklogged) for (const resolve of this.#waiting.splice(0)) resolve();
  }

  #end(): void {
    for (const share of [this.#requests, this.#responses]) share.add(-share.amount);
    this.isOver = true;
    this.#wake();
  }
}

/** Ends a call without reading the rest of its request. */
export const refuse = (stream: ServerHttp2Stream, { code, message }: RpcError): void => {
  if (stream.closed || stream.destroyed) return;
  // The status of a response that has begun belongs to the library. Clients report this code as an exhausted resource.
  if (stream.headersSent) return stream.close(constants.NGHTTP2_ENHANCE_YOUR_CALM);
  const status = { "content-type": "application/grpc", "grpc-status": code, "grpc-message": encodeURI(message) };
  stream.respond(status, { endStream: true });
  stream.resume().close();
};
