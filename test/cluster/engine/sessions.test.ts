import { expect, test } from "vitest";
import { Sessions } from "../../../src/cluster/engine/sessions.ts";

const result = (byte: number) => ({ ok: true, value: Uint8Array.of(byte) });

test("a request is executed once it is recorded, whatever others of its client are", () => {
  const sessions = new Sessions();
  const session = sessions.of(1);
  sessions.record(session, 5, result(5));
  expect([4, 5, 6].map((sequence) => sessions.executed(session, sequence))).toEqual([false, true, false]);
  expect([4, 5, 6].map((sequence) => sessions.result(session, sequence))).toEqual([undefined, result(5), undefined]);
});

test("sessions are numbered as they begin, whatever numbers clients have", () => {
  const sessions = new Sessions();
  const clients = [7, 247_000_000 * 2 ** 21, 7, 3];
  expect(clients.map((client) => sessions.of(client))).toEqual([0, 1, 0, 2]);
  expect([3, 4].map((client) => sessions.find(client))).toEqual([2, undefined]);
});

test("the result of the latest request is kept, and that each was executed for ever", () => {
  const sessions = new Sessions();
  for (const sequence of [0, 1, 3, 2]) sessions.record(0, sequence, result(sequence));
  expect([0, 1, 2, 3].map((sequence) => sessions.result(0, sequence))).toEqual([
    undefined,
    undefined,
    undefined,
    result(3),
  ]);
  expect([0, 1, 2, 3, 4].map((sequence) => sessions.executed(0, sequence))).toEqual([true, true, true, true, false]);
});
