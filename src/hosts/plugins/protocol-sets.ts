/** The names that stand for several built-in protocols in `-p`. Each of those orders commands, and so accepts any workload. */
import { readFileSync } from "node:fs";

const listed = JSON.parse(
  readFileSync(new URL("../../catalog/protocol-sets.json", import.meta.url), "utf8"),
) as Readonly<Record<"all" | "main" | "leaders" | "leaderless", readonly string[]>>;

/** `all` keeps the protocols that it had in the releases, so that existing experiments stay the same. */
export const protocolSets: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({ ...listed, every: [...listed.leaders, ...listed.leaderless].sort() }),
);

/** Returns the names of the sets, separated by commas. */
export const setNames = (): string => [...protocolSets.keys()].join(", ");
