import { expect, test } from "vitest";
import { didYouMean } from "../../../src/sdk/text/did-you-mean.ts";

test.each([
  ["rfat", "raft"],
  ["Raft", "raft"],
  ["rat", "raft"],
  ["raftt", "raft"],
  ["epaxso", "epaxos"],
  ["Paxos", "multipaxos"],
  ["multi", "multipaxos"],
  ["omnypaxus", "omnipaxos"],
])("%s is meant to be %s", (word, name) => {
  expect(didYouMean(word, ["epaxos", "multipaxos", "omnipaxos", "raft"])).toBe(` (did you mean ${name}?)`);
});

test("a word's plural goes before another name that is as close", () => {
  expect(didYouMean("read", ["lead", "reads"])).toBe(" (did you mean reads?)");
});

test("a word that ends several names suggests them all", () => {
  expect(didYouMean("crash", ["leader-crash", "follower-crash", "ring"])).toBe(
    " (did you mean follower-crash or leader-crash?)",
  );
});

test.each(["", "r", "viewstamped", "tarf", "paxi"])("nobody knows what '%s' means", (word) => {
  expect(didYouMean(word, ["epaxos", "multipaxos", "omnipaxos", "raft"])).toBe("");
});

test("nothing is meant where there is nothing", () => expect(didYouMean("raft", [])).toBe(""));
