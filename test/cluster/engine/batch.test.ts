import { commandIdOf, everyKey, keyOf } from "paxbench";
import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { Batch } from "../../../src/cluster/engine/batch.ts";
import { RequestTable } from "../../../src/sdk/core/request-table.ts";
import { readRequest, requestsOf, writeRequest, type Request } from "../../../src/sdk/core/request.ts";
import { get, inStep, put, started } from "./puppet.ts";

const take = (batch: Batch) => batch.take(commandIdOf(1, 0)).command;

const commandOf = (requests: readonly Request[]) => {
  const batch = new Batch(16, true);
  for (const request of requests) batch.add(request, 0);
  return take(batch);
};

const keysOf = (...names: string[]) => names.map(keyOf).toSorted((a, b) => a - b);

test("for a protocol that ignores keys, a command of several requests has every key", () => {
  expect(commandOf([put(1, 0, "a", 1), put(2, 0, "b", 1)])).toMatchObject({ keys: [everyKey], readOnly: false });
  expect(commandOf([get(1, 0, "a"), get(2, 0, "b")])).toMatchObject({ keys: [everyKey], readOnly: true });
  expect(commandOf([put(1, 0, "a", 1)]).keys).toEqual(keysOf("a"));
});

test("writes of clients that read beside the log keep their keys, in that command alone", () => {
  const puppet = started({ ignoresKeys: true });
  puppet.requests(0, { ...put(1, 0, "a", 1), wantsVersions: true }, put(2, 0, "b", 1));
  puppet.requests(0, put(1, 1, "a", 1), put(2, 1, "b", 1));
  expect(puppet.commands.map(({ keys }) => keys)).toEqual([keysOf("a", "b"), [everyKey]]);
  puppet.take();
  expect(inStep(puppet, () => puppet.effects.execute(puppet.commands[0]!))).toContain("applied write a 1.0");
});

test.each([{}, { wantsVersions: true } as const])(
  "clients that have failed over share a batch of their own, with %o",
  (options) => {
    const marked = (client: number, key: string): Request => {
      const writer = new Writer();
      writeRequest(writer, { ...put(client, 0, key, 1), ...options, failedOver: true });
      return readRequest(new Reader(writer.copy()));
    };
    expect(marked(1, "a")).toMatchObject(options);
    const puppet = started({ commutative: true });
    puppet.requests(0, marked(1, "a"), put(2, 0, "b", 1), marked(3, "c"));
    expect(puppet.commands.map(({ keys }) => keys)).toEqual([keysOf("b"), keysOf("a", "c")]);
    expect([...requestsOf(puppet.commands[1]!)]).toEqual([put(1, 0, "a", 1), put(3, 0, "c", 1)]);
  },
);

test.each([
  [true, [everyKey]],
  [false, keysOf("k0", "k1")],
])("a table of puts with ignoresKeys %s", (ignoresKeys, keys) => {
  const writer = new Writer();
  for (let client = 0; client < 64; client++) writeRequest(writer, put(client, 0, `k${client % 2}`, 1));
  const puts = new RequestTable();
  expect(puts.read(new Reader(writer.copy()))).toBe(true);
  const batch = new Batch(1024, ignoresKeys);
  batch.addRows(puts, 0, puts.count, 0);
  expect(take(batch)).toMatchObject({ keys, readOnly: false });
});
