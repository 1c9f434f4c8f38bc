/**
 * Carries requests of clients to members, and makes no promise that etcd does not make. It knows no sessions: what was
 * asked twice may take effect twice. So a write that may have been taken is never sent again; its client gives it up.
 */
import type { Micros, ReplicaId } from "../../core/ids.ts";
import { keysSeen, type OperationResult } from "../../core/operation.ts";
import type { Seen } from "../../core/read-kind.ts";
import type { Request } from "../../engine/requests.ts";
import type { Reply } from "../../transport/replies.ts";
import type { Channel, CallResult } from "./channel.ts";
import { callOf, isCall, type Answer, type Call } from "./operations.ts";

export interface CourierListener {
  readonly now: Micros;
  /** As a replica answers; `result` null: ask another member. */
  answered(reply: Reply): void;
  /** What became of the client's open request will not be known. */
  abandoned(client: number): void;
  /** The run makes no sense: a member will never take such a request. */
  refused(member: ReplicaId, reason: string): void;
}

/** How long a member that broke a connection is left alone. */
const pause: Micros = 500_000;

interface Errand {
  readonly request: Request;
  readonly to: ReplicaId;
  /** A call that writes is under way. */
  writing: boolean;
  giveUp: () => void;
}

export class Courier {
  readonly #channels: readonly Channel[];
  readonly #prefix: string;
  readonly #listener: CourierListener;
  /** By client. */
  readonly #errands = new Map<number, Errand>();
  readonly #leftAloneUntil: Micros[];

  constructor(channels: readonly Channel[], prefix: string, listener: CourierListener) {
    this.#channels = channels;
    this.#prefix = prefix;
    this.#listener = listener;
    this.#leftAloneUntil = channels.map(() => 0);
  }

  reaches(member: ReplicaId): boolean {
    return this.#listener.now >= this.#leftAloneUntil[member]!;
  }

  /** A client that sends its request again has lost patience with the one that is under way. */
  readonly carry = (to: ReplicaId, request: Request): void => {
    const earlier = this.#errands.get(request.client);
    if (earlier !== undefined) {
      this.#errands.delete(request.client);
      earlier.giveUp();
      if (earlier.writing) return this.#listener.abandoned(request.client);
    }
    const errand: Errand = { request, to, writing: false, giveUp: () => {} };
    this.#errands.set(request.client, errand);
    this.#call(errand, callOf(request.operation, this.#prefix, request.read?.by === "local"));
  };

  #call(errand: Errand, call: Call): void {
    errand.writing = call.writes;
    errand.giveUp = this.#channels[errand.to]!.call<Answer>(call.method, call.message, (outcome) =>
      this.#take(errand, call, outcome),
    );
  }

  #take(errand: Errand, call: Call, outcome: CallResult<Answer>): void {
    if (outcome.type === "answered") {
      const { read, operation } = errand.request;
      const position = Number(outcome.answer.header?.revision ?? 0);
      // A member cannot be told to wait for what its client has seen.
      if (read?.by === "local" && position < read.seen) return this.#call(errand, call);
      const next = call.read(outcome.answer);
      if (isCall(next)) return this.#call(errand, next);
      // The store's revision rises with each write, so it will do as the version of any key.
      return this.#answer(errand, next, { position, mark: 0, versions: keysSeen(operation, next).map(() => position) });
    }
    if (outcome.type === "refused") return this.#listener.refused(errand.to, outcome.reason);
    this.#leftAloneUntil[errand.to] = this.#listener.now + pause;
    if (outcome.type === "untaken" || !call.writes) return this.#answer(errand, null);
    this.#errands.delete(errand.request.client);
    this.#listener.abandoned(errand.request.client);
  }

  #answer({ request: { client, sequence } }: Errand, result: OperationResult | null, seen?: Seen): void {
    this.#errands.delete(client);
    this.#listener.answered({ client, sequence, result, seen });
  }
}
