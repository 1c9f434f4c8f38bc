import { expect, test } from "vitest";
import { didYouMean } from "../../../src/sdk/text/did-you-mean.ts";

test.each([
  ["rfat", "raft"],
  ["Raft", "raft"],
  ["rat", "raft"],
  ["raftt", "raft"],
  ["epaxso", "epaxos"],
  ["multi", "multipaxos"],
  ["omnypaxus", "omnipaxos"],
])("%s is meant to be %s", (word, name) => {
  expect(didYouMean(word, ["epaxos", "multipaxos", "omnipaxos", "raft"])).toBe(` (did you mean ${name}?)`);
});

test("a word's plural goes before another name that is as close", () => {
  expect(didYouMean("read", ["lead", "reads"])).toBe(" (did you mean reads?)");
});

test("a word that ends several names suggests them all", () => {
  expect(didYouMean("Paxos", ["epaxos", "multipaxos", "omnipaxos", "raft"])).toBe(
    " (did you mean multipaxos, omnipaxos or epaxos?)",
  );
});

test.each(["", "r", "viewstamped", "tarf", "paxi"])("nobody knows what '%s' means", (word) => {
  expect(didYouMean(word, ["epaxos", "multipaxos", "omnipaxos", "raft"])).toBe("");
});

test("nothing is meant where there is nothing", () => expect(didYouMean("raft", [])).toBe(""));
