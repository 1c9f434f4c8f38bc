/** The client that requests membership changes of a live cluster, with real timers and a client number of its own. */
import { Operator, type OperatorHost } from "../../../cluster/client/operator.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Members, Reply } from "../../../sdk/core/replies.ts";
import { firstOperator, randomClientOffset } from "../client-numbers.ts";
import { type ConfChangeRequest } from "../node/members.ts";

/** How an operator reaches the replicas of a live cluster. */
export interface LiveOperatorHost extends Pick<OperatorHost, "reachable" | "changeRequested" | "changeCompleted"> {
  /** Sends the request to a replica, which reports the members and later the request's outcome. */
  ask(replica: ReplicaId, change: ConfChangeRequest): void;
}

const now = (): Micros => Math.round(performance.now() * 1000);

export class LiveOperator extends Operator {
  /** The number is random, because the cluster may still have the sessions of earlier operators. */
  readonly #number: number;

  /** Replicas are tried in this `order`, as far as they are members. */
  constructor(
    order: readonly ReplicaId[],
    { members, changes }: Members,
    requestTimeout: Micros,
    host: LiveOperatorHost,
  ) {
    const number = firstOperator + randomClientOffset();
    let timer: NodeJS.Timeout | undefined;
    super(number, order, members, requestTimeout, {
      get now(): Micros {
        return now();
      },
      reachable: (replica) => host.reachable(replica),
      ask: (replica, sequence, wanted) => host.ask(replica, { client: number, sequence, members: wanted }),
      setTimer: (delay) => {
        clearTimeout(timer);
        timer = setTimeout(() => this.timer(), delay / 1000);
      },
      clearTimer: () => clearTimeout(timer),
      changeRequested: (before: ReplicaSet, after: ReplicaSet) => host.changeRequested?.(before, after),
      changeCompleted: () => host.changeCompleted(),
    });
    this.#number = number;
    this.membersChanged(members, changes);
  }

  /** Takes a reply to any operator, and ignores those to others. */
  replied({ client, sequence, result }: Reply): void {
    if (client === this.#number) this.reply(sequence, result);
  }
}
