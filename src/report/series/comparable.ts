/** Decides which runs a report may compare, by their conditions. */
import { type Conditions, conditions } from "../../bench/result/conditions.ts";
import { readByIn, type RunResult } from "../../bench/result/result.ts";
import { distinct } from "../../sdk/core/lists.ts";

/** A protocol that lacks the chosen kind of read keeps its own, and an external system decides all of these itself. */
const ownChoices = ["read-by", "durability", "leader"];

/**
 * Returns the run under whose conditions `run` is compared. The protocols of one command belong in one answer, so those that
 * could not follow a flag join one that did. `siblings` are the runs of its result.
 */
export function representativeOf(run: RunResult, siblings: readonly RunResult[]): RunResult {
  if (!run.ownReads && !run.external) return run;
  const peers = siblings.filter(
    (other) =>
      !other.ownReads &&
      (readByIn(other) === "local") === (readByIn(run) === "local") &&
      varying([run.varied ?? {}, other.varied ?? {}]).length === 0 &&
      varying([run, other].map(conditions)).every((key) => ownChoices.includes(key)),
  );
  return peers.find(({ external }) => !external) ?? peers[0] ?? run;
}

/**
 * Returns the conditions under which a run appears in figures. An external system has its own durability, which its
 * title states, so it joins our runs that match in everything else. A protocol that uses its own default kind of read
 * joins the others that use theirs, which is the log.
 */
export function comparedUnder(run: RunResult, runs: readonly RunResult[]): Conditions {
  const own = conditions(run);
  if (run.ownReads) {
    const logged = { ...own, "read-by": "log" };
    const explicit = runs.filter((other) => !other.ownReads).map(conditions);
    const has = (wanted: Conditions): boolean => explicit.some((others) => varying([wanted, others]).length === 0);
    return has(own) && !has(logged) ? own : logged;
  }
  if (!run.external) return own;
  const alike = runs.filter((other) => !other.external).map((other) => comparedUnder(other, runs));
  const alikeBut = (...keys: string[]) =>
    alike.find((others) => varying([own, others]).every((key) => keys.includes(key)));
  // An external system cannot read through its log, so its usual reads are compared with our log reads.
  const logged = readByIn(run) === "local" ? undefined : alikeBut("durability", "read-by");
  return alikeBut("durability") ?? (logged?.["read-by"] === "log" ? logged : own);
}

/** Returns the keys whose values differ among these conditions. */
export function varying(all: readonly Conditions[]): string[] {
  const keys = distinct(all.flatMap((one) => Object.keys(one)));
  return keys.filter((key) => distinct(all.map((one) => one[key])).length > 1);
}
