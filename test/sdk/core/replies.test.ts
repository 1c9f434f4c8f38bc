import { expect, test } from "vitest";
import { Reader, Writer } from "../../../src/sdk/core/bytes.ts";
import { firstReplicas } from "../../../src/sdk/core/ids.ts";
import {
  readNotice,
  readReply,
  writeRoutingHint,
  writeMembers,
  writeReply,
  type Reply,
} from "../../../src/sdk/core/replies.ts";

test.each<Reply>([
  { client: 0, sequence: 0, result: null },
  { client: 3000, sequence: 70_000, result: { ok: true, value: null } },
  { client: 1, sequence: 2, result: { ok: false, value: Uint8Array.of(1, 2, 3) } },
])("%o survives the way", (reply) => {
  const writer = new Writer();
  writeReply(writer, reply);
  const reader = new Reader(writer.copy());
  expect(readReply(reader)).toEqual(reply);
  expect(reader.done).toBe(true);
});

test("so does who the members are", () => {
  const writer = new Writer();
  const notice = { members: firstReplicas(31), changes: 300 };
  writeMembers(writer, notice);
  const reader = new Reader(writer.copy());
  expect(readReply(reader)).toBe(null);
  expect(readNotice(reader)).toEqual(notice);
  expect(reader.done).toBe(true);
});

test.each([null, 0, 2])("and whom to ask, for reads %s", (reads) => {
  const writer = new Writer();
  const direction = { epoch: 300, writes: 1, reads, ...(reads !== null && { copies: reads }) };
  writeRoutingHint(writer, direction);
  const reader = new Reader(writer.copy());
  expect(readReply(reader)).toBe(null);
  expect(readNotice(reader)).toEqual(direction);
  expect(reader.done).toBe(true);
});
