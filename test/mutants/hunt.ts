/** Looks for a mutant's mistake, by fuzzing it or by running its hand-written schedule. */
import { Recorded } from "../support/recorded.ts";
import type { Catch } from "./hunter.ts";
import { callMutated, type Check, type Mutant, type Schedule } from "./mutant.ts";

/** This holds the seed that last found each mutant. */
export const mutantSeeds = new Recorded<number>(new URL("seeds.json", import.meta.url));

/** Runs up to `count` seeds from `first` on, until a check fails. */
export const search = (mutant: Mutant, first: number, count: number): Promise<Catch | null> =>
  callMutated(mutant, import.meta.resolve("./hunter.ts"), "firstFailure", mutant, first, count);

/** Returns the distinct checks that failed. */
export const checksOf = ({ findings }: Catch): Check[] => [...new Set(findings.map(({ kind }) => kind))];

/** An edit that uses a name which has since changed fails everything, and shows nothing about the mistake. */
const refuseOutdated = (id: string, failures: readonly string[]): void => {
  const failure = failures.find((text) => /is not (defined|a function|a constructor)/.test(text));
  if (failure !== undefined) throw new Error(`${id}: an edit is out of date: ${failure}`);
};

/** Tries the recorded seed, and then all up to the bound. Throws unless one of the expected checks fails. */
export const hunt = async (mutant: Mutant, recorded = mutantSeeds.get(mutant.id)): Promise<Catch> => {
  const { id, bound, caughtBy } = mutant;
  const isExpected = (found: Catch): boolean => checksOf(found).some((check) => caughtBy.includes(check));
  let found = recorded === undefined ? null : await search(mutant, recorded, 1);
  if (found === null || !isExpected(found)) found = await search(mutant, 1, bound!);
  if (found === null) throw new Error(`${id}: no check failed in ${bound} seeds`);
  const failures = found.findings.map(({ kind, detail }) => `${kind}: ${detail}`);
  refuseOutdated(id, failures);
  if (!isExpected(found)) throw new Error(`${id}: seed ${found.seed} fails only other checks: ${failures.join("; ")}`);
  return found;
};

/** Returns the failures of these schedules with a mutant's edits. Throws if one does not load or does not exist. */
export const scheduleFailures = async (
  mutant: Pick<Mutant, "id" | "edits">,
  schedules: readonly Schedule[],
): Promise<string[]> => {
  const runner = import.meta.resolve("./schedule-runner.ts");
  const failures = await callMutated<string[]>(mutant, runner, "failuresOf", schedules);
  refuseOutdated(mutant.id, failures);
  return failures;
};
