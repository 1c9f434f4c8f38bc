/**
 * Finds out when the clients of one site can return to a replica that they have left. Now and then that replica gets a copy of
 * a request which another one serves, so no client waits for it. The session makes the request take effect once.
 */
import { millisecond, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { TargetGroup } from "./load-host.ts";
import type { Retries } from "./retries.ts";

const probeInterval: Micros = 500 * millisecond;

/** Probes of registers add this to the sequence number, so that the client does not take the reply for its own. */
const sequenceOffset = 2 ** 27;

type Group = Pick<TargetGroup, "registers" | "commutative" | "learner">;

interface Probe {
  readonly replica: ReplicaId;
  readonly request: Request;
  readonly sentAt: Micros;
  readonly deadline: Micros;
}

export class Probes {
  readonly #group: Group;
  readonly #timeout: Micros;
  readonly #retries: Retries;
  #open: Probe[] = [];
  /** For each replica, this says when it may be probed again. */
  readonly #nextAt: Micros[] = [];
  /** For each replica, this says when its latest successful probe was sent, and the latest one that went through the log. */
  readonly #servedAt: Micros[] = [];
  readonly #loggedAt: Micros[] = [];

  constructor(group: Group, timeout: Micros, retries: Retries) {
    this.#retries = retries;
    this.#group = group;
    this.#timeout = timeout;
  }

  get areOpen(): boolean {
    return this.#open.length > 0;
  }

  /** Returns false if the request goes to all replicas anyway. */
  accepts({ read }: Request): boolean {
    const { learner } = this.#group;
    return learner === null || (learner.trustsReplicas && read !== undefined);
  }

  /** Returns what to send to a replica other than the client's first. The mark matters only where batches can conflict. */
  markFailedOver(request: Request): Request {
    const { commutative, registers, learner } = this.#group;
    const mayConflict = commutative && !registers && learner === null && request.read === undefined;
    return mayConflict ? { ...request, failedOver: true } : request;
  }

  isDue(replica: ReplicaId, now: Micros): boolean {
    return now >= (this.#nextAt[replica] ?? 0);
  }

  /** Returns what to send. Registers have no sessions, so they get a read instead of a copy. */
  begin(replica: ReplicaId, original: Request, now: Micros): Request {
    const request = this.#group.registers && original.read === undefined ? readFor(original) : original;
    const margin = this.#retries.margin(original, 1);
    const timeout = this.#timeout + margin + this.#retries.remaining(this.#timeout);
    this.#nextAt[replica] = now + probeInterval + margin;
    this.#open.push({ replica, request, sentAt: now, deadline: now + timeout });
    return request;
  }

  /** Returns whether the reply is to a probe. */
  onReply(from: ReplicaId, client: number, sequence: number, isServed: boolean, now: Micros): boolean {
    if (this.#open[0]!.deadline < now) this.#open = this.#open.filter(({ deadline }) => deadline >= now);
    const at = this.#open.findIndex(
      ({ replica, request }) => replica === from && request.client === client && request.sequence === sequence,
    );
    if (at < 0) return false;
    const { request, sentAt } = this.#open.splice(at, 1)[0]!;
    if (isServed) this.#servedAt[from] = sentAt;
    if (isServed && request.read === undefined) this.#loggedAt[from] = sentAt;
    return true;
  }

  hasServed(replica: ReplicaId, since: Micros, throughLog: boolean): boolean {
    return ((throughLog ? this.#loggedAt : this.#servedAt)[replica] ?? -Infinity) > since;
  }
}

const readFor = ({ client, sequence, operation }: Request): Request => ({
  client,
  sequence: sequence + sequenceOffset,
  operation: { type: "get", key: "key" in operation ? operation.key : "" },
});
