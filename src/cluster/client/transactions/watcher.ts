import type { Operation } from "../../../sdk/core/operation.ts";
import type { CallReply } from "../../../sdk/core/transaction-calls.ts";
import type { Call } from "./coordinator.ts";

/**
 * Gets the calls that a client is about to send. It returns null to let the client live, or else those of the calls that the client
 * still sends before it dies. They are repeated until they are answered, because a session must have no gaps.
 */
export type Death = (calls: readonly Call[], index: number) => readonly Call[] | null;

/** Lets a simulation follow the transactions of a load, and end their clients. */
export interface TransactionWatcher {
  readonly lastCalls: Death;
  /** The load has this many sessions that begin operations; see clients.ts. */
  opened(sessions: number): void;
  began(operation: Operation, index: number): void;
  sent(call: Call): void;
  answered(call: Call, reply: CallReply): void;
  died(index: number): void;
}
