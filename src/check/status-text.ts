/** Formats the status that replicas report about themselves, for messages about stuck or diverged runs. */
import type { Status } from "../sdk/core/protocol.ts";

export const statusText = (status: Status): string =>
  Object.entries(status)
    .map(([name, value]) => `${name} ${value}`)
    .join(", ");

/** Returns one line per replica. A status of null means that the replica is down. */
export const statusLines = (statuses: readonly (Status | null)[]): string[] =>
  statuses.map((status, replica) => `replica ${replica}: ${status === null ? "down" : statusText(status)}`);
