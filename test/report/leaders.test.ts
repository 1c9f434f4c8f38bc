import { expect, test } from "vitest";
import { summary } from "../../src/report/terminal/summary.ts";
import { LeaderHistory } from "../../src/cluster/measure/leaders.ts";
import { throughputAround } from "../../src/report/faults.ts";
import { leaderTable } from "../../src/report/tables/parts.ts";
import { tenuresOf } from "../../src/bench/result/leaders.ts";
import { figuresOf, resultOf, run, sectionsOf, sourceOf } from "./fixture.ts";

const timeline = { windowMs: 1000, completed: [10, 10, 30, 30, 30] };
const first = { atMs: 0, replica: 0, site: "Virginia" };
const second = { atMs: 2000, replica: 2, site: "Ireland" };
const led = (leaders, more = {}) => run(1, { leader: "Virginia", durationMs: 5000, timeline, leaders, ...more });
const transfer = { atMs: 1000, fault: { type: "transfer", replica: 2 } };
const faults = { injected: { transfer: 1 }, excluded: {}, events: [transfer], recoveredAfterMs: null };
const step = { type: "transfer", replica: 2, fromMs: 1000, toMs: 2000, done: true, note: null, longestStallMs: 5 };

test("tables and the timeline name the new leader", () => {
  const changed = led([first, second], { faults: { ...faults, maintenance: [step] } });
  const source = sourceOf(resultOf(changed));
  const [{ conditions }] = sectionsOf(source);
  expect(conditions).toContain("first leader at Virginia");
  const figures = JSON.stringify(figuresOf(source));
  expect(figures).toContain("new leader: Ireland.");
  expect(figures).toContain("request: transfer to Ireland.");
  expect(figures).not.toContain("healed");
  expect(summary([changed])).toMatch(/transfer to 2 +1 s +1 s +5 ms[^]*Ireland \(2\) +2 s +5 s +30\n/);
  expect(summary([changed])).not.toContain("first reply after");
});

test("a leader that stays has no table, but one from the warm-up that was not asked for has", () => {
  expect(leaderTable([led([first]), led([]), led(undefined)]).rows).toEqual([]);
  expect(sectionsOf(sourceOf(resultOf(led([first]))))[0].conditions).not.toContain("first leader");
  expect(leaderTable([led([{ ...second, atMs: 0 }])]).rows).toHaveLength(1);
});

test("the backlog that a new leader serves does not count for the old one", () => {
  const backlog = { windowMs: 1000, completed: [10, 0, 20, 10, 10] };
  const tenures = tenuresOf(led([first, { ...second, atMs: 2200 }], { timeline: backlog }));
  expect(tenures.map(({ opsPerSec }) => opsPerSec)).toEqual([5, 40 / 3]);
});

test("a leader that is elected again is no new leader", () => {
  expect(leaderTable([led([first, { ...first, atMs: 1000 }])]).rows).toEqual([]);
  expect(leaderTable([led([first, second, { ...second, atMs: 3000 }])]).rows).toHaveLength(2);
});

test("throughput before and after a fault does not count from a transfer", () => {
  const pause = { atMs: 3000, fault: { type: "pause", replica: 0, for: 1000 } };
  const events = [transfer, pause, { ...transfer, atMs: 4900 }];
  const around = throughputAround(led([], { faults: { ...faults, events, recoveredAfterMs: 1 } }));
  expect(around).toEqual({ before: 50 / 3, after: 30 });
});

test("the history begins with the leader of the highest ballot, and ends with the measured window", () => {
  const history = new LeaderHistory(2);
  expect([history.led(0, 1, 10, 7), history.led(0, 0, 20, 5)]).toEqual([true, false]);
  history.led(1, 2, 30, 1);
  history.open(100);
  history.led(0, 2, 150, 8);
  history.close();
  history.led(0, 0, 300, 9);
  expect(history.byGroup[1]).toEqual([{ at: 0, replica: 2 }]);
  expect(history.all).toEqual([
    { at: 0, replica: 1 },
    { at: 50, replica: 2 },
  ]);
});
