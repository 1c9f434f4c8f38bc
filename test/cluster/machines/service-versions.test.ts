/** Calls stay in journals and digests in snapshots, so their bytes change only with their versions. */
import { expect, test } from "vitest";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { answer, call, decodeLatest, encodeLatest } from "../../../src/cluster/machines/service/calls.ts";
import { ServiceState } from "../../../src/cluster/machines/service/state.ts";
import { digestOf } from "../../../src/extras/serve/http/calls.ts";

const steps = [{ type: "put", key: "k", value: Uint8Array.of(7) }];
const conditions = [{ type: "revision", key: "k", revision: 0 }];
const body = [1, 1, 1, 107, 0, 1, 1, 1, 107, 1, 7];

test("a call is written with its version, and read with or without one", () => {
  const asked = { idempotency: null, conditions, steps };
  expect([...encode(call, asked)]).toEqual([2, 0, ...body]);
  for (const start of [[0], [2, 0]]) expect(decode(call, Uint8Array.of(...start, ...body))).toEqual(asked);
  expect(decode(call, Uint8Array.of(1, 1, 105, 1, 100, ...body)).idempotency).toEqual({ key: "i", digest: "d" });
});

test("version 3 has the proposed identity before the rest", () => {
  const asked = { store: 9, idempotency: null, conditions, steps };
  expect([...encode(call, asked)]).toEqual([3, 9, 0, ...body]);
  expect(decode(call, Uint8Array.of(3, 9, 0, ...body))).toEqual(asked);
});

test("the reserved key has the revision, and then the identity unless there is none", () => {
  expect([...encodeLatest({ revision: 5, store: 9 }), ...encodeLatest({ revision: 5, store: 0 })]).toEqual([5, 9, 5]);
  expect(decodeLatest(Uint8Array.of(5))).toEqual({ revision: 5, store: 0 });
});

test("a call of a later version is refused", () => {
  expect(() => decode(call, Uint8Array.of(4, 0, ...body))).toThrow("a service call of version 4: known are 1 to 3");
});

test("a digest names its version, and equals the one that was stored without it", () => {
  const hash = "Qy+WXwkq2iOEseKGBU+8hh";
  expect(digestOf(conditions, steps)).toBe(`1:${hash}`);
  const state = new ServiceState();
  const ask = (digest) =>
    decode(answer, state.execute(encode(call, { idempotency: { key: "i", digest }, conditions, steps })));
  expect([hash, `1:${hash}`, `2:${hash}`].map(ask)).toMatchObject([
    { type: "done", repeated: false },
    { type: "done", repeated: true },
    { type: "keyReused" },
  ]);
});
