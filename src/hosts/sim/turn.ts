import type { Micros } from "../../sdk/core/ids.ts";
import { isReadOnly, type OperationResult } from "../../sdk/core/operation.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import { requestBytes, type Request } from "../../sdk/core/request.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { WorkCounter } from "../../cluster/measure/work.ts";
import { costOf, type Costs } from "./costs.ts";
import type { Resume } from "./explain/causes.ts";

interface OutgoingFrame {
  readonly to: NodeId;
  readonly group: GroupId;
  readonly frame: Slice;
  readonly resume: Resume | undefined;
}

interface OutgoingReply {
  readonly group: GroupId;
  readonly client: number;
  readonly sequence: number;
  readonly result: OperationResult | null;
  readonly header: ResponseHeader | undefined;
  readonly resume?: Resume | undefined;
}

/**
 * Charges a node's CPU time turn by turn, and holds back the turn's frames and replies until that time has passed. A
 * crash within the turn loses those, but not the decisions that the turn made or the records of an instant disk.
 */
export class Turn {
  readonly work: WorkCounter;
  readonly #costs: Costs;
  #frames: OutgoingFrame[] = [];
  #replies: OutgoingReply[] = [];
  /** The requests that all finished turns have executed. */
  #executed = 0;
  /** The time of all turns so far. */
  #charged: Micros = 0;
  /** Sums the costs of `query` and `update`. */
  #byOperation = 0;

  constructor(costs: Costs, nodes: number) {
    this.work = new WorkCounter(nodes);
    this.#costs = costs;
  }

  get charged(): Micros {
    return this.#charged;
  }

  requested(request: Request): void {
    this.work.requested(requestBytes(request));
    const { query = 0, update = 0 } = this.#costs;
    if (query + update > 0) this.#byOperation += isReadOnly(request.operation) ? query : update;
  }

  send(to: NodeId, group: GroupId, frame: Slice, resume?: Resume): void {
    this.#frames.push({ to, group, frame, resume });
    this.work.sent(to, frame.end - frame.start);
  }

  reply(reply: OutgoingReply): void {
    this.#replies.push(reply);
    this.work.replied(reply.result);
  }

  /** Ends the turn's work, and returns its time in whole µs. The next turn is charged the remainder. */
  charge(): Micros {
    this.work.endTurn();
    const before = this.#charged;
    this.#charged = Math.floor(costOf(this.#costs, this.work.done) + this.#byOperation);
    return this.#charged - before;
  }

  /** Returns what leaves at the end of the turn, and how many requests the turn has executed. */
  takeOutgoing(): {
    readonly frames: readonly OutgoingFrame[];
    readonly replies: readonly OutgoingReply[];
    readonly executed: number;
  } {
    const { execute } = this.work.done;
    const outgoing = { frames: this.#frames, replies: this.#replies, executed: execute - this.#executed };
    this.#executed = execute;
    this.#frames = [];
    this.#replies = [];
    return outgoing;
  }

  /** Drops what the turn was to send, because the node has crashed. */
  abort(): void {
    this.charge();
    this.takeOutgoing();
  }
}
