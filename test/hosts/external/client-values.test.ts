import { pooledValue } from "paxbench";
import { expect, test } from "vitest";
import type { Operation } from "../../../src/sdk/core/operation.ts";
import type { Reply } from "../../../src/sdk/core/replies.ts";
import { ExternalClient } from "../../../src/hosts/external/client.ts";

/** Returns what an adapter gets for the operation, and the reply to its answer, which has the fields of every kind. */
const exchange = async (operation: Operation) => {
  const got: Operation[] = [];
  const found = { ok: true, value: Uint8Array.of(65), entries: [] };
  const execute = async (asked: Operation) => (got.push(asked), { ...found, results: [found] });
  const reply = await new Promise<Reply>((answered) => {
    const client = new ExternalClient([{ execute } as never], null, { now: 0, answered } as never);
    client.send(0, { client: 0, sequence: 0, operation });
  });
  return { got: got[0]!, result: reply.result };
};

test("an answer keeps only the fields of its kind of operation", async () => {
  const [get, found] = [{ type: "get", key: "k" } as const, { ok: true, value: Uint8Array.of(65) }];
  expect((await exchange(get)).result).toEqual(found);
  expect((await exchange({ type: "txn", operations: [get] })).result).toEqual({ ok: true, results: [found] });
  expect((await exchange({ type: "scan", key: "", limit: 1 })).result).toEqual({ ok: true, entries: [] });
});

test("an adapter gets values that fill their buffers", async () => {
  const cas = { type: "cas", key: "k", expected: pooledValue(1, 1, 5), value: pooledValue(1, 2, 6) } as const;
  const { got } = await exchange({ type: "txn", operations: [cas] });
  expect(got).toEqual({ type: "txn", operations: [cas] });
  const [{ expected, value }] = (got as unknown as { operations: [typeof cas] }).operations;
  expect([expected.buffer.byteLength, value.buffer.byteLength]).toEqual([5, 6]);
});
