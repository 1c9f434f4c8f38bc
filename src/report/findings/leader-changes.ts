/** The finding about runs in which the leader changed. */
import { leaderName, tenuresOf } from "../../bench/result/leaders.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { distinct } from "../list.ts";
import { duration } from "../text.ts";
import type { Finding } from "./finding.ts";
import type { Entry } from "./points.ts";
import { list } from "./words.ts";

/** With more leaders in a run, only the last one is named. */
const maxNamed = 4;

/** Names the new leaders of each series, because latencies by site depend on where the leader is. */
export function leaderChanges(entries: readonly Entry[]): Finding[] {
  const parts = entries.flatMap(({ name, runs }) => {
    const changed = runs.filter((run) => tenuresOf(run).length > 0);
    if (changed.length === 0) return [];
    if (runs.length === 1) return [`${name} ${changesIn(runs[0]!)}`];
    const last = distinct(changed.map(({ leaders }) => leaderName(leaders!.at(-1)!)));
    return [`${name} in ${changed.length} of ${runs.length} runs, last to ${list(last, "or")}`];
  });
  return parts.length === 0 ? [] : [{ text: `The leader changed: ${parts.join("; ")}.`, exact: "" }];
}

function changesIn(run: RunResult): string {
  const changes = tenuresOf(run)
    .filter(({ site }, index) => index > 0 || site !== run.leader)
    .map((each) => `to ${leaderName(each)} ${each.atMs === 0 ? "in the warm-up" : `at ${duration(each.atMs)}`}`);
  return changes.length > maxNamed
    ? `${changes.length} times, last ${changes.at(-1)}`
    : `from ${run.leader} ${list(changes)}`;
}
