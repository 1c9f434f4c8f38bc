import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { costNames, loadCosts } from "../../../src/bench/plan/draft/load-costs.ts";
import { notices, saved } from "../../support/saved.ts";

/** Returns the numbers that `pattern` finds in a file's account of its source, which results show to users. */
const quoted = (source: string, pattern: RegExp): number[] => pattern.exec(source)!.slice(1).map(Number);

test.each(costNames().filter((name) => !loadCosts(name).calibrated))(
  "%s is marked as borrowed, cites a source, and has the same costs of cryptography as the others",
  (name) => {
    const { sign, verify, digest, byteDigested } = loadCosts("even").costs;
    expect(Math.min(sign, verify, digest, byteDigested)).toBeGreaterThan(0);
    expect(loadCosts(name)).toMatchObject({
      name,
      borrowed: true,
      source: expect.stringMatching(/github\.com|\b20\d\d\b/),
      costs: { sign, verify, digest, byteDigested },
    });
  },
);

test.each(["even", "even-serial", "ppm"])("the costs of %s follow from the source that it quotes", (name) => {
  const { source, costs } = loadCosts(name);
  const [mbps, send, receive] = quoted(source, /(\d+) Mbit\/s.*? (\d+) µs.*? (\d+) µs/);
  const perByte = expect.closeTo(8 / mbps, 5);
  expect(costs).toMatchObject({ send, receive, request: receive + send, byteIn: perByte, byteOut: perByte });
});

test("even-serial is even without batching, and ppm adds only what it quotes for EPaxos", () => {
  const [even, serial, ppm] = ["even", "even-serial", "ppm"].map((name) => loadCosts(name));
  const [send, receive] = quoted(ppm.source, /EPaxos in (\d+) and (\d+) µs/);
  expect([even.costs.inputs, even.protocols, serial.protocols]).toEqual([undefined, {}, {}]);
  expect(serial.costs).toEqual({ ...even.costs, inputs: 1 });
  expect([ppm.costs, ppm.protocols]).toEqual([serial.costs, { epaxos: { send, receive, request: receive + send } }]);
});

test("the costs of chain-osdi04 add up to the times that it quotes", () => {
  const { source, costs } = loadCosts("chain-osdi04");
  const [query, atHead, elsewhere] = quoted(source, /(\d+) ms.*? (\d+) ms.*? (\d+) ms/).map((ms) => 1000 * ms);
  expect(costs).toMatchObject({ inputs: 1, query, update: atHead - elsewhere, record: elsewhere });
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

test("measured is a calibration of the four main protocols over TCP, in which bytes have a cost", () => {
  const { name, source, calibrated, costs, protocols } = loadCosts("measured");
  expect([name, calibrated, ...Object.keys(protocols)]).toEqual([
    "measured",
    true,
    "epaxos",
    "multipaxos",
    "omnipaxos",
    "raft",
  ]);
  expect(source).toMatch(/tcp, 5 replicas/);
  expect(costs.byteIn + costs.byteOut).toBeGreaterThan(0);
});
