/** The connection to one etcd member: it executes operations, and reports the member's status and limits. */
import { UsageError, type Operation } from "paxbench";
import {
  EtcdChannel,
  NotTaken,
  type Answer,
  type Attempt,
  type Connection,
  type EtcdCallError,
  type MemberStatus,
  type OperationSize,
} from "paxbench/external";
import { callOf, isCall, removalOf, type Call, type Response } from "./operations.ts";

interface Status {
  readonly header: { readonly cluster?: string; readonly member: string; readonly revision: string };
  readonly version?: string;
  readonly leader?: string;
  readonly term?: string;
  readonly size?: string;
  readonly isLearner?: boolean;
  /** These include the alarms of all members, as in `memberID:1 alarm:NOSPACE`. */
  readonly errors?: readonly string[];
  /** etcd reports this from version 3.6 on. */
  readonly quota?: string;
  /** This names the server if it is not etcd itself. */
  readonly implementation?: string;
}

/** The most bytes that a request adds to a key: the run's prefix up to three times, and tags and lengths. */
export const bytesAroundKey = 192;
const defaultQuota = 2 * 2 ** 30;
const freedBy = "etcdctl compact and etcdctl defrag";
/** The time limit of calls that are not part of the load, in ms. */
const callTimeout = 30_000;

/** Formats an ID as etcd's log and etcdctl do. */
const hexOf = (id: string): string => BigInt(id).toString(16);

/**
 * A retry would get these codes again: invalid argument, permission denied, resource exhausted, unimplemented,
 * unauthenticated.
 */
const definite = new Set<unknown>([3, 7, 8, 12, 16]);

const failureOf = ({ status, message }: EtcdCallError, mayWrite: boolean): Error => {
  if (status === "unsent" || message.includes("too many requests")) return new NotTaken(message);
  if (definite.has(status)) return new UsageError(message);
  return mayWrite ? new Error(message) : new NotTaken(message);
};

export class EtcdMember implements Connection {
  readonly #origin: string;
  readonly #prefix: string;
  readonly #load: EtcdChannel;
  /**
   * Status calls have their own connection, so that they do not wait behind the writes that they are meant to limit.
   */
  readonly #control: EtcdChannel;
  #quota: number | undefined;

  /** Throws a `UsageError`. */
  constructor(endpoint: string, prefix: string) {
    const url = URL.parse(endpoint.includes("://") ? endpoint : `http://${endpoint}`);
    if (url?.protocol !== "http:" || url.pathname !== "/" || url.search !== "" || url.username !== "")
      throw new UsageError("allowed: http://HOST:PORT, more of them after a comma");
    this.#origin = url.origin;
    this.#prefix = prefix;
    this.#load = new EtcdChannel(url.origin);
    this.#control = new EtcdChannel(url.origin);
  }

  async execute(operation: Operation, { local, signal }: Attempt): Promise<Answer> {
    for (let call: Call = callOf(operation, this.#prefix, local); ;) {
      let response: Response;
      try {
        response = await this.#load.call(call.method, call.message, signal);
      } catch (error) {
        throw failureOf(error as EtcdCallError, call.writes);
      }
      const next = call.read(response);
      if (!isCall(next)) return { ...next, revision: Number(response.header?.revision ?? 0) };
      call = next;
    }
  }

  async status(): Promise<MemberStatus> {
    const {
      header,
      version = "unknown",
      leader,
      term = 0,
      size = 0,
      quota: reported,
      implementation,
      isLearner,
      errors = [],
    } = await this.rawStatus();
    if (isLearner === true)
      throw new UsageError("this member is a learner, which refuses writes; list only voting members");
    if (errors.some((error) => error.includes("NOSPACE")))
      throw new UsageError(
        `etcd has exceeded its quota, and refuses writes; allowed after ${freedBy}, and then etcdctl alarm disarm`,
      );
    const quota = (this.#quota ??= Number(reported) || (await this.#quotaInMetrics()));
    const space = { used: Number(size), quota, freedBy };
    // A negative quota means that there is none.
    return {
      version: implementation === undefined ? version : `${version} (${implementation})`,
      ready: leader !== undefined,
      leads: leader === header.member,
      term: Number(term),
      ...(header.cluster !== undefined && {
        identity: { cluster: hexOf(header.cluster), member: hexOf(header.member) },
      }),
      ...(quota > 0 && { space }),
    };
  }

  async clear(): Promise<void> {
    const { method, message } = removalOf(this.#prefix);
    await this.ask(method, message);
  }

  /** etcd does not report its limits. Reading and deleting absent keys tests them, and changes nothing. */
  async refusal({ keys, bytes }: OperationSize): Promise<string | null> {
    const ranges = Array.from({ length: keys }, () => ({ range: { key: Buffer.from(this.#prefix) } }));
    try {
      await this.ask("KV/Txn", { success: ranges });
      await this.ask("KV/DeleteRange", { key: Buffer.from(this.#prefix.padEnd(bytes + keys * bytesAroundKey, "?")) });
      return null;
    } catch (error) {
      if (error instanceof UsageError && /too many|large/.test(error.message)) return error.message;
      throw error;
    }
  }

  close(): void {
    this.#load.close();
    this.#control.close();
  }

  rawStatus(): Promise<Status> {
    return this.ask("Maintenance/Status", {});
  }

  ask<T>(method: string, message: object): Promise<T> {
    return this.#control.call<T>(method, message, AbortSignal.timeout(callTimeout)).catch((error: unknown) => {
      throw failureOf(error as EtcdCallError, true);
    });
  }

  /**
   * Throws on a timeout, so that a slow member is asked again. A proxy that passes only gRPC is assumed to have the
   * default.
   */
  async #quotaInMetrics(): Promise<number> {
    const signal = AbortSignal.timeout(callTimeout);
    const metrics = await fetch(`${this.#origin}/metrics`, { signal, redirect: "error" })
      .then((response) => response.text())
      .catch(() => "");
    signal.throwIfAborted();
    return Number(/^etcd_server_quota_backend_bytes (\S+)$/m.exec(metrics)?.[1]) || defaultQuota;
  }
}
