/** Runs the linearizability checker that this thread has loaded, from the lines of a history to the verdict. */
import { HistoryReader } from "../../src/check/history-reader.ts";
import { checkLinearizability } from "../../src/check/linearizability/check.ts";
import { kv } from "../../src/check/linearizability/kv.ts";
import type { Case } from "./checker-cases.ts";

const verdictOf = ({ lines, deadline, memory }: Case): unknown => {
  const reader = new HistoryReader();
  reader.read("case", lines);
  reader.end();
  let readings = 0;
  return checkLinearizability(reader.operations, kv, { clock: () => readings++, deadline, memory }).linearizable;
};

/** Returns the first case that the checker gets wrong, or throws on. */
export const firstWrong = (cases: readonly Case[]): string | undefined =>
  cases.find((each) => {
    try {
      return verdictOf(each) !== each.verdict;
    } catch {
      return true;
    }
  })?.name;
