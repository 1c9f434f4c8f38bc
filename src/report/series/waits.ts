/** Says what the longest wait leaves out, and what it includes. Answers, tables and figures share these sentences. */
import { cutOffIn, waitedSitesIn } from "../../bench/result/metric.ts";
import { outageIn } from "../../bench/analysis/outage.ts";
import type { RunResult, SiteResult } from "../../bench/result/result.ts";
import { rangeText } from "../../sdk/core/lists.ts";
import { duration } from "../text.ts";

export const cutOffSitesIn = ({ sites }: RunResult): SiteResult[] => sites.filter(({ cutOff }) => cutOff);

/** Returns "2 sites" or "1 or 2 sites", or "" if the runs have cut off no site but the target of the fault. */
export function cutOffText(runs: readonly RunResult[]): string {
  const counts = rangeText(runs.map((run) => cutOffSitesIn(run).length));
  return runs.some(cutOffIn) ? `${counts} ${counts === "1" ? "site" : "sites"}` : "";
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
