import { expect, test } from "vitest";
import { errorFor } from "../../../src/extras/testing/case.ts";
import { suiteOf } from "../../../src/extras/testing/cases.ts";
import { between, inTurns, spread } from "../../../src/extras/testing/order.ts";
import { TurnRunner, verdictsOf } from "../../../src/extras/testing/verdicts.ts";
import { protocolSuite } from "paxbench/testing";

/** Runs a search of three seeds, with a fixed case after each of the first two. `acts` says what happens in which turn. */
const outcomeOf = async (acts, awaitsInstall = false) => {
  const runner = new TurnRunner();
  const ran = [];
  const caseOf = (name, seeds?) => ({
    name,
    seeds,
    async run(seed) {
      ran.push(seeds ? `${name} ${seed}` : name);
      acts[ran.at(-1)]?.(runner);
    },
  });
  const turns = inTurns([...spread(1, caseOf("search", 3)), ...between(1, 3, [caseOf("a"), caseOf("b")])]);
  return { ran, verdicts: await Array.fromAsync(verdictsOf(turns, (turn) => runner.run(turn), awaitsInstall)) };
};

const finds =
  (kind, text = kind) =>
  () => {
    throw errorFor([{ kind }], text);
  };
const passed = (name, remarks = []) => ({ name, failure: null, remarks });

const says = (text) => (runner) => runner.onRemark(text);

test("a search gets its verdict after its last turn, with the remarks of all", async () => {
  expect(await outcomeOf({ "search 1": says("x"), "search 2": says("y"), "search 3": says("x") })).toEqual({
    ran: ["search 1", "a", "search 2", "b", "search 3"],
    verdicts: [passed("a"), passed("b"), passed("search", ["x", "y"])],
  });
});

test("a violation of safety ends the test, and a search that has only begun gets no verdict", async () => {
  expect(await outcomeOf({ a: finds("agreement", "liveness: so says the text") })).toEqual({
    ran: ["search 1", "a"],
    verdicts: [{ name: "a", failure: "liveness: so says the text", remarks: [] }],
  });
});

test.each(["liveness", "converged", "progress", "exception"])("a failure of %s ends only its case", async (kind) => {
  expect(await outcomeOf({ "search 1": finds(kind, "agreement: so says the text") })).toEqual({
    ran: ["search 1", "a", "b"],
    verdicts: [{ name: "search", failure: "agreement: so says the text", remarks: [] }, passed("a"), passed("b")],
  });
});

const remarksOf = async (acts) => (await outcomeOf(acts, true)).verdicts.flatMap(({ remarks }) => remarks);

test("snapshots get a remark only if all cases have passed without installing one", async () => {
  expect(await remarksOf({})).toEqual([expect.stringContaining("`tries`")]);
  for (const act of [(runner) => runner.onInstall(), finds("liveness"), finds("ledger")])
    for (const turn of ["a", "search 3"]) expect(await remarksOf({ [turn]: act })).toEqual([]);
});

test("the short walks and the random faults begin before the first crash, and long before the slow cases", async () => {
  const { turns } = await suiteOf({ protocol: "raft", options: {}, seeds: 50 }, new TurnRunner());
  const placeOf = (words, seed = 1) => turns.findIndex(({ of, first }) => of.name.includes(words) && first === seed);
  for (const search of ["short walks", "random faults"]) {
    expect(placeOf(search)).toBeGreaterThan(0);
    expect(placeOf(search)).toBeLessThan(placeOf("dies"));
    expect(placeOf(search, 15)).toBeLessThan(Math.min(placeOf("progress"), placeOf("link patterns")));
  }
});

test.each([1, 50, 12_345])("with %d seeds, each seed of a search has exactly one turn", async (seeds) => {
  const { turns } = await suiteOf({ protocol: "raft", options: {}, seeds }, new TurnRunner());
  for (const [of, own] of Map.groupBy(turns, (turn) => turn.of))
    expect([...own.map(({ first }) => first), (of.seeds ?? 1) + 1]).toEqual([1, ...own.map(({ last }) => last + 1)]);
});

test("a test runner gets the short walks in parts, and all other cases whole", async () => {
  const names = (await protocolSuite("raft")).map(({ name }) => name);
  expect(names.filter((name) => name.includes("part "))).toEqual(
    Array.from({ length: 20 }, (_, index) => `26,000 short walks from a fresh cluster, part ${index + 1} of 20`),
  );
  expect(names).toContain("random faults, seeds 1 to 50");
});
