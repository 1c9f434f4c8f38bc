import { describe, expect, it } from "vitest";
import { parseAxis, pointsOf } from "../../../src/bench/sweep/vary.ts";
import { flagsOf } from "../../support/flags.ts";
import { expectUsageError } from "../../support/refusal.ts";

describe("what varies", () => {
  it.each<[string, string, readonly string[]]>([
    ["conflict=0,0.02,1", "conflict", ["0", "0.02", "1"]],
    ["clients=1..4", "clients", ["1", "2", "3", "4"]],
    ["clients=1..3,8,16..17", "clients", ["1", "2", "3", "8", "16", "17"]],
    ["conflict=0..0.4:0.1", "conflict", ["0", "0.1", "0.2", "0.3", "0.4"]],
    ["conflict=0.02,.25..1:.25", "conflict", ["0.02", "0.25", "0.5", "0.75", "1"]],
    ["conflict=0..100%:50%", "conflict", ["0%", "50%", "100%"]],
    ["clients=10..35:10", "clients", ["10", "20", "30"]],
    ["duration=1s..2s:0.5s", "duration", ["1s", "1.5s", "2s"]],
    ["topology=lan,../my.json", "topology", ["lan", "../my.json"]],
    ["tag=a=b", "tag", ["a=b"]],
  ])("%s", (text, key, texts) => expect(parseAxis(text)).toEqual({ key, texts }));

  it.each([
    "conflict",
    "=1",
    "conflict=",
    "conflict=0,,1",
    "conflict=0,1,0",
    "clients=1..3,2",
    "clients=8..1",
    "clients=1..100000",
    "conflict=0..0.5",
    "conflict=0..1:0",
    "conflict=0..1:0.0001",
    "duration=1s..2s:500ms",
    "repeat=1,2",
    "out=a,b",
  ])("%s is told", (text) => expectUsageError(() => parseAxis(text), `--vary ${text}:`));
});

it("points are the cross product, flags as flags and options as settings, the last axis fastest", () => {
  const points = pointsOf(flagsOf({ set: ["jitter=5"] }), [
    { key: "clients", texts: ["1", "2"] },
    { key: "batch", texts: ["1", "64"] },
  ]);
  expect(points.map(({ varied }) => varied)).toEqual([
    { clients: 1, batch: 1 },
    { clients: 1, batch: 64 },
    { clients: 2, batch: 1 },
    { clients: 2, batch: 64 },
  ]);
  expect(points.map(({ flags }) => [flags.clients, flags.set])).toEqual([
    ["1", ["jitter=5", "batch=1"]],
    ["1", ["jitter=5", "batch=64"]],
    ["2", ["jitter=5", "batch=1"]],
    ["2", ["jitter=5", "batch=64"]],
  ]);
});
