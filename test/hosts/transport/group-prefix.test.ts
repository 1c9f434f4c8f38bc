import { createRandom } from "paxbench";
import { expect, test } from "vitest";
import { forwardTag } from "../../../src/cluster/engine/frames.ts";
import { healthy } from "../../../src/cluster/network/condition.ts";
import { Path } from "../../../src/cluster/network/path.ts";
import { FrameQueue, FrameSplitter } from "../../../src/hosts/transport/frames.ts";
import { groupOfFrame, joinFrame, prefixOf } from "../../../src/hosts/transport/group-prefix.ts";
import { Shaper } from "../../../src/hosts/transport/shaper.ts";

const contentsOf = (frames: FrameQueue): number[][] => {
  const contents: number[][] = [];
  new FrameSplitter().push(frames.takeAll(), (bytes, start, end) => contents.push([...bytes.subarray(start, end)]));
  return contents;
};

test("only consecutive writes of one group share a frame", () => {
  const frames = new FrameQueue();
  for (const [index, group] of [0, 0, 1, 1, 0].entries()) joinFrame(frames, prefixOf(group, 2)).byte(10 + index);
  expect(contentsOf(frames)).toEqual([
    [0, 10, 11],
    [1, 12, 13],
    [0, 14],
  ]);
});

test("with one group a frame has no prefix", () => {
  const frames = new FrameQueue();
  joinFrame(frames, prefixOf(0, 1)).byte(10);
  expect(contentsOf(frames)).toEqual([[10]]);
});

test("a frame that names no group of the cluster is refused", () => {
  const bytes = Uint8Array.of(1, 2);
  expect(groupOfFrame(bytes, 0, 2, 2)).toBe(1);
  expect(() => groupOfFrame(bytes, 1, 2, 2)).toThrow("none of the 2 groups");
  expect(() => groupOfFrame(bytes, 0, 0, 2)).toThrow("none of the 2 groups");
});

test("a link that duplicates frames recognises a forwarded command behind the prefix", () => {
  const shaper = new Shaper(new Path(0, createRandom(1, "link")), 1);
  shaper.condition = { ...healthy, duplicate: 1 };
  for (const tag of [forwardTag, 7]) shaper.frames.push(Uint8Array.of(1, tag), 2);
  shaper.send(0);
  const out = new FrameQueue();
  shaper.release(Infinity, out, () => {});
  expect(contentsOf(out).map(([, tag]) => tag)).toEqual([forwardTag, 7, 7]);
});
