import { expect, test } from "vitest";
import { routingNotes } from "../../../src/report/notes/faults.ts";

test.each([
  [{ multicast: true, faults: { injected: { isolate: 1 } } }, ["all replicas' votes"]],
  [{ multicast: true, faults: { injected: { delay: 1 } } }, []],
  [{ external: true, faults: { injected: { pause: 1 } } }, ["ten timeouts"]],
  [{ external: true }, []],
])("a run with %j has the notes %j", (run, parts) => {
  const notes = routingNotes([{ name: "a", runs: [{ options: {}, faults: null, ...run }] }]);
  expect(notes).toEqual(parts.map((part) => expect.stringContaining(part)));
});
