/** Speaks `lin-kv` for the clients of a load. */
import type { Callers, NamedClient } from "../../check/linearizability/callers.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import { done, type KeyResult, type Operation } from "../../sdk/core/operation.ts";
import type { Request } from "../../sdk/core/request.ts";
import { Failures, mayRepeat } from "../external/retries.ts";
import type { ClientsHost } from "../runtime/node/clients-host.ts";
import { definiteErrors, errorCodes, messageOf, Misbehaviour, quote, type Body } from "./message.ts";
import type { Endpoint } from "./network.ts";
import { nodeName } from "./node.ts";
import type { Numbering } from "./numbering.ts";

/** Sticky clients return sooner after a write, because a node that refuses writes may still serve stale reads. */
const stickyBackoff: Micros = 50_000;

const mismatch: KeyResult = { ok: false, value: null };
const callNames: Partial<Record<Operation["type"], string>> = { get: "read", put: "write", cas: "cas" };

interface Caller extends Endpoint {
  /** The `msg_id` of its latest call. */
  calls: number;
  readonly repliers: NamedClient["repliers"][number][];
  open: { readonly request: Request; readonly to: ReplicaId; readonly at: Micros } | null;
}

export interface CallHost {
  readonly now: Micros;
  readonly load: Pick<ClientsHost, "answered" | "abandoned">;
  send(from: Endpoint, to: ReplicaId, line: string): void;
  refused(reason: UsageError): void;
}

export class LinKvClients {
  /** These errors are no result of an operation. */
  readonly failures = new Failures();
  /** See `Workload.stickyClients`. */
  areSticky = false;
  /** For each node that was asked, the reads that succeeded since the last that ended in an error. Any node may have replied. */
  readonly readsInRow: number[] = [];
  /** For each node that was asked, whether any read succeeded. */
  readonly hasServedRead: boolean[] = [];
  readonly #byName = new Map<string, Caller>();
  readonly #byNumber = new Map<number, Caller>();
  /** When the latest write was sent, and for each node the latest one that has succeeded. */
  #sentWriteAt: Micros = -1;
  readonly #doneWriteAt: Micros[] = [];
  readonly #numbering: Numbering;
  readonly #host: CallHost;

  constructor(numbering: Numbering, host: CallHost) {
    this.#numbering = numbering;
    this.#host = host;
  }

  isAvoided(replica: ReplicaId): boolean {
    return this.failures.isAvoided(replica, this.#host.now);
  }

  /** Returns false if writes were sent after `time`, and none of them has succeeded. */
  writeSince(time: Micros): boolean {
    return this.#sentWriteAt < time || this.writersSince(time).length > 0;
  }

  /** Returns the nodes that were asked for a write from `time` on, and have had it done. */
  writersSince(time: Micros): ReplicaId[] {
    return this.#doneWriteAt.flatMap((at, node) => (at >= time ? node : []));
  }

  callers(count: number): Callers {
    return Array.from({ length: count }, (_, number) => {
      const caller = this.#byNumber.get(number);
      return caller && { name: caller.name, repliers: caller.repliers };
    });
  }

  /** If the client has a call open, that has timed out, or its node has crashed. */
  send(to: ReplicaId, request: Request, site: number): void {
    const caller = this.#byNumber.get(request.client) ?? this.#create(request.client, site);
    const isRetry = caller.open !== null;
    caller.open = null;
    if (isRetry && !mayRepeat(request.operation)) return this.#host.load.abandoned(request.client);
    const fields = this.#fieldsOf(request.operation);
    if (fields === null) return this.#host.refused(unsupported(request.operation));
    caller.open = { request, to, at: this.#host.now };
    if (request.operation.type === "put") this.#sentWriteAt = this.#host.now;
    this.#host.send(
      caller,
      to,
      `{"src":"${caller.name}","dest":"${nodeName(to)}","body":{${fields},"msg_id":${++caller.calls}}}`,
    );
  }

  named(name: string): Endpoint | undefined {
    return this.#byName.get(name);
  }

  /** Returns the client of that name, if there is one. Throws a `Misbehaviour` unless `body` could be a reply to it. */
  addressed(name: string, body: Body): Endpoint | undefined {
    const caller = this.#byName.get(name);
    if (caller === undefined) return undefined;
    // Maelstrom's library for Go leaves out the code of a timeout, which is 0.
    const { in_reply_to: call, type, code = 0 } = body;
    if (typeof call !== "number" || !(call >= 1 && call <= caller.calls))
      throw new Misbehaviour(`it replies to no request of ${name}; expected: "in_reply_to" with the request's msg_id`);
    if (call !== caller.calls || caller.open === null) return caller;
    const asked = callNames[caller.open.request.operation.type]!;
    if (
      type === "error"
        ? !Number.isInteger(code)
        : type !== `${asked}_ok` || (asked === "read" && body["value"] === undefined)
    )
      throw new Misbehaviour(
        `it is no reply to a ${asked}; expected: ${asked}_ok${asked === "read" ? " with a value" : ""}, or error with an integer code`,
      );
    return caller;
  }

  #create(number: number, site: number): Caller {
    const take = (line: string, from: Endpoint): boolean => (this.#onReply(caller, line, from.name), true);
    const caller: Caller = { name: `c${number + 1}`, site, isClient: true, calls: 0, repliers: [], open: null, take };
    this.#byName.set(caller.name, caller);
    this.#byNumber.set(number, caller);
    return caller;
  }

  #fieldsOf(operation: Operation): string | null {
    const json = (value: Uint8Array): string => this.#numbering.toJson(value);
    if (operation.type === "get") return `"type":"read","key":${operation.key}`;
    if (operation.type === "put") return `"type":"write","key":${operation.key},"value":${json(operation.value)}`;
    if (operation.type !== "cas" || operation.expected === null) return null;
    return `"type":"cas","key":${operation.key},"from":${json(operation.expected)},"to":${json(operation.value)}`;
  }

  #onReply(caller: Caller, line: string, node: string): void {
    const { body } = messageOf(line);
    if (caller.open === null || body["in_reply_to"] !== caller.calls) return;
    const {
      request: { client, sequence, operation },
      to,
      at,
    } = caller.open;
    const { load, now } = this.#host;
    caller.open = null;
    if (caller.repliers.at(-1)?.node !== node) caller.repliers.push({ since: now * 1000, node });
    const result = this.#resultOf(operation, body);
    if (operation.type === "get") {
      this.readsInRow[to] = result === null ? 0 : (this.readsInRow[to] ?? 0) + 1;
      this.hasServedRead[to] ||= result !== null;
    }
    if (result !== null && operation.type === "put") this.#doneWriteAt[to] = Math.max(this.#doneWriteAt[to] ?? 0, at);
    if (result !== null) return load.answered({ client, sequence, result }, to);
    this.failures.add(to, now, quote(line), this.areSticky && operation.type !== "get" ? stickyBackoff : undefined);
    const { code } = body;
    if (mayRepeat(operation, code === errorCodes.unavailable)) load.answered({ client, sequence, result: null }, to);
    else load.abandoned(client, definiteErrors.has(code));
  }

  /** Returns null for an error that says nothing about the key. */
  #resultOf({ type }: Operation, body: Body): KeyResult | null {
    if (body["type"] !== "error")
      return type === "get" ? { ok: true, value: this.#numbering.fromJson(body["value"]) } : done;
    const { code } = body;
    if (type === "get") return code === errorCodes.absent ? done : null;
    return type === "cas" && (code === errorCodes.absent || code === errorCodes.mismatch) ? mismatch : null;
  }
}

const allowedOperations = "allowed: get, put, and cas of an existing value, as in --workload conflict or lin-kv";

/** Throws a `UsageError` unless nodes support all these operations. */
export const refuseUnsupported = (name: string, types: ReadonlySet<Operation["type"]>): void => {
  const lacking = [...types].filter((type) => callNames[type] === undefined);
  if (lacking.length > 0)
    throw new UsageError(`the workload asks ${name} for ${lacking.join(", ")}; ${allowedOperations}`);
};

const unsupported = ({ type }: Operation): UsageError =>
  new UsageError(`the workload asks for ${type === "cas" ? "a cas of an absent key" : type}; ${allowedOperations}`);
