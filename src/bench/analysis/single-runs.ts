/** Chooses the flag that would rank live runs which have too few repeats. */
import { withoutOwner } from "../../sdk/core/setting.ts";
import type { RunResult } from "../result/result.ts";
import { enoughFailures } from "./elections.ts";
import { waitsForDistances } from "./lead.ts";

export const flagThatRanks = (isSimulated: boolean): string =>
  isSimulated ? "--transport sim" : `--repeat ${enoughFailures}`;

/** The simulator has none of these settings. */
export const isAboutMachine = (key: string): boolean =>
  ["connections", "generators", "tuning", "transport", "replica-cpu"].includes(withoutOwner(key));

/** Returns whether faults or distances decided a live run. The simulator models both in far less time. */
export function canBeSimulated(run: RunResult): boolean {
  const { machine, external, replicaCpu, scenario, varied, nonDefault } = run;
  const isOurs = machine !== null && !external && !replicaCpu;
  return (
    isOurs && !Object.keys({ ...varied, ...nonDefault }).some(isAboutMachine) && (!!scenario || waitsForDistances(run))
  );
}
