/** The sizes of requests and replies are computed without encoding them, and must be those of their encodings. */
import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { Writer } from "../../../src/sdk/core/bytes.ts";
import { moved } from "../../../src/sdk/core/operation.ts";
import { replyBytes, writeReply } from "../../../src/sdk/core/replies.ts";
import { requestBytes, writeRequest } from "../../../src/sdk/core/request.ts";

const random = createRandom(1, "sizes");
const oneOf = <T>(...all: T[]): T => all[random.below(all.length)]!;
const number = () => oneOf(0, 1, 127, 128, 16_383, 16_384, 2 ** 31, 2 ** 49 - 1, 2 ** 49, 2 ** 53 - 1);
const value = () => new Uint8Array(oneOf(0, 1, 126, 127, 128, 20_000));
const key = () => oneOf("", "k", "é", "😀", "\ud800").repeat(oneOf(1, 64, 128));

const lengthOf = (write, message): number => {
  const writer = new Writer();
  write(writer, message);
  return writer.length;
};

test("of requests", () => {
  for (let left = 1000; left > 0; left--) {
    const operation = { type: oneOf("get", "put", "swap", "delete"), key: key(), value: value() };
    const flag = { [oneOf("none", "multicast", "wantsVersions", "exclusive", "failedOver")]: true };
    const options = oneOf(flag, { read: { by: "local", minPosition: number() } }, { ...flag, failedOver: true });
    const request = { client: number(), sequence: oneOf(1, -1) * number(), operation, ...options };
    expect(requestBytes(request)).toBe(lengthOf(writeRequest, request));
  }
});

test("of replies", () => {
  for (let left = 1000; left > 0; left--) {
    const one = { ok: oneOf(true, false), value: oneOf(null, value()) };
    const result = oneOf(null, one, moved, { ok: true, results: [one] }, { ok: true, entries: [] });
    const versions = Array.from({ length: oneOf(0, 1, 130) }, number);
    const header = oneOf(undefined, { position: number(), mark: number(), versions, vote: oneOf(undefined, value()) });
    const reply = { client: number(), sequence: oneOf(1, -1) * number(), result, header };
    expect(replyBytes(reply)).toBe(lengthOf(writeReply, reply));
  }
});
