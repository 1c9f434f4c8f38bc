/** The liveness check: a scenario's membership changes must complete, and with partitions also its moves and all requests. */
import type { Evidence } from "../../check/violation.ts";
import type { Excuse } from "../../cluster/faults/liveness.ts";
import { groupName, hasScope } from "../../cluster/faults/scenario.ts";
import type { Faults } from "../result/result.ts";
import { plural } from "../../sdk/core/lists.ts";

const at = (ms: number): string => `requested at ${Math.round(ms) / 1000} s`;

const line = (what: string, { stuck, cause, reason }: Excuse) => ({ stuck, cause, text: `${what}: ${reason}` });

/** Returns a sentence for each thing that did not complete. */
export const leftOpen = (faults: Faults | null): ReturnType<typeof line>[] => {
  const { openChanges = [], moves = [], openRequests = [] } = faults ?? {};
  return [
    ...openChanges.map((change) => {
      const members = `${change.before.join(" ")} → ${change.after.join(" ")}`;
      const where = hasScope(change) ? ` in ${groupName(change)}` : "";
      return line(`the change of members ${members}${where}, ${at(change.sinceMs)}, did not complete in time`, change);
    }),
    ...moves.flatMap(({ range, target, fromMs, open }) =>
      open ? [line(`the move of range ${range} to partition ${target}, ${at(fromMs)}, did not complete`, open)] : [],
    ),
    ...openRequests.map((open) =>
      line(`${plural(open.requests, "request")} for range ${open.range} got no reply`, open),
    ),
  ];
};

/** Returns null for a run without partitions that requested no change of members. `completed` counts the run's requests. */
export const livenessOf = (faults: Faults | null, completed: number): Evidence | null => {
  if (faults?.openChanges === undefined && faults?.openRequests === undefined) return null;
  const open = leftOpen(faults);
  const violations = open
    .filter(({ stuck }) => stuck)
    .map(({ text }) => ({ check: "liveness" as const, detail: text }));
  const { changes = [], moves = [], openRequests } = faults;
  const liveness = changes.length + moves.length + (openRequests === undefined ? 0 : completed);
  return { violations, examined: open.length === 0 ? { liveness } : {} };
};
