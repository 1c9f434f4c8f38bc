/**
 * Measures how soon the short walks find known mistakes:
 *
 *     npm run bench -- search [--only ID,…] [--starts 5] [--seeds 100]
 *
 * From each of several first seeds, it makes the walks of `--seeds` seeds, as `paxbench test` does from seed 1. It prints the
 * walks and the CPU time until the first failure, or a dash if all passed. To measure another version, copy this file and
 * test/mutants into its checkout.
 */
import { parseArgs } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { mutants } from "../mutants/catalog.ts";
import type { Effort } from "../mutants/hunter.ts";
import { callMutated } from "../mutants/mutant.ts";
import { stableLeader } from "../mutants/stable-leader.ts";
import { synod } from "../mutants/synod.ts";

const withLeader = ["O-14", "O-23", "R-1", "R-3b", "R-17a", "R-23", "MP-6", "MP-17", "MP-21"];
const withoutLeader = ["E-9a", "AT-7"];
const usual = [...stableLeader.map(({ id }) => id), ...withLeader, ...withoutLeader, ...synod.map(({ id }) => id)];

const { values } = parseArgs({
  options: {
    only: { type: "string", default: usual.join() },
    starts: { type: "string", default: "5" },
    seeds: { type: "string", default: "100" },
  },
});
const [starts, seeds] = (["starts", "seeds"] as const).map((flag) => {
  if (!/^[1-9]\d*$/.test(values[flag]))
    throw new UsageError(`--${flag} ${values[flag]}: allowed: a whole number from 1`);
  return Number(values[flag]);
}) as [number, number];
const chosen = values.only.split(",").map((id) => {
  const mutant = mutants.find((each) => each.id === id);
  if (mutant === undefined) throw new UsageError(`--only ${id}: allowed: ids from test/mutants/README.md`);
  return mutant;
});
const firstSeeds = Array.from({ length: starts }, (_, start) => 1 + start * seeds);

const cellOf = ({ isFound, walks, cpuMs }: Effort): string =>
  isFound ? `${walks.toLocaleString("en-US")} in ${(cpuMs / 1000).toFixed(1)} s` : "–";

const print = (cells: readonly string[]): void => console.log(`| ${cells.join(" | ")} |`);

print(["mistake", ...firstSeeds.map((first) => `from seed ${first}`), "found"]);
for (const mutant of chosen) {
  const hunter = import.meta.resolve("../mutants/hunter.ts");
  const efforts = await callMutated<Effort[]>(mutant, hunter, "shortWalkEfforts", mutant, firstSeeds, seeds);
  print([mutant.id, ...efforts.map(cellOf), `${efforts.filter(({ isFound }) => isFound).length} of ${starts}`]);
}
