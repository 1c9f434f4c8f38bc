/** Collects the replies to requests that go to all replicas of a group, until the protocol lets their clients accept a result. */
import { DecodeError, sameBytes } from "../../sdk/core/bytes.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { decode } from "../../sdk/core/codec.ts";
import { noReplicas, sizeOf, withReplica, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { ClientReply, Learned } from "../../sdk/core/multicast.ts";
import { sameResult, type OperationResult } from "../../sdk/core/operation.ts";
import type { Protocol, Tagged } from "../../sdk/core/protocol.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";

interface Reply extends ClientReply<Tagged> {
  readonly header: ResponseHeader | undefined;
}

interface Tally {
  readonly sequence: number;
  readonly since: Micros;
  /** This is null once a result has been accepted. */
  replies: Reply[] | null;
}

export interface Accepted {
  readonly result: OperationResult;
  readonly header: ResponseHeader | undefined;
  readonly path: "fast" | "slow" | undefined;
  /** The time since the request was first sent. */
  readonly latency: Micros;
}

/** A request that is repeated for a long time keeps only this many replies of each replica, so that none displaces another's. */
const maxRepliesEach = 8;

const countSenders = (replies: readonly Reply[], counts: (reply: Reply) => boolean): number =>
  sizeOf(replies.reduce((senders, reply) => (counts(reply) ? withReplica(senders, reply.from) : senders), noReplicas));

const sameHeader = (a: ResponseHeader, b: ResponseHeader | undefined): boolean =>
  a.position === b?.position &&
  a.mark === b.mark &&
  sameBytes(a.vote ?? null, b.vote ?? null) &&
  a.versions.length === b.versions.length &&
  a.versions.every((version, i) => version === b.versions[i]);

const hasResult = ({ result }: Reply): boolean => result !== null;

const dropOldest = (replies: Reply[], from: ReplicaId): void => {
  const own = replies.filter((reply) => reply.from === from);
  if (own.length > maxRepliesEach) replies.splice(replies.indexOf(own[0]!), 1);
};

export class Learner {
  readonly #protocol: Protocol;
  readonly #replicas: number;
  readonly #options: object;
  /** The number of replicas that may lie, or null if the protocol is not Byzantine. */
  readonly #traitors: number | null;
  /** The latest request of each client, by its number. */
  readonly #tallies = new Map<number, Tally>();

  /** Returns null unless the protocol's clients learn from votes. */
  static of(protocol: Protocol, replicas: number, options: object): Learner | null {
    return capabilitiesOf(protocol).multicast ? new Learner(protocol, replicas, options) : null;
  }

  private constructor(protocol: Protocol, replicas: number, options: object) {
    this.#protocol = protocol;
    this.#replicas = replicas;
    this.#options = options;
    const capabilities = capabilitiesOf(protocol);
    this.#traitors = capabilities.byzantine ? capabilities.toleratedTraitors(replicas, options) : null;
  }

  /** This is false if no client may believe a single replica. */
  get trustsReplicas(): boolean {
    return this.#traitors === null;
  }

  /**
   * Returns the request in the form in which it goes to all replicas, and awaits their replies. It returns null for a read beside
   * the log or a request that needs a command of its own, which go to one replica if that can be trusted.
   */
  multicast(request: Request, now: Micros): Request | null {
    const { client, sequence, operation, read, exclusive } = request;
    const hasOptions = read !== undefined || exclusive !== undefined;
    if (hasOptions && this.trustsReplicas) return null;
    this.#sent(request, now);
    return hasOptions ? request : { client, sequence, operation, multicast: true };
  }

  /** Returns whether a reply belongs to a request that went to all replicas. */
  owns(client: number, sequence: number, header: ResponseHeader | undefined): boolean {
    return !this.trustsReplicas || header?.vote !== undefined || this.#tallies.get(client)?.sequence === sequence;
  }

  /** Returns the reply that the client accepts, once. */
  count(
    from: ReplicaId,
    client: number,
    sequence: number,
    result: OperationResult | null,
    header: ResponseHeader | undefined,
    now: Micros,
  ): Accepted | null {
    const tally = this.#tallies.get(client);
    if (tally?.sequence !== sequence || tally.replies === null) return null;
    const vote = this.#voteIn(header);
    if (vote === undefined) return null;
    if (vote === null && result === null) return null; // One replica's rejection does not speak for the others.
    if (tally.replies.push({ from, vote, result, header }) > maxRepliesEach) dropOldest(tally.replies, from);
    const learned = this.trustsReplicas
      ? this.#protocol.learn!(tally.replies, this.#replicas, this.#options)
      : this.#learnAmongTraitors(tally.replies, result);
    if (learned === null) return null;
    const reply = tally.replies.find((each) => each === learned.reply && each.result !== null);
    if (reply === undefined)
      throw new RangeError(
        `${this.#protocol.name}: learn returned no reply with a result; it must return one of the replies that it was given`,
      );
    const latency = now - tally.since;
    const accepted = {
      result: reply.result!,
      header: this.#trusted(reply.header, tally.replies),
      path: learned.path,
      latency,
    };
    tally.replies = null;
    return accepted;
  }

  /** The replies to earlier attempts at the same request still count. */
  #sent({ client, sequence }: Request, now: Micros): void {
    const tally = this.#tallies.get(client);
    if (tally?.sequence !== sequence || tally.replies === null)
      this.#tallies.set(client, { sequence, since: now, replies: [] });
  }

  /** Returns null if there is no vote, and undefined if a traitor has sent one that does not decode. */
  #voteIn(header: ResponseHeader | undefined): Tagged | null | undefined {
    try {
      return header?.vote === undefined ? null : decode(this.#protocol.messages, header.vote);
    } catch (error) {
      if (this.trustsReplicas || !(error instanceof DecodeError)) throw error;
      return undefined;
    }
  }

  /** Only a result that f+1 replicas have sent can be accepted. A new result adds to its own count, and a vote may add to any. */
  #learnAmongTraitors(replies: readonly Reply[], latest: OperationResult | null): Learned<Tagged> | null {
    for (const result of latest === null ? replies.flatMap((reply) => reply.result ?? []) : [latest]) {
      const equal = replies.filter((reply) => reply.result === null || sameResult(reply.result, result));
      if (countSenders(equal, hasResult) <= this.#traitors!) continue;
      if (this.#protocol.learn === undefined) return { reply: equal.find(hasResult)! };
      const learned = this.#protocol.learn(equal, this.#replicas, this.#options);
      if (learned !== null) return learned;
    }
    return null;
  }

  /** Checkers read the header, so it needs f+1 senders too. One that came with another vote may have been rolled back. */
  #trusted(header: ResponseHeader | undefined, replies: readonly Reply[]): ResponseHeader | undefined {
    if (header === undefined || this.#traitors === null) return header;
    return countSenders(replies, (reply) => sameHeader(header, reply.header)) > this.#traitors ? header : undefined;
  }
}
