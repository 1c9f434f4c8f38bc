/** Shows the transactions of a simulated or walked load to the coverage and the trace, and lets their clients die. */
import type { Call } from "../../cluster/client/transactions/coordinator.ts";
import type { Death, TransactionWatcher } from "../../cluster/client/transactions/watcher.ts";
import type { Operation } from "../../sdk/core/operation.ts";
import { createRandom } from "../../sdk/core/random.ts";
import { decodeCall, type AttemptId, type CallReply } from "../../sdk/core/transaction-calls.ts";
import type { Recording } from "./checked-shard.ts";

/** Each death leaves an operation whose outcome is unknown, and many of those make a history hard to check. */
const maxDeaths = 4;

/** Lets a client die at this share of the steps of two-phase commit, when it has sent any subset of that step's calls. */
export const randomDeaths = (share: number, seed: number): Death => {
  const random = createRandom(seed, "client deaths");
  let deaths = 0;
  return (calls) => {
    const type = decodeCall(calls[0]!.operation)?.call.type;
    if (type === undefined || type === "write" || deaths === maxDeaths || random.unit() >= share) return null;
    deaths++;
    return calls.filter(() => random.below(2) === 0);
  };
};

const partName = ({ client, attempt }: AttemptId, { range }: Call): string => `${client}.${attempt}@${range}`;

export class WatchedTransactions implements TransactionWatcher {
  readonly #recording: Recording;
  readonly #death: Death | undefined;

  constructor(recording: Recording, death: Death | undefined) {
    this.#recording = recording;
    this.#death = death;
  }

  lastCalls(calls: readonly Call[], index: number): readonly Call[] | null {
    const last = this.#death?.(calls, index) ?? null;
    if (last === null) return null;
    const { coverage } = this.#recording;
    const call = decodeCall(calls[0]!.operation)?.call;
    if (call?.type === "prepare" && last.length > 0) coverage?.reached("client died after a prepare");
    if (call?.type === "decide" && call.commit !== null)
      coverage?.reached(last.length === 0 ? "client died before its decision" : "client died after its decision");
    if (call?.type === "resolve" && last.length < calls.length) coverage?.reached("client died before a resolve");
    return last;
  }

  opened(sessions: number): void {
    this.#recording.trace?.withTransactions(sessions);
  }

  began(operation: Operation, index: number): void {
    const { trace, clock } = this.#recording;
    trace?.began(clock.now, index, operation);
  }

  died(index: number): void {
    const { trace, clock } = this.#recording;
    trace?.died(clock.now, index);
  }

  sent(sent: Call): void {
    const { coverage } = this.#recording;
    const call = coverage && decodeCall(sent.operation)?.call;
    if (call?.type === "resolve") coverage!.prepared.delete(partName(call, sent));
    if (call?.type !== "decide" || call.commit === null) return;
    coverage!.prepared.delete(partName(call, sent));
    coverage!.deciding.set(partName(call, sent), sent.range);
  }

  answered(sent: Call, reply: CallReply): void {
    const { coverage } = this.#recording;
    if (coverage === undefined) return;
    const call = decodeCall(sent.operation)?.call;
    if (reply.type === "expired") coverage.reached("snapshot read whose versions have expired");
    if (reply.type === "locked")
      coverage.reached(sent.at === undefined ? "operation that meets a lock" : "snapshot read that meets a lock");
    if (call?.type === "prepare" && reply.type === "done" && reply.result.ok)
      coverage.prepared.set(partName(call.ticket, sent), sent.range);
    if (call?.type !== "decide" || reply.type !== "decided") return;
    if (call.commit !== null) {
      coverage.deciding.delete(partName(call, sent));
      coverage.reached(reply.commit === null ? "transaction aborted by another" : "commit across ranges");
    } else if (reply.commit !== null) coverage.reached("commit applied by another client");
  }
}
