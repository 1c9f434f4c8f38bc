/** Each mistake here needs one kind of short walk: a duel, recoveries, lives, or one with snapshots. Without it, it is found late or never. */
// @module-tag simulation
import { expect, test } from "vitest";
import { mutants } from "../../mutants/catalog.ts";
import { checksOf, mutantSeeds, search } from "../../mutants/hunt.ts";

test.each([
  ["E-32", 2],
  ["AT-12", 2],
  ["TE-23", 2],
  ["E-9c", 2],
  ["RD-12", 2],
  ["SN-3", 2],
  ["SN-1", 15],
])("the short walks find %s within %i seeds, without options that aim at it", async (id, seeds) => {
  const mutant = mutants.find((each) => each.id === id);
  const plain = { ...mutant, set: {}, limits: { mode: "short" } } as const;
  // Any seed up to the bound will do, so the search begins with the recorded one.
  const first = mutantSeeds.get(id) <= seeds ? mutantSeeds.get(id) : 1;
  const found = (await search(plain, first, seeds - first + 1)) ?? (await search(plain, 1, first - 1));
  expect(found).not.toBeNull();
  expect(mutant.caughtBy).toEqual(expect.arrayContaining(checksOf(found)));
});
