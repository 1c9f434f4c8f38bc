/** The liveness check: a scenario's membership changes must complete, and with partitions also its moves and all requests. */
import type { Violation } from "../check/violation.ts";
import type { Excuse } from "../faults/range-liveness.ts";
import { groupName, hasScope } from "../faults/scenario.ts";
import type { Checks, Faults } from "./result.ts";

const at = (ms: number): string => `requested at ${Math.round(ms) / 1000} s`;

const line = (what: string, { stuck, reason }: Excuse) => ({ stuck, text: `${what}: ${reason}` });

/** Returns a sentence for each thing that did not complete. */
export const leftOpen = (faults: Faults | null): { readonly stuck: boolean; readonly text: string }[] => {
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
      line(`${open.requests} request${open.requests === 1 ? "" : "s"} for range ${open.range} got no reply`, open),
    ),
  ];
};

/** Returns no check for a run without partitions that requested no change of members. */
export const livenessOf = (faults: Faults | null): { checks: Pick<Checks, "liveness">; violations: Violation[] } => {
  if (faults?.openChanges === undefined && faults?.openRequests === undefined) return { checks: {}, violations: [] };
  const open = leftOpen(faults);
  const violations = open
    .filter(({ stuck }) => stuck)
    .map(({ text }) => ({ check: "liveness" as const, detail: text }));
  return { checks: { liveness: open.length === 0 || (violations.length === 0 && "unknown") }, violations };
};
