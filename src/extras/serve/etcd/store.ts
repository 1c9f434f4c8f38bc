/** The gateway's client of the replicated store behind etcd's API. It batches writes, and bounds what is in progress. */
import { EventEmitter } from "node:events";
import { decode, encode } from "../../../sdk/core/codec.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { call, callVersion, decodeStatus, reply } from "../../../cluster/machines/etcd/calls.ts";
import type { ErrorName, Operation, Request, Response, Status } from "../../../cluster/machines/etcd/calls.ts";
import type { Answer, Queries, Query } from "../../../cluster/machines/etcd/state.ts";
import { Budget } from "../gateway/budget.ts";
import { liveEnv, type GatewayEnv } from "../gateway/env.ts";
import type { Late } from "../gateway/questions.ts";
import { storeError, timedOut, tooManyRequests } from "./errors.ts";
import { ReadQueue } from "./read-queue.ts";

/** The store reaches the replicas through these methods. Both resolve to null if there is no answer. */
export interface Replicas {
  /** Swaps the reserved key, or with null reads it linearizably. It tries until `deadline`, in ms. */
  submit(value: Uint8Array | null, deadline: number): Promise<{ readonly value: Uint8Array | null } | null>;
  /** Asks one replica, which waits a moment for that state. After a failure, the next call asks another one. */
  ask(query: Query, atLeast: AtLeast, late?: Late): Promise<Answer | null>;
}

export interface AtLeast {
  readonly position?: number;
  readonly revision?: number;
}

/**
 * A replica declines queries while it has much to send. They are asked again only when this returns true, so that no answer is fetched
 * for a client that cannot take it. It may throw an `RpcError`.
 */
export type IsReady = () => boolean;

export interface Reading {
  readonly isSerializable?: boolean;
  readonly isReady?: IsReady;
}

export interface StoreSettings {
  readonly quota: number;
  /** A request is retried for this many ms. */
  readonly timeout: number;
}

export type Answered<T extends Response["type"] = Exclude<Response["type"], "error" | "needsRoom">> = Response & {
  readonly type: T;
};

/** The store refuses a request while this many, or this many bytes of them, are in progress. */
const [maxOpen, maxOpenBytes] = [10_000, 64 * mebibyte];
/** A batch ends at this weight, which is the bytes of its requests and the room for their responses. */
const maxWeight = mebibyte;
/**
 * Every replica builds the response to a write and keeps it for retries. So the writes in progress share this much room for the
 * keys and values that they return, and each begins with a small part. A response that needs more than all of it is the only one.
 */
const [maxRoom, firstRoom] = [16 * mebibyte, 16 * 1024];
/** Reads whose requests are above the first size share the second. All at once would be late, and would then be sent again. */
const [wideBytes, maxWideBytes] = [64 * 1024, 4 * mebibyte];
/** The store waits this many ms before it asks the next replica. */
const pause = 50;

interface Queued {
  readonly request: Request;
  readonly settled: PromiseWithResolvers<Response>;
}

/** Emits `replaced` when the replicas turn out to have lost their store, as they do without a journal. */
export class EtcdStore extends EventEmitter<{ replaced: [] }> {
  readonly settings: StoreSettings;
  readonly env: GatewayEnv;
  readonly #replicas: Replicas;
  /** No client of this gateway has seen a later position than this. */
  #seen = 0;
  #batch: Queued[] = [];
  #weight = 0;
  readonly #room = new Budget(maxRoom);
  readonly #wideReads = new Budget(maxWideBytes);
  readonly #reads: ReadQueue;
  #open = 0;
  #openBytes = 0;
  /** One read of the status is in progress at a time, and all later callers share the next one. */
  #reading: Promise<unknown> = Promise.resolve();
  #nextRead: Promise<Status> | null = null;

  constructor(replicas: Replicas, settings: StoreSettings, env = liveEnv) {
    super();
    this.#replicas = replicas;
    this.settings = settings;
    this.env = env;
    this.#reads = new ReadQueue(env, settings.timeout);
  }

  /** `bytes` is the request's size. This and the other methods reject with an `RpcError`. */
  async execute<T extends Answered["type"]>(request: Request, bytes = 0, reading: Reading = {}): Promise<Answered<T>> {
    if (this.#open >= maxOpen || this.#openBytes + bytes > maxOpenBytes) throw tooManyRequests();
    this.#open++;
    this.#openBytes += bytes;
    try {
      const response = await (onlyReads(request) ? this.#read(request, bytes, reading) : this.write(request, bytes));
      if (response.type === "error") throw storeError(response.name as ErrorName);
      return response as Answered<T>;
    } finally {
      this.#open--;
      this.#openBytes -= bytes;
    }
  }

  /** This is not refused when many are in progress, unless it returns values and finds no room for them in time. */
  async write(request: Request, bytes = 0): Promise<Response> {
    if (!returnsValues(request)) return this.#enqueue(request, bytes);
    const deadline = this.env.now() + this.settings.timeout;
    for (let room = firstRoom; ;) {
      const bounded = { type: "bounded", room, operation: request } as const;
      const response: Response = await this.#room.spend(Math.min(room, maxRoom), () => {
        if (this.env.now() >= deadline) throw tooManyRequests();
        return this.#enqueue(bounded, bytes + bounded.room);
      });
      if (response.type !== "needsRoom") return response;
      // The response may grow until the next attempt.
      room = Math.ceil(1.25 * response.bytes);
    }
  }

  /** Reads the status linearizably. All callers that come while one read is under way share the next. */
  status(): Promise<Status> {
    const deadline = this.env.now() + this.settings.timeout;
    return (this.#nextRead ??= this.#reading.then(() => {
      this.#nextRead = null;
      const read = this.#readStatus(deadline);
      this.#reading = read.catch(() => {});
      return read;
    }));
  }

  /** Without `atLeast`, the answer is linearizable. */
  async query<K extends keyof Queries>(
    name: K,
    asked: Parameters<Queries[K]>[0],
    atLeast?: AtLeast,
    isReady: IsReady = () => true,
  ): Promise<Answer<K>> {
    const deadline = this.env.now() + this.settings.timeout;
    const { position } = atLeast === undefined ? await this.status() : { position: 0 };
    // A very long answer is late at every attempt. Without it, the feed would ask for the same events for ever.
    const late: Answer[] = [];
    for (;;) {
      const answer =
        late[0] ??
        (await this.#replicas.ask({ name, asked } as Query, atLeast ?? { position }, (found) => (late[0] = found)));
      if (answer !== null) {
        this.#seen = Math.max(this.#seen, answer.status.position);
        return answer;
      }
      while (late.length === 0 && !isReady()) {
        if (this.env.now() >= deadline) throw tooManyRequests();
        await this.env.sleep(pause);
      }
      if (late.length === 0 && this.env.now() >= deadline) throw timedOut();
      await this.env.sleep(pause);
    }
  }

  /** A serializable read needs no quorum, but returns nothing older than this gateway has shown. */
  #read(operation: Operation, bytes: number, { isSerializable = false, isReady }: Reading): Promise<Response> {
    const read = (): Promise<Response> =>
      this.#reads.run(async (requireChance) => {
        const mayRetry = (): boolean => {
          requireChance();
          return isReady?.() ?? true;
        };
        return (await this.query("read", operation, isSerializable ? { position: this.#seen } : undefined, mayRetry))
          .found;
      });
    if (bytes <= wideBytes) return read();
    const deadline = this.env.now() + this.settings.timeout / 2;
    return this.#wideReads.spend(Math.min(bytes, maxWideBytes), () => {
      if (this.env.now() >= deadline) throw tooManyRequests();
      return read();
    });
  }

  async #readStatus(deadline: number): Promise<Status> {
    const before = this.#seen;
    const result = await this.#replicas.submit(null, deadline);
    if (result === null) throw timedOut();
    const status = decodeStatus(result.value);
    if (status.position >= before) this.#seen = Math.max(this.#seen, status.position);
    else {
      this.#seen = status.position;
      this.emit("replaced");
    }
    return status;
  }

  /** The requests of one turn of the event loop share a command. */
  #enqueue(request: Request, bytes: number): Promise<Response> {
    const weight = bytes + 64;
    if (this.#weight + weight > maxWeight) this.#flush();
    if (this.#batch.length === 0) this.env.soon(() => this.#flush());
    const settled = Promise.withResolvers<Response>();
    this.#batch.push({ request, settled });
    this.#weight += weight;
    return settled.promise;
  }

  #flush(): void {
    const batch = this.#batch;
    if (batch.length === 0) return;
    this.#batch = [];
    this.#weight = 0;
    const { quota, timeout } = this.settings;
    const encoded = encode(call, { version: callVersion, quota, requests: batch.map(({ request }) => request) });
    void this.#replicas.submit(encoded, this.env.now() + timeout).then((result) => {
      if (result === null) return batch.forEach(({ settled }) => settled.reject(timedOut()));
      const { position, responses } = decode(reply, result.value!);
      this.#seen = Math.max(this.#seen, position);
      return batch.forEach(({ settled }, index) => settled.resolve(responses[index]!));
    });
  }
}

const onlyReads = (request: Request): request is Operation =>
  request.type === "txn"
    ? request.success.every(onlyReads) && request.failure.every(onlyReads)
    : request.type === "range";

const returnsValues = (request: Request): request is Operation =>
  request.type === "txn"
    ? request.success.some(returnsValues) || request.failure.some(returnsValues)
    : request.type === "range" || ("previous" in request && request.previous);
