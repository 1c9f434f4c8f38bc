/** Names the clients in a witness as the system under test knows them, so that its logs can be searched for them. */
import type { HistoryOperation } from "../history.ts";
import { processStep } from "../recorded-history.ts";

export interface NamedClient {
  readonly name: string;
  /** Each node has sent the client's replies from the time `since` on, in ns, until the next one took over. */
  readonly repliers: readonly { readonly since: number; readonly node: string }[];
}

/** The list has a place for each client. One that gives up an operation goes on as the process that is `length` higher. */
export type Callers = readonly (NamedClient | undefined)[];

/** The processes that a sample makes up have no client. */
export const clientOf = (process: number, callers: Callers = []): NamedClient | undefined =>
  process < processStep ? callers[process % callers.length] : undefined;

/** Returns, for example, `c4 via n1`, or `process 15` if the client has no name. */
export const callerOf = ({ client, returnedAt }: HistoryOperation, callers?: Callers): string => {
  const named = clientOf(client, callers);
  if (named === undefined) return `process ${client}`;
  const replier = named.repliers.findLast(({ since }) => returnedAt !== null && since <= returnedAt);
  return replier === undefined ? named.name : `${named.name} via ${replier.node}`;
};
