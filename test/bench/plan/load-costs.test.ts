import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { costNames, loadCosts } from "../../../src/bench/plan/load-costs.ts";
import { notices, saved } from "../../support/saved.ts";

/** A link at 980 Mbit/s takes this many µs for a byte. */
const perByte = expect.closeTo(8 / 980, 5);
const paxosModel = { receive: 25, send: 1, request: 25 + 1, byteIn: perByte, byteOut: perByte };
const measuredCrypto = { sign: 37, verify: 117, digest: 0.33, byteDigested: 0.00062 };

/** The numbers, in µs, that the source of each built-in file gives. */
const published = {
  // An update takes 50 ms at the head, and 20 ms of that at every other server.
  "chain-osdi04": ["OSDI 2004", { inputs: 1, query: 5000, update: 50_000 - 20_000, record: 20_000 }, {}],
  even: ["acharapko/ppm", paxosModel, {}],
  "even-serial": ["acharapko/ppm", { ...paxosModel, inputs: 1 }, {}],
  ppm: ["acharapko/ppm", { ...paxosModel, inputs: 1 }, { epaxos: { receive: 50, send: 2, request: 50 + 2 } }],
};

test.each(costNames())("%s says where its numbers come from", (name) => {
  const [source, costs, protocols] = published[name];
  expect(loadCosts(name)).toEqual({
    name,
    source: expect.stringContaining(source),
    costs: { ...costs, ...measuredCrypto },
    protocols,
    load: {},
    judge: {},
  });
});

test.each(["checker", "judge"])("a file may give the checker's costs as %s", (key) => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-costs-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "costs.json");
  writeFileSync(file, JSON.stringify({ name: "x", source: "y", costs: {}, [key]: { execute: 0.5 } }));
  expect(loadCosts(file).judge).toEqual({ execute: 0.5 });
});

test("an unknown entry beside a protocol that has none is reported", () => {
  const file = saved("name: x\nsource: x\ncosts: {}\nprotocols: { rafft: { turn: 1 }, epaxos: { turn: 2 } }");
  const told = notices();
  loadCosts(file, [{ name: "epaxos" }]);
  loadCosts(file, [{ name: "rafft", aliasOf: "raft" }, { name: "atlas" }]);
  expect(told).toEqual([]);
  loadCosts(file, [{ name: "raft" }]);
  expect(told).toEqual(["file: protocols has no entry for raft, so the general costs apply; not used: rafft"]);
});
