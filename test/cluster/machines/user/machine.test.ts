/** A user's machine on its own, in the audit, in the checker of histories, and under the fuzzer. */
import { describe, expect, test } from "vitest";
import epaxos from "../../../../protocols/epaxos/index.ts";
import pbft from "../../../../protocols/pbft/index.ts";
import raft from "../../../../protocols/raft/index.ts";
import swiftpaxos from "../../../../protocols/swiftpaxos/index.ts";
import { Reader, Writer } from "../../../../src/sdk/core/bytes.ts";
import { readOperation, writeOperation } from "../../../../src/sdk/core/operation.ts";
import { parseOptions } from "../../../../src/sdk/core/option.ts";
import { runSeed } from "../../../../src/extras/fuzz/run-seed.ts";
import { limitsFor } from "../../../../src/extras/fuzz/sizes.ts";
import { createKvMachine } from "../../../../src/cluster/machines/kv/machine.ts";
import { audit } from "../../../../src/cluster/machines/user/audit.ts";
import { canonical, operationOf } from "../../../../src/cluster/machines/user/calls.ts";
import { checkMachine } from "../../../../src/cluster/machines/user/history.ts";
import { Instance } from "../../../../src/cluster/machines/user/instance.ts";
import { replicated } from "../../../../src/cluster/machines/user/replicated.ts";
import { firstCallsOf, workloadOf } from "../../../../src/cluster/machines/user/workload.ts";
import { started } from "../../engine/puppet.ts";
import bank, { mistaken } from "./bank.ts";
import { simulation } from "../../../support/kinds.ts";

const transfer = (amount, from = "a") => JSON.stringify([5, 1, { type: "transfer", from, to: "b", amount }]);
const balance = (from = "a") => JSON.stringify([5, 1, { type: "balance", from }]);

test("a command that throws halfway has no effect, and earlier ones keep theirs", () => {
  const [failing, spared] = [new Instance(bank), new Instance(bank)];
  for (const instance of [failing, spared]) instance.apply(transfer(1), false);
  expect(failing.apply(transfer(7), false)).toBe('{"error":"halfway","unexpected":true}');
  expect(failing.apply(transfer(50), false)).toBe('{"error":"too poor"}');
  expect(failing.snapshot()).toEqual(spared.snapshot());
  expect(failing.apply(balance(), true)).toMatch(/^\{"result":\[9,\[5,0\.\d+\]\]\}$/);
});

test.each([
  [new Map(), "a Map"],
  [Promise.resolve(1), "a Promise"],
  [[Number.NaN], "NaN"],
])("a result that JSON would lose fails its command: %s", (result, what) => {
  expect(new Instance({ ...bank, apply: () => result }).apply(balance(), true)).toContain(`${what} is not JSON`);
});

test("a snapshot holds any number, and names a field that it cannot hold", () => {
  const state = { numbers: [Number.NaN, -Infinity, 2n ** 70n, 1.5], texts: ["NaN", "nNaN", "b1", ""], none: null };
  const snapshot = new Instance({ ...bank, snapshot: () => state }).snapshot();
  const restored = [];
  void new Instance({ ...bank, restore: (value) => restored.push(value) }, snapshot);
  expect(restored).toEqual([state]);
  const failing = new Instance({ ...bank, snapshot: () => ({ owners: new Map() }) });
  expect(() => failing.snapshot()).toThrow('field "owners": a Map is not JSON');
});

describe("a command", () => {
  test("keeps any text on its way through a buffer that is then used again", () => {
    const operation = operationOf(bank, [5, 1, { type: "balance", from: "é😀" }]);
    const writer = new Writer();
    writeOperation(writer, operation);
    const { call, operations } = readOperation(new Reader(writer.bytes, 0, writer.length));
    writer.bytes.fill(0);
    expect(operations).toEqual([{ type: "get", key: "é😀" }]);
    expect(JSON.parse(Buffer.from(call).toString("ascii"))[2].from).toBe("é😀");
  });

  test("that is nested too deeply for a snapshot is refused", () => {
    const memo = JSON.parse("[".repeat(100) + "]".repeat(100));
    expect(() => operationOf(bank, [5, 1, { type: "balance", from: "a", memo }])).toThrow("allowed: 100 levels");
  });

  test.each([[{}], [{ reads: "a" }], [{ writes: [1] }], [{ writes: ["\0service"] }]])(
    "with the keys %j is refused",
    (keys) => {
      expect(() => operationOf({ ...bank, keys: () => keys }, [5, 1, {}])).toThrow("allowed: lists");
    },
  );
});

test("a snapshot is installed only by the machine that took it", () => {
  const [own, other, plain] = [replicated(bank), replicated({ ...bank, name: "other" }), createKvMachine].map(
    (machine) => started({ machine }).engine,
  );
  expect(() => other.install(own.snapshot())).toThrow("of the machine bank, not of other");
  expect(() => plain.install(own.snapshot())).toThrow("taken with --machine");
  expect(() => own.install(plain.snapshot())).toThrow("taken without --machine");
});

test("a set is no JSON, although Vega-Lite has given sets a toJSON", async () => {
  await import("vega-lite");
  expect(Set.prototype).toHaveProperty("toJSON");
  expect(() => canonical({ members: new Set([1]) })).toThrow("a Set is not JSON");
});

describe("the audit", () => {
  const calls = firstCallsOf(workloadOf(bank), {}, 300);

  test("passes a correct machine", simulation, () => {
    expect([1, 2, 3].map((seed) => audit(bank, calls, seed))).toEqual([null, null, null]);
  });

  test.each([
    ["clock", /is not deterministic: .*"type":"transfer"|is not deterministic: .*"type":"balance"/],
    ["deadline", /is not deterministic/],
    ["promise", /cannot be sent: .* a Promise is not JSON/],
    ["result", /cannot be sent: .*"transfer".* a Set is not JSON/],
    ["typo", /throws in each of 60 commands, the first .* Cannot read/],
    ["chance", /is not deterministic/],
    ["variable", /is not deterministic: .* the states differ after/],
    ["snapshot", /differs after a snapshot is restored/],
    ["read", /changes its state in a command that declares no write: .*"balance"/],
    ["failure", /changes its state in a command that fails with a CommandError/],
    ["write", /not declared.*: \{.*\} \(.*\) and \{.*\} \(.*\) declare no conflict/],
    ["lookup", /not declared: .*\(reads elsewhere\)/],
  ])("finds the mistake %s", simulation, (name, message) => {
    expect(audit(mistaken[name], calls, 1)).toMatch(message);
  });
});

const entry = (client, called, returned, call, versions, outcome) => ({
  client,
  called,
  returned,
  value: call,
  result: JSON.stringify([versions, outcome]),
});
const verdictOn = (...operations) => checkMachine(bank, operations, true, 1);

describe("a history", () => {
  const written = entry(0, 1, 2, transfer(1), [1, 1], { result: null });
  const fresh = { result: [10, null] };

  test("may have a read that overlaps a write and misses it", () => {
    expect(verdictOn({ ...written, returned: 4 }, entry(1, 2, 3, balance(), [0], fresh))).toMatchObject({
      finding: null,
      undecided: null,
    });
  });

  test("may list its commands in any order", () => {
    const first = entry(1, 0, 5, balance(), [0], fresh);
    expect(verdictOn(written, entry(2, 3, 4, balance("c"), [0], fresh), first).finding).toBeNull();
  });

  test("with a stale read is sequentially consistent, but not linearizable", () => {
    const operations = [written, entry(1, 3, 4, balance(), [0], fresh)];
    expect(verdictOn(...operations).finding.detail).toContain("must come before the next");
    expect(checkMachine(bank, operations, false, 1).finding).toBeNull();
  });

  test.each([
    ["a wrong result", entry(1, 3, 4, balance(), [1], fresh), "machine bank returns"],
    [
      "two writes of one version",
      entry(1, 3, 4, transfer(2), [1, 2], { result: null }),
      "has made version 1, but so has",
    ],
    ["a command that took effect twice", entry(1, 3, 4, balance(), [2], fresh), "no command has made"],
    ["a reply that is none", { ...entry(1, 3, 4, balance()), result: "lie" }, "which no replica"],
  ])("with %s is refuted", (_, second, reason) => {
    expect(verdictOn(written, second).finding.detail).toContain(reason);
  });

  test("is undecided if a reply depends on a command without one", () => {
    const verdict = verdictOn({ ...written, returned: Infinity, result: null }, entry(1, 3, 4, balance(), [1], fresh));
    expect(verdict).toMatchObject({ finding: null, undecided: "1 commands came after one that got no reply" });
  });
});

const findingsOf = (protocol, machine, seed, mode) => {
  const options = parseOptions(protocol.name, protocol.options, new Map());
  const subject = { protocol, options, workload: workloadOf(machine), workloadOptions: {} };
  return runSeed(subject, seed, { ...limitsFor(protocol, options), mode, partitions: 1, service: false }).findings;
};

describe("fuzz", () => {
  test.each([raft, epaxos, swiftpaxos, pbft])("finds nothing in a correct machine on $name", simulation, (protocol) => {
    expect([1, 2].flatMap((seed) => findingsOf(protocol, bank, seed, "time"))).toEqual([]);
  });

  test.each([
    [raft, "write"],
    [epaxos, "write"],
    [raft, "chance"],
  ])("blames the machine, not the protocol (%#)", simulation, (protocol, mistake) => {
    expect(findingsOf(protocol, mistaken[mistake], 1, "steps").map(({ kind }) => kind)).toEqual(["machine"]);
  });
});
