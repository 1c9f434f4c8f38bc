/**
 * Records the seed that finds each mutant and the seed that reaches each rare state, and writes the table of README.md.
 * It keeps the seeds that still work and saves after each search, so it can be interrupted and started again.
 *
 *     node test/mutants/record.ts [ID or protocol ...]
 */
import { readFileSync, writeFileSync } from "node:fs";
import { enableCompileCache } from "node:module";
import { goals, reach, stateSeeds } from "../extras/fuzz/coverage.ts";
import { mutants } from "./catalog.ts";
import { hunt, mutantSeeds } from "./hunt.ts";
import { controlFindings } from "./hunter.ts";
import { page, withTable } from "./table.ts";

// The threads inherit the cache through the environment.
const { directory } = enableCompileCache();
if (directory !== undefined) process.env["NODE_COMPILE_CACHE"] ??= directory;

const only = process.argv.slice(2);
const hunted = mutants.filter(({ bound }) => bound !== null);
const isChosen = ({ id, protocol }: { id: string; protocol: string }): boolean =>
  only.length === 0 || only.includes(id) || only.includes(protocol);

const fail = (error: unknown): void => {
  console.error(String(error));
  process.exitCode = 1;
};

const names = [...mutants, ...goals].flatMap(({ id, protocol }) => [id, protocol]);
for (const name of only.filter((each) => !names.includes(each))) {
  console.error(`${name} is unknown; allowed: the id of a mutant, or a protocol`);
  process.exit(2);
}

writeFileSync(page, withTable(readFileSync(page, "utf8")));

for (const mutant of hunted.filter(isChosen)) {
  try {
    const { seed } = await hunt(mutant);
    if ((await controlFindings(mutant, seed)).length > 0)
      throw new Error(`${mutant.id}: seed ${seed} also fails without the mistake`);
    mutantSeeds.set(mutant.id, seed).save(hunted.map(({ id }) => id));
    console.log(`${mutant.id}: seed ${seed}`);
  } catch (error) {
    fail(error);
  }
}

for (const goal of goals.filter(isChosen)) {
  const { seeds, missed } = await reach(goal);
  stateSeeds.set(goal.id, seeds).save(goals.map(({ id }) => id));
  if (missed.length > 0) fail(`${goal.id}: no seed reaches ${missed.join(", ")}`);
  else console.log(`${goal.id}: all states are reached`);
}
