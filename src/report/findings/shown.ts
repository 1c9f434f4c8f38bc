/** Says in sentences what the checks have shown of runs in which none failed. It claims only what a run has checked. */
import type { RunResult } from "../../bench/result/result.ts";
import { stalenessOf } from "../../bench/analysis/skipped-checks.ts";
import type { CheckName } from "../../check/violation.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { number } from "../text.ts";
import { exceptStaleness, skipOf } from "../verdict.ts";
import { capitalized, list } from "./words.ts";

type Runs = readonly RunResult[];

/** A sentence names its runs unless it holds for `all`. It counts each run of which it is true, whatever its other checks say. */
export function shownBy(runs: Runs, all = runs): string[] {
  const byTitle = Map.groupBy(runs, ({ title }) => title);
  const others = all.filter((run) => !runs.includes(run));
  const states = [...Map.groupBy(byTitle.values(), (own) => stateClaim(own, ""))].map(([claim, own]) => [
    ...own.flat(),
    ...others.filter((run) => stateClaim([run], "") === claim),
  ]);
  const unrefuted = others.filter(({ checks }) => checks.linearizable !== false && checks.serializable !== false);
  const histories = [...Map.groupBy(runs, (run) => historyClaim(run, ""))].map(([claim, own]) => [
    ...own,
    ...unrefuted.filter((run) => historyClaim(run, "") === claim),
  ]);
  const claims = [
    ...states.map((own) => [own, stateClaim(own, replicasOf(own))] as const),
    ...histories.map((own) => [own, historyClaim(own[0]!, sizeOf(own))] as const),
  ];
  return claims.flatMap(([own, claim]) => {
    // After a sentence on some protocols, the next one would seem to be about the same ones.
    const scope = scopeOf(own, all) || (states[0]!.length < all.length ? "in all runs, " : "");
    return claim === "" ? [] : `${capitalized(scope + claim)}.`;
  });
}

function scopeOf(some: Runs, all: Runs): string {
  if (some.length === all.length) return "";
  const titles = distinct(some.map(({ title }) => title));
  const isWhole = all.filter(({ title }) => titles.includes(title)).length === some.length;
  return isWhole ? `in ${list(titles)}, ` : `in ${some.length} of ${all.length} runs, `;
}

/** Replicas that were down at the end, and Byzantine ones, are not checked. */
function replicasOf(runs: Runs): string {
  const correct = runs.some(({ traitors }) => traitors?.replicas.length) ? "correct " : "";
  const surviving = runs.some(({ gone }) => gone.length > 0) ? "surviving " : "";
  return `the ${surviving}${correct}replicas${runs.some(({ partitions }) => partitions?.[1]) ? " of each partition" : ""}`;
}

function stateClaim(runs: Runs, replicas: string): string {
  const held = (check: CheckName): boolean => runs.every(({ checks }) => checks[check] === true);
  const faults = [held("durable") && "lost", held("exactlyOnce") && "applied twice"].filter(Boolean).join(" or ");
  if (!held("converged") || runs.every((run) => run.replicas === 1)) return faults && `no write was ${faults}`;
  return `${replicas} ended in the same state${faults && `, with no write ${faults}`}`;
}

function sizeOf(runs: Runs): string {
  const least = number(Math.min(...runs.map(({ sample }) => sample?.operations ?? 0)));
  return runs.length > 1 ? `at least ${least} operations per run` : `${least} operations`;
}

/** Readers take ✓ to mean linearizable, so the sentence always says how much of that was checked. */
function historyClaim(run: RunResult, size: string): string {
  const skip = skipOf(run, "linearizable");
  const subject = run.sample ? `a sample of ${size} after the load` : "the whole history";
  const isSerializable = run.checks.serializable === true;
  if (isSerializable && stalenessOf(run) > 0) return `${subject} was serializable, ${exceptStaleness}`;
  if (skip !== null) return `linearizability ${skip.applies ? "was not checked" : "is not promised"} (${skip.why})`;
  return `${subject} was linearizable${isSerializable ? " and serializable" : ""}`;
}
