/**
 * The words that CSV, JSON and the tables of a pipe keep, because scripts read them. Everything else has the names in names.ts.
 * Give a new thing one name, so that this file does not grow.
 */
import type { CheckName } from "../../check/violation.ts";

/** `exactlyOnce` becomes "exactly once". */
export const storedCheckTitle = (name: CheckName): string =>
  name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

const titles: Readonly<Record<string, string>> = {
  conflict: "conflict rate",
  "read-by": "kind of read",
  reads: "share of reads",
  crossGroup: "share of cross-group transactions",
  "replica-cpu": "CPU per replica",
  clients: "clients per site",
  rate: "operations offered per second",
};

/** Returns the title of a varied key. */
export const storedTitleOf = (key: string): string => (Object.hasOwn(titles, key) ? titles[key]! : key);

/** Elsewhere this is "averaged over sites". */
export const storedAveraged = "mean of sites";

/** Elsewhere this is "too close to call". */
export const storedTooClose = "no difference shown";
