/** The faults of a Jepsen history in the timeline of its violation. */
import { expect, test } from "vitest";
import { HistoryReader } from "../../src/check/history-reader.ts";
import { checkLinearizability, kv } from "../../src/check/index.ts";
import { viewOf } from "../../src/check/linearizability/witness-view.ts";
import { faultsOf, faultSpan } from "../../src/report/timeline/faults.ts";
import { layout } from "../../src/report/timeline/layout.ts";
import { timelinePage } from "../../src/report/timeline/page.ts";

const read = (lines: readonly string[], order?: "time") => {
  const reader = new HistoryReader();
  reader.read("h", lines);
  reader.end(order);
  return reader;
};

test.each([
  ["start start stop stop start start", ["start: from line 1 until stop on line 4", "start: from line 5, never ended"]],
  [
    "kill start-partition stop-partition start",
    ["kill: from line 1 until start on line 4", "start-partition: from line 2 until stop-partition on line 3"],
  ],
  ["pause compact compact resume", ["pause: from line 1 until resume on line 4", "compact: lines 2–3"]],
  ["sample", []],
])("%s", (names, expected) => {
  const { faults } = read([...names.split(" ").map((f) => `:nemesis\t:info\t:${f}\tnil`), "0\t:invoke\t:read\tnil"]);
  expect(faultsOf(faults).map((fault) => `${fault.name}: ${faultSpan(fault)}`)).toEqual(expected);
});

const history = [
  ":nemesis :info :pause nil",
  ":nemesis :info :resume nil",
  ":nemesis :info :kill nil",
  "0 :invoke :write 1",
  "0 :ok :write 1",
  ':nemesis :info :start-partition "<n1>"',
  "0 :invoke :write 2",
  "0 :ok :write 2",
  ":nemesis :info :stop-partition nil",
  "1 :invoke :read nil",
  "1 :ok :read 1",
  ":nemesis :info :bump-clock nil",
].map((line, i) => line.replace(/(\S+) (\S+) (\S+) (.*)/, `{:process $1 :type $2 :f $3 :value $4 :time ${1000 * i}}`));

test.each([undefined, "time"] as const)("faults stand among the operations that they overlap, in order %s", (order) => {
  const { operations, faults } = read(history, order);
  const verdict = checkLinearizability(operations, kv);
  if (verdict.linearizable !== false) throw new Error("the read is stale");
  const view = viewOf(verdict.witness, kv);
  const drawn = layout(view, view.steps.length, 1000, faultsOf(faults));
  expect(drawn.events.map(({ line }) => line)).toEqual([4, 5, 6, 7, 8, 9, 10, 11]);
  expect(drawn.faults).toMatchObject([
    { label: "kill", from: 0, to: drawn.width, beganEarlier: true, lastsLonger: true, lane: 0 },
    { label: "start-partition: <n1>", from: drawn.events[2]!.x, to: drawn.events[5]!.x, lastsLonger: false, lane: 1 },
  ]);

  const page = timelinePage(view, { source: "h", operations: 3, keys: 1, faults });
  expect(page.match(/<g class="fault">/g)).toHaveLength(2);
  expect(page).toContain("The history has 4 faults, of which 3 began before the violation.");
  expect(page).toContain("<td>pause</td><td></td><td>from line 1 until resume on line 2</td>");
  expect(page).not.toContain("<n1>");
});
