/**
 * The ranges of client numbers on a live cluster. Replicas keep a session for each number, so runs, gateways and
 * operators that share a cluster must never use the same one.
 *
 *   from 0       the clients of runs
 *   from 2^49    the clients of gateways
 *   from 2^50    operators, which request membership changes
 *   from 2^51    the agents of nodes (sdk/core/ranges.ts)
 */
import { randomInt } from "node:crypto";

export { firstGatewayClient, firstOperator } from "../../sdk/core/ranges.ts";

/** A run has at most this many clients, which is as many as a ledger can tell apart. */
export const maxClients = 2 ** 21;

/** Returns where a new user of a range begins within it. It is random, because users do not know of each other. */
export const randomClientOffset = (below: (limit: number) => number = randomInt): number => below(2 ** 48 - 1);
