import { expect, test } from "vitest";
import type { Fault } from "../../src/cluster/faults/scenario.ts";
import { faultInWords, faultText } from "../../src/report/faults.ts";

test.each<[Fault, string, string]>([
  [{ type: "restart", replica: 2 }, "restart 2", "restart replica 2"],
  [{ type: "restart", replica: "all" }, "restart all", "restart all"],
  [{ type: "isolate", replica: "all" }, "isolate all", "isolate all"],
  [{ type: "crash", replica: "leader" }, "crash leader", "crash leader"],
])("%j is %j in a table, and %j in a sentence", (fault, short, long) =>
  expect([faultText(fault), faultInWords(fault, (replica) => `replica ${replica}`)]).toEqual([short, long]),
);
