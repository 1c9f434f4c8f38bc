/** Finds the faults, the operator's requests and the elections that a figure marks, and words them for its caption. */
import { bandsOf, type NodesOf } from "../../cluster/faults/bands.ts";
import { changesMembers, groupName, hasScope, isClusterWide, isMaintenance } from "../../cluster/faults/scenario.ts";
import { tenuresOf } from "../../bench/result/leaders.ts";
import { maintenanceText } from "../../bench/result/maintenance.ts";
import { isManagerIn } from "../../bench/result/partitions.ts";
import type { RunResult } from "../../bench/result/result.ts";
import { faultInWords, replicaText } from "../faults.ts";
import { distinct } from "../../sdk/core/lists.ts";
import { hasSites } from "../series/names.ts";

interface Marked {
  /** In seconds. */
  readonly from: number;
  readonly until: number;
  readonly text: string;
}

type Events = Readonly<Record<"faults" | "requests" | "elections", Marked[]>>;

export function eventsIn(run: RunResult): Events {
  const { faults, replicas, durationMs } = run;
  const nameOf = namerOf(run);
  const marked = (fromMs: number, toMs: number | null, text: string, isDone = true): Marked => ({
    from: fromMs / 1000,
    until: Math.min(toMs ?? durationMs, durationMs) / 1000,
    text: isDone ? text : `${text} (not done)`,
  });
  const events = (faults?.events ?? []).map(({ atMs, fault }) => ({ at: atMs * 1000, fault }));
  const end = durationMs * 1000;
  return {
    faults: bandsOf(events, replicas, end, nodesIn(run))
      .filter(({ fault, from }) => !ends.has(fault.type) && !(faults?.changes && changesMembers(fault)) && from < end)
      .filter(({ fault }) => !isMaintenance(fault) && fault.type !== "move")
      .map(({ fault, from, until }) => marked(from / 1000, until / 1000, faultInWords(fault, nameOf))),
    requests: [
      ...(faults?.changes ?? []).map(({ after, fromMs, toMs, carriedOut, ...scope }) => {
        const whose = hasScope(scope) ? ` of ${groupName(scope)}` : "";
        return marked(fromMs, toMs, `change the members${whose} to ${after.join(", ")}`, carriedOut);
      }),
      ...(faults?.moves ?? []).map(({ range, target, fromMs, toMs }) =>
        marked(fromMs, toMs, `move range ${range} to partition ${target}`, toMs !== null),
      ),
      ...(faults?.maintenance ?? []).map(({ type, replica, fromMs, toMs, done, ...scope }) => {
        const name = hasScope(scope) ? replicaText(replica, scope) : nameOf(replica);
        return marked(fromMs, toMs, maintenanceText(type, name), done);
      }),
    ].sort((a, b) => a.from - b.from),
    elections: tenuresOf(run).flatMap(({ atMs, replica }) => (atMs > 0 ? marked(atMs, atMs, nameOf(replica)) : [])),
  };
}

/** A machine has one name in a caption. It is that of its site, unless a step lists replicas by their numbers. */
function namerOf(run: RunResult): (replica: number) => string {
  const { faults, sites, replicas } = run;
  const hasNumbers = faults?.events.some(
    ({ fault }) => !ends.has(fault.type) && ("peers" in fault || hasScope(fault) || changesMembers(fault)),
  );
  const names = !hasSites(run) || hasNumbers || sites.length !== replicas ? [] : sites;
  return (replica) => names[replica]?.site ?? `replica ${replica}`;
}

/** A sentence names at most this many events, and counts the others. */
const mostNamed = 4;

/** Returns a sentence for each kind of mark that has a start. Each series has one run in the figure. */
export function eventNotes(
  series: readonly { readonly name: string; readonly run: RunResult }[],
  starts: Partial<Record<keyof Events, string>>,
): string[] {
  const all = series.map(({ name: label, run }) => ({ label, ...eventsIn(run) }));
  const sentence = (kind: keyof Events, start: string): string[] => {
    const texts = distinct(all.flatMap((one) => one[kind].map(({ text }) => text)));
    const named = texts.slice(0, mostNamed).map((text) => {
      const labels = all.flatMap((one) => (one[kind].some((event) => event.text === text) ? one.label : []));
      return labels.length === all.length ? text : `${text} (${labels.join(", ")})`;
    });
    if (texts.length > mostNamed) named.push(`and ${texts.length - mostNamed} more`);
    return texts.length === 0 ? [] : [`${start}: ${named.join("; ")}.`];
  };
  return Object.entries(starts).flatMap(([kind, start]) => sentence(kind as keyof Events, start));
}

/** Returns undefined without partitions. */
function nodesIn(run: RunResult): NodesOf | undefined {
  const { partitions = [], partitioning } = run;
  if (partitions.length < 2) return undefined;
  const all = [...partitioning!.nodes.keys()];
  return (fault) => {
    if (isClusterWide(fault)) return all;
    return fault.manager
      ? all.filter((node) => isManagerIn(run, node))
      : (partitions[fault.partition ?? 0]?.nodes ?? []);
  };
}

const ends: ReadonlySet<string> = new Set(["restart", "heal"]);
