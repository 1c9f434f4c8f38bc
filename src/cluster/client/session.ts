import { isReadOnly, type Operation, type OperationResult } from "../../sdk/core/operation.ts";
import type { ReadKind, ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";

/** Says which kind of read the clients of a group use, and watches their reads and replies to check them. */
export interface ReadObserver {
  readonly by: ReadKind;
  /** Replies are reported only once this is true, so a load without reads pays nothing. */
  readonly hasReads: boolean;
  /** A local read must see at least this position, whatever its own client has seen. */
  readonly minPosition?: number;
  /** Returns the index by which the other methods know this client. */
  join(client: number): number;
  began(index: number, operation: Operation, isRead: boolean): void;
  answered(index: number, result: OperationResult, header: ResponseHeader): void;
}

/** The client's side of its session with one group. It numbers requests, and tracks how far the client has read. */
export class Session {
  readonly #client: number;
  readonly #observer: ReadObserver | undefined;
  /** The observer's index for this session, or -1 until it has been told of a request. From then on it is told of all. */
  #index = -1;
  /** The requests so far that go through the log, and the reads that bypass it. */
  #logged = 0;
  #reads = 0;
  /** The highest position that a reply has reported. A local read must not see an older state. */
  #position = 0;
  /** These two describe the latest request, which has usually left the CPU's cache when its reply arrives. */
  sequence = 0;
  isRead = false;
  /** How many requests in the log were answered. Unless one was abandoned, they are the first ones. */
  acknowledged = 0;

  /** Without an `observer`, reads go through the log. */
  constructor(client: number, observer?: ReadObserver) {
    this.#client = client;
    this.#observer = observer;
  }

  request(operation: Operation): Request {
    const client = this.#client;
    const observer = this.#observer;
    const isRead = (this.isRead = isReadOnly(operation));
    const by = observer?.by ?? "log";
    if (observer !== undefined && (isRead || observer.hasReads)) this.#announce(observer, operation);
    if (isRead && by !== "log")
      return {
        client,
        sequence: (this.sequence = -++this.#reads),
        operation,
        read: { by, minPosition: Math.max(this.#position, observer!.minPosition ?? 0) },
      };
    const sequence = (this.sequence = this.#logged++);
    const wantsVersions = by !== "log" && by !== "snapshot";
    return wantsVersions ? { client, sequence, operation, wantsVersions: true } : { client, sequence, operation };
  }

  /** `request` is the latest one. */
  onReply(request: Request, result: OperationResult, header: ResponseHeader | undefined): void {
    if (this.sequence >= 0) this.acknowledged++;
    if (header === undefined) return;
    if (header.position > this.#position) this.#position = header.position;
    const observer = this.#observer;
    if (observer?.hasReads !== true) return;
    if (this.#index < 0) this.#announce(observer, request.operation);
    observer.answered(this.#index, result, header);
  }

  #announce(observer: ReadObserver, operation: Operation): void {
    if (this.#index < 0) this.#index = observer.join(this.#client);
    observer.began(this.#index, operation, this.isRead);
  }
}
