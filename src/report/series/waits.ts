/** Says what the longest wait leaves out, and what it includes. Answers, tables and figures share these sentences. */
import { cutOffIn, waitedSitesIn } from "../../bench/result/metric.ts";
import { outageIn } from "../../bench/result/outage.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { plural } from "../../sdk/core/lists.ts";
import { duration } from "../text.ts";

/** Returns "2 sites" or "1 to 2 sites", or "" if none of the runs has cut one off. */
export function cutOffText(runs: readonly RunResult[]): string {
  const counts = runs.map(cutOffIn);
  const [least, most] = [Math.min(...counts), Math.max(0, ...counts)];
  return most === 0 ? "" : (least < most ? `${least} to ` : "") + plural(most, "site");
}

/** Returns whether a client's repeat after a timeout has ended the longest wait of a run that went on serving. */
export const includesTimeout = (run: RunResult): boolean =>
  waitedSitesIn(run).some((site) => site.maxIncludesTimeout && site.latencyMs.response.max === run.longestWaitMs) &&
  outageIn(run) === null;

/** `whose` says which series have these runs. */
export function timeoutText(runs: readonly RunResult[], whose: string): string {
  const least = Math.min(...runs.map(({ failureDetection }) => failureDetection?.clientTimeoutMs ?? Infinity));
  const length = least < Infinity ? ` of at least ${duration(least)}` : "";
  return `The longest wait includes the clients' timeout${length}, because it ended only when a client repeated its request: ${whose}`;
}
