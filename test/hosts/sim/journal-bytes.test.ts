/** A simulated journal keeps its bytes only while a restart may read them. */
import { second } from "paxbench";
import { simulateProtocol } from "paxbench/testing";
import { expect, test, vi } from "vitest";
import raft from "../../../protocols/raft/index.ts";
import { Journal } from "../../../src/hosts/sim/journal.ts";
import { simulation } from "../../support/kinds.ts";

const outage = (replica, at) => [
  { at, fault: { type: "crash", replica } },
  { at: at + second / 10, fault: { type: "restart", replica } },
];

test.each([
  ["no restart", [], 0],
  ["a wipe", [{ at: second / 10, fault: { type: "wipe", replica: 1 } }], 0],
  ["two restarts of one replica", [...outage(1, second / 10), ...outage(1, second / 2)], 1],
  ["a restart of all", outage("all", second / 10), 3],
])("with %s, only the journals that are read keep their bytes, and only until then", simulation, (_, steps, kept) => {
  const [dropped, written] = [new Set(), new Set()];
  // oxlint-disable-next-line typescript/unbound-method -- each is called on its journal below
  const { append, dropBytes } = Journal.prototype;
  vi.spyOn(Journal.prototype, "dropBytes").mockImplementation(function () {
    dropped.add(this);
    dropBytes.call(this);
  });
  vi.spyOn(Journal.prototype, "append").mockImplementation(function (...record) {
    if (!dropped.has(this)) written.add(this);
    append.apply(this, record);
  });
  try {
    const { violations } = simulateProtocol(raft, { replicas: 3, duration: second, scenario: { name: "test", steps } });
    expect(violations).toEqual([]);
    expect([written.size, dropped.size]).toEqual([kept, 3]);
  } finally {
    vi.restoreAllMocks();
  }
});
