/** Checks that scans cross the bounds of ranges. A history has one operation for each range that a scan reads. */
import type { HistoryOperation } from "./history.ts";
import type { Violation } from "./violation.ts";

/**
 * Returns a violation if a scan reached the end of its range below its limit, and its client went on to something else. A
 * client's last operation proves nothing: the history may be cut there, or omit a next part that failed or never returned.
 * Clients retry a part until the run ends, so none fails earlier.
 */
export const checkScansContinue = (operations: readonly HistoryOperation[]): Violation[] => {
  for (const own of Map.groupBy(operations, ({ client }) => client).values()) {
    for (const [index, scan] of own.entries()) {
      if (scan.f !== "scan" || scan.end === undefined || scan.result === null) continue;
      const [left, next] = [scan.value - scan.result.length, own[index + 1]];
      if (left <= 0 || next === undefined || (next.f === "scan" && next.key === scan.end && next.value === left))
        continue;
      const detail = `client ${scan.client}: a scan from ${JSON.stringify(scan.key)} had room for ${left} more keys at the end of its range, and did not continue at ${JSON.stringify(scan.end)}`;
      return [{ check: "linearizable", detail }];
    }
  }
  return [];
};
