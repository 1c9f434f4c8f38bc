/** Guesses which operations went through the same server. The search tries their order first, and no verdict depends on it. */
import type { Interval } from "./model.ts";

/** An operation may say who called it and when it returned, as those of a history do. */
type Answer = Interval & { readonly client?: unknown; readonly returnedAt?: unknown };

const maxServers = 16;
/** A number of servers must explain this share of the neighbours more than chance would. */
const minExcess = 0.2;

/** Returns for each of the operations, which are in return order, the previous one of its server, or -1. */
export const queuesOf = (operations: readonly Answer[]): Int32Array => {
  const servers = countServers(operations);
  const last = new Int32Array(servers).fill(-1);
  const previous = new Int32Array(operations.length);
  operations.forEach((operation, i) => {
    const server = clientOf(operation) % servers;
    previous[i] = last[server]!;
    last[server] = i;
  });
  return previous;
};

const clientOf = ({ client }: Answer): number => (typeof client === "number" ? client >>> 0 : 0);

/**
 * Clients are usually assigned to servers in turn, and neighbouring answers of one instant are usually from one batch. So
 * the number of servers divides most distances between their clients. Without such evidence, all count as one server.
 */
const countServers = (operations: readonly Answer[]): number => {
  const distances: number[] = [];
  for (let i = 1; i < operations.length; i++) {
    const [before, after] = [operations[i - 1]!, operations[i]!];
    if (typeof after.returnedAt === "number" && after.returnedAt === before.returnedAt)
      distances.push(Math.abs(clientOf(after) - clientOf(before)));
  }
  let [best, most] = [1, minExcess];
  for (let servers = 2; servers <= maxServers; servers++) {
    let explained = 0;
    for (const distance of distances) if (distance % servers === 0) explained++;
    const excess = explained / distances.length - 1 / servers;
    if (excess > most) [best, most] = [servers, excess];
  }
  return best;
};
