import { readFileSync } from "node:fs";
import { folded } from "../core/spelling.ts";

/** Maps what people commonly call a thing to its name here, because the closest spelling may be something else. */
let otherNames: Readonly<Record<string, string>> | undefined;

/** Returns the end of a refusal: the names if they are few, and otherwise the command that lists their `category`. */
export const allowedNames = (names: readonly string[], category: string, otherwise: string): string =>
  names.join(", ").length <= 60
    ? `allowed: ${names.join(", ")}, or ${otherwise}`
    : `give ${otherwise} or a name from paxbench list ${category}`;

/**
 * Returns " (did you mean raft?)" if `word` is close to one of `names`, begins one or ends a few, and otherwise "". `prefix` is
 * a flag that the name needs.
 */
export const didYouMean = (word: string, names: readonly string[], maxEdits = Infinity, prefix = ""): string => {
  const typed = word.slice(0, 100).toLowerCase();
  otherNames ??= JSON.parse(readFileSync(new URL("../../catalog/other-names.json", import.meta.url), "utf8")) as Record<
    string,
    string
  >;
  const ours = otherNames[folded(typed)];
  if (ours !== undefined && names.includes(ours)) return ` (did you mean ${prefix}${ours}?)`;
  if (typed !== "" && names.includes(`${word}s`)) return ` (did you mean ${prefix}${word}s?)`;
  // The word may name a family. The shortest member is last, because the user would have typed a few more letters.
  const family = names.filter((name) => name.toLowerCase().endsWith(typed)).sort((a, b) => b.length - a.length);
  if (typed.length > 3 && [2, 3].includes(family.length) && family.at(-1)!.length > typed.length)
    return ` (did you mean ${prefix}${family.slice(0, -1).join(", ")} or ${family.at(-1)}?)`;
  const distances = names.map((name) =>
    typed.length > 1 && name.startsWith(typed) ? 1 : editDistance(typed, name.toLowerCase()),
  );
  const least = Math.min(...distances);
  return least <= Math.min(maxEdits, Math.max(1, typed.length / 3)) && typed !== ""
    ? ` (did you mean ${prefix}${names[distances.indexOf(least)]!}?)`
    : "";
};

/** Counts the insertions, deletions, substitutions and swaps of neighbours that turn `a` into `b`. */
const editDistance = (a: string, b: string): number => {
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = rows[i - 1]![j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const swapped = a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1] ? rows[i - 2]![j - 2]! + 1 : Infinity;
      row.push(Math.min(rows[i - 1]![j]! + 1, row[j - 1]! + 1, replaced, swapped));
    }
    rows.push(row);
  }
  return rows[a.length]![b.length]!;
};
