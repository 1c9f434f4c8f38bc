/** The names that stand for several built-in protocols in `-p`. Each of those orders commands, and so accepts any workload. */
import { readFileSync } from "node:fs";

const { calibrated, ...listed } = JSON.parse(
  readFileSync(new URL("../../catalog/protocol-sets.json", import.meta.url), "utf8"),
) as Readonly<Record<"calibrated" | "main" | "leaders" | "leaderless", readonly string[]>>;

/** These are the protocols that `calibrate` measures without `-p`. They are no set that `-p` takes. */
export const calibratedByDefault = calibrated;

const all = [...listed.leaders, ...listed.leaderless].sort();

export const protocolSets: ReadonlyMap<string, readonly string[]> = new Map(Object.entries({ all, ...listed }));

/** Returns the names of the sets, separated by commas. */
export const setNames = (): string => [...protocolSets.keys()].join(", ");
