/** The engine of a partition. Whole moves are tested in test/cluster/group. */
import { replicaSetOf } from "paxbench";
import { expect, test } from "vitest";
import { forwardTag } from "../../../src/cluster/engine/frames.ts";
import { commandFrame, inStep, started } from "./puppet.ts";

const ranges = { count: 2, first: 0 };

test.each([100, 101])("the group itself remembers a change of members by operator %i", (operator) => {
  const puppet = started({ ranges });
  const members = replicaSetOf([0, 1]);
  puppet.engine.change(operator, 0, members, 0);
  const [change] = puppet.commands;
  expect(inStep(puppet, () => puppet.effects.execute(change!))).toContain(`respond ${operator}.0 ok ()`);

  const restored = started({ ranges, self: 1 });
  inStep(restored, () => restored.effects.install(puppet.effects.snapshot()));
  restored.engine.change(operator, 0, members, 0);
  expect(restored.take()).toEqual([`respond ${operator}.0 ok ()`]);
  // A late retry must not undo a later change.
  restored.receive(0, commandFrame(forwardTag, change!));
  expect(restored.take()).toEqual(["to 0: reject 0.1"]);
});
