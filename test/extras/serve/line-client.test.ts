import { expect, test } from "vitest";
import { decode, encode } from "../../../src/sdk/core/codec.ts";
import { call, reply } from "../../../src/cluster/machines/service/calls.ts";
import { ServiceState } from "../../../src/cluster/machines/service/state.ts";
import { parseLine, replyTo } from "../../../src/extras/serve/line-client.ts";

const newStore = () => {
  const state = new ServiceState();
  const store = {
    call: async (asked) => decode(reply, state.execute(encode(call, asked))),
    read: async (query) => state.find(query),
  };
  const put = (key, value) =>
    store.call({ idempotency: null, conditions: [], steps: [{ type: "put", key, value: Buffer.from(value) }] });
  return { put, type: async (line) => (await replyTo(parseLine(line), store)).join("\n") };
};

test("each command has MadKV's reply", async () => {
  const { type } = newStore();
  for (const [line, expected] of [
    ["GET k", "GET k null"],
    ["DELETE k", "DELETE k not_found"],
    ["PUT k 1", "PUT k not_found"],
    ["PUT k 2", "PUT k found"],
    ["SWAP k 3", "SWAP k 2"],
    ["SWAP ka 4", "SWAP ka null"],
    ["GET k", "GET k 3"],
    ["SCAN k ka", "SCAN k ka BEGIN\n  k 3\n  ka 4\nSCAN END"],
    ["SCAN a k", "SCAN a k BEGIN\n  k 3\nSCAN END"],
    ["SCAN k k", "SCAN k k BEGIN\n  k 3\nSCAN END"],
    ["SCAN z a", "SCAN z a BEGIN\nSCAN END"],
    ["DELETE k", "DELETE k found"],
    ["DELETE k", "DELETE k not_found"],
    ["  get\tk ", "GET k null"],
    ["STOP", "STOP"],
  ])
    expect(await type(line)).toBe(expected);
});

test("a scan continues beyond the size of one reply", async () => {
  const { put, type } = newStore();
  for (const key of "abcdefg") await put(key, key.repeat(500_000));
  const lines = (await type("SCAN b g")).split("\n").slice(1, -1);
  expect(lines.map((line) => `${line.slice(2, 5)} ${line.length}`)).toEqual(
    Array.from("bcdefg", (key) => `${key} ${key} 500004`),
  );
});

test.each([
  ["", '""'],
  ["null", '"null"'],
  ["two words\n", String.raw`"two\u0020words\n"`],
  [[0xff], "base64:/w=="],
  ["é", "é"],
])("the value %j stays one word", async (value, printed) => {
  const { put, type } = newStore();
  await put("k", value);
  expect(await type("GET k")).toBe(`GET k ${printed}`);
});

test.each([
  ["constructor", /constructor.*PUT KEY VALUE, GET KEY/],
  ["PUT k two words", /PUT KEY VALUE.*spaces/],
  ["SCAN a", /SCAN FIRST LAST/],
  [`GET ${"é".repeat(513)}`, /key.* 1026 .* 1024$/],
  [`PUT k ${"v".repeat(2 ** 19 + 1)}`, /value.* 524289 /],
  ["G\0E\0T\0", /UTF-8/],
])("bad line %# is refused", (line, facts) => {
  expect(() => parseLine(line)).toThrow(facts);
  expect(() => parseLine(line)).toThrowErrorMatchingSnapshot();
});
