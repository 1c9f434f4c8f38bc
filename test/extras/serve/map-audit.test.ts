import { expect, test } from "vitest";
import { Mover } from "../../../src/cluster/client/mover.ts";
import { moveCall, moveReply } from "../../../src/cluster/engine/move-calls.ts";
import { decodeMap } from "../../../src/cluster/group/range-map.ts";
import { lostMove } from "../../../src/extras/serve/map-audit.ts";
import { decode, encode } from "../../../src/sdk/core/codec.ts";

const layout = { groups: [{ nodes: [0, 1, 2, 3] }, { nodes: [0, 1, 2, 3] }, { nodes: [4] }] };

/** Each node of partition 1 reports one of these epochs for range 0, and the manager has its first map. */
const audit = (epochs, traitors) => {
  const states = new Map(epochs.map((epoch, node) => [node, { groups: [{ group: 1, epochs: [epoch, 0] }] }]));
  return lostMove({ layout, traitorsAround: () => traitors }, states, decodeMap(null, 2));
};

test("a later epoch than the manager's is reported, unless only traitors may have claimed it", () => {
  expect(audit([0, 0])).toBeNull();
  expect(audit([0, 2])).toContain("partition 1 knows a later epoch of range 0 than the manager (2, not 0)");
  expect(audit([0, 9, 0], 1)).toBeNull();
  expect(audit([1, 9, 0], 1)).toContain("(1, not 0)");
});

test("a mover stops if the owner in the manager's map does not have the range", () => {
  const task = new Mover(0, { manager: 2, ranges: 2, seen() {} }).begin({ to: 1, epoch: 0 });
  let stored = null;
  const answer = ({ type, value }) => {
    if (type !== "swap") return (stored = value ?? stored);
    return encode(
      moveReply,
      decode(moveCall, value).type === "probe" ? { type: "loading", offset: 0 } : { type: "done" },
    );
  };
  let step = task.next();
  for (let calls = 0; calls < 20 && !step.done; calls++)
    step = task.next({ ok: true, value: answer(step.value.operation) });
  expect(step.done).toBe(true);
});
