/** Runs the seeds that find the mutants on the correct code. They reach the states in which known bugs show. */
// @module-tag simulation
import { expect, test } from "vitest";
import { mutants } from "./catalog.ts";
import { mutantSeeds } from "./hunt.ts";
import { controlFindings } from "./hunter.ts";

const recorded = mutants.filter(({ id }) => mutantSeeds.has(id));
const byRun = Map.groupBy(recorded, ({ id, protocol, workload, set, limits }) =>
  JSON.stringify([protocol, workload, set, limits, mutantSeeds.get(id)]),
);
const runs = Array.from(byRun.values(), (alike) => ({
  ids: alike.map(({ id }) => id).join(", "),
  mutant: alike[0],
  seed: mutantSeeds.get(alike[0].id),
}));

test.each(runs)("$mutant.protocol passes seed $seed, which finds $ids", async ({ mutant, seed }) => {
  expect(await controlFindings(mutant, seed)).toEqual([]);
});
