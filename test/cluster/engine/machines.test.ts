import { commandIdOf, operationsOf } from "paxbench";
import { describe, expect, test } from "vitest";
import { requestCountOf } from "../../../src/sdk/core/request.ts";
import { createKvMachine } from "../../../src/cluster/machines/kv/machine.ts";
import { encode } from "../../../src/sdk/core/codec.ts";
import { call, serviceKey } from "../../../src/cluster/machines/service/calls.ts";
import { createServiceMachine, serviceOf } from "../../../src/cluster/machines/service/machine.ts";
import { commandOf, get, put, started } from "./puppet.ts";

const machines = [
  ["key-value", createKvMachine],
  ["service", createServiceMachine],
] as const;

const after = (machine, ...requests) => {
  const puppet = started({ machine });
  puppet.effects.execute(commandOf(commandIdOf(1, 1), requests));
  return puppet.engine;
};

/** Snapshots after request 1.0 has put a = [7]. These bytes are in journals, and must not be generated. */
const executed = [0, 2, 1, 1, 0];
const sessions = [1, 1, 2, 0, 0, 0, 1, 0];
const snapshots = {
  1: [1, ...executed, 1, 1, 97, 1, 7, 0, 0, ...sessions],
  2: [2, ...executed, 1, 1, 97, 1, 2, 7, 0, 0, ...sessions],
  3: [3, ...executed, 1, 1, 97, 1, 2, 7, 0, 0, 0, 0, 0, 0, ...sessions],
};

describe.each(machines)("the %s machine", (_, machine) => {
  test("writes snapshots of format 3", () => {
    expect([...after(machine, put(1, 0, "a", 7)).snapshot()]).toEqual(snapshots[3]);
  });

  test.each([1, 2, 3])("installs a snapshot of format %i", (format) => {
    const { engine } = started({ machine });
    engine.install(Uint8Array.from(snapshots[format]));
    expect(engine.digest()).toBe(after(machine, put(1, 0, "a", 7)).digest());
    expect([engine.executedCommands, engine.hasExecutedRequest(1, 0)]).toEqual([1, true]);
  });
});

test.each([
  ["an entry", null, { type: "put", key: "k", value: Uint8Array.of(1) }, 1],
  ["only an idempotency key", { key: "i", digest: "d" }, { type: "get", key: "k" }, 0],
])("a snapshot with %s of the service is refused by the key-value machine", (_, idempotency, step, revision) => {
  const value = encode(call, { store: 7, idempotency, conditions: [], steps: [step] });
  const request = { client: 1, sequence: 0, operation: { type: "swap", key: serviceKey, value } };
  const snapshot = after(createServiceMachine, request).snapshot();
  expect(() => started().engine.install(snapshot)).toThrow("contains data of the service");
  const { engine } = started({ machine: createServiceMachine });
  engine.install(snapshot);
  expect(serviceOf(engine.machine)).toMatchObject({ revision, store: revision > 0 ? 7 : 0 });
  expect(engine.snapshot()).toEqual(snapshot);
});

test("protocols can decode and count the requests of a command of reads", () => {
  const reads = ["a", "b"].map((key) => ({ ...get(1, -1, key), read: { by: "index", minPosition: 300 } }));
  const command = commandOf(commandIdOf(1, 0), reads);
  expect(operationsOf(command)).toEqual(reads.map(({ operation }) => operation));
  expect(requestCountOf(command)).toBe(2);
});
