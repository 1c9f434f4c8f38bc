/** A run with an accident says so wherever it is shown, and is ranked nowhere. */
import { describe, expect, test, vi } from "vitest";
import { relativeSpeeds, spreadCell } from "../../../src/report/terminal/medians.ts";
import { summary } from "../../../src/report/terminal/summary.ts";
import { sweepSummary } from "../../../src/report/terminal/sweep-summary.ts";
import { runPoints } from "../../../src/extras/studies/calibrate/runs.ts";
import { planCalibration } from "../../../src/extras/studies/calibrate/calibration.ts";
import { saturate } from "../../../src/bench/saturation/saturate.ts";
import { aboutSetting } from "../../../src/report/paper/caption.ts";
import { markdownOf } from "../../../src/report/tables/table.ts";
import {
  accidentKinds,
  accidentRules,
  accidentName,
  accidentOf,
  accidentWarnings,
  needsRepeat,
} from "../../../src/bench/analysis/accidents.ts";
import { compareResults } from "../../../src/bench/analysis/comparison.ts";
import { warningsOf } from "../../../src/bench/analysis/warnings.ts";
import { figuresOf, pageOf, resultOf, run, sectionsOf, sourceOf, textsIn } from "../../report/fixture.ts";
import { flagsOf } from "../../support/flags.ts";
import { simulation } from "../../support/kinds.ts";

const live = (id, changes = {}) => run(id, { simulated: false, transport: "tcp", siteCount: 3, ...changes });
const had = (rule) => (rule ? { warnings: [{ rule, detail: rule }], throughputOpsPerSec: 777_777 } : {});
const lost = (reason, ...gone) => ({ gone, lost: gone.map((replica) => ({ replica, reason })) });
const full = "stopped: cannot write journal: ENOSPC: no space left on device, write";
const after = (...faults) => ({ faults: { events: faults.map((fault) => ({ fault })) } });
const damaged = after({ type: "damage" });
const powerCut = { type: "crash", unsynced: "lost" };
const spread = {
  partitions: [{ nodes: [0, 1, 2] }, { nodes: [3, 4, 5] }],
  partitioning: { managerReplicas: 1, nodes: [] },
};

test.each([
  ["crashes of a scenario", { gone: [0, 1] }, null],
  ["a journal that a scenario damaged", { ...damaged, ...lost("does not start: checksum", 1) }, null],
  ["a full disk in that scenario", { ...damaged, ...lost(full, 1) }, "lost"],
  ["a power cut beside another step", { ...after({ type: "heal" }, powerCut), ...lost("does not start", 1) }, null],
  ["a failed restart after a plain crash", { ...after({ type: "crash" }), ...lost("does not start", 1) }, "lost"],
  ["a failed restart", lost("does not start: EADDRINUSE", 1), "lost"],
  ["two full disks of three", lost(full, 0, 1), "unwritable"],
  ["two of five", { replicas: 5, ...lost(full, 0, 1) }, "lost"],
  ["a full disk and a crash", { ...lost(full, 0), gone: [0, 1] }, "unwritable"],
  ["a loss that is not tolerated", { toleratedFailures: 0, unknown: 9, ...lost(full, 0) }, "unwritable"],
  ["one that is survived nonetheless", { toleratedFailures: 0, ...lost(full, 0) }, "lost"],
  ["two broken connections", lost("was disconnected", 0, 1), "quorum"],
  ["one replica of each group", { ...spread, ...lost(full, 0, 3) }, "lost"],
  ["two of one group", { ...spread, ...lost(full, 3, 4) }, "unwritable"],
  ["the only manager", { ...spread, ...lost(full, 6) }, "unwritable"],
])("%s", (_, changes, accident) => expect(accidentOf(live(0, changes))).toBe(accident));

test.each([
  [100, 5, 0],
  [100, 6, 1],
  [3, 1, 0],
])("of %i periods, %i throttled ones give %i warnings", (periods, throttled, count) =>
  expect(accidentWarnings(live(0), 0, { periods, throttled })).toHaveLength(count),
);

test("a suspension replaces the advice about timeouts", () => {
  const observed = { ...live(0), timeouts: 1, undecided: null };
  expect(warningsOf(observed)).toMatchObject([{ rule: "timeouts" }]);
  expect(warningsOf({ ...observed, accidents: accidentWarnings(observed, 6e6, undefined) })).toEqual([
    { rule: "suspended", detail: expect.stringContaining("6.0 s") },
  ]);
});

test("a resumed sweep keeps a violation, and what the same quota would throttle again", () => {
  const runs = [{}, had("lost"), { ...had("lost"), violations: [{}] }, had("throttled")].map((own) => live(0, own));
  expect(runs.map((one) => needsRepeat(one, 2))).toEqual([false, true, false, false]);
  expect(runs.map((one) => needsRepeat(one, 4))).toEqual([false, true, false, true]);
});

describe.each(accidentKinds)("%s", (kind) => {
  const name = accidentName(kind);
  const hasNumbers = !["unwritable", "quorum"].includes(kind);

  test("a repeat counts in no median, figure or comparison", simulation, () => {
    const [own, others] = [
      [live(0), live(0, { ...had(kind), repeat: 1 })],
      [live(1), live(1, { repeat: 1 })],
    ];
    expect(spreadCell(own, (one) => one.throughputOpsPerSec)).toBe("12,345");
    expect(relativeSpeeds([own, others])).toBeNull();
    expect(summary([...own, ...others])).toContain(`${name} in 1 of 2`);
    const [point] = compareResults(own, others).points;
    expect([point.repeats, point.accidents, Math.round(point.metrics[0].a)]).toEqual([[1, 2], [1, 0], 12_345]);
    const [{ answer, figures, tables, setting }] = sectionsOf(sourceOf(resultOf(...own, ...others)));
    expect(pageOf(sourceOf(resultOf(...own, ...others)))).toMatch(
      new RegExp(`notice bad">[^<]*not ranked[^]*<td>${name}`),
    );
    const inPaper = [answer.parts.map(({ table }) => table), textsIn(answer), aboutSetting(setting)];
    for (const text of [inPaper, ...figures, ...tables.map(markdownOf)].map((one) => JSON.stringify(one))) {
      expect(text).toMatch(new RegExp(`${name}|${accidentRules[kind].advice[0]}`));
      expect(text).not.toMatch(/777,?777\b|395,/);
    }
  });

  test("a point of a sweep has no winner", simulation, () => {
    const runs = [1, 2, 4].flatMap((clients) =>
      [0, 1, 2].map((id) => live(id, { varied: { clients }, ...had(id === 1 && clients === 2 && kind) })),
    );
    const result = { ...resultOf(...runs), sweep: { vary: [{ key: "clients", values: [1, 2, 4] }] } };
    const [{ answer, figures }] = sectionsOf(sourceOf(result));
    const { cells } = answer.parts[0].table;
    expect(cells[1].map((cell) => cell.startsWith("*"))).toEqual([false, true, false, true]);
    expect(cells.find(([row]) => row === "Protocol B")[2]).toBe("–");
    expect(sweepSummary(result, "brief")).toMatch(/\(protocol-1\s+at\s+clients=2\)/);
    const figure = JSON.stringify(figures.find((one) => one.name === "throughput-by-clients"));
    expect(figure).toContain(
      hasNumbers ? "not ranked (Protocol B at clients=2)" : `${name}, so left out: Protocol B at clients=2`,
    );
    expect([figure.includes(":777777"), figure.includes("datum.accident")]).toEqual([hasNumbers, hasNumbers]);
    expect(sweepSummary(result)).toMatch(new RegExp(`protocol-1 +${name} +${hasNumbers ? "777,777" : "–"}`));
  });

  test("a series' label names the accident of its only run, if that has numbers", simulation, () => {
    const figures = JSON.stringify(figuresOf(sourceOf(resultOf(live(0), live(1, had(kind))))));
    expect([figures.includes(`Protocol A (${name})`), figures.includes(`Protocol B (${name})`)]).toEqual([
      false,
      hasNumbers,
    ]);
  });

  test("a result without another run still has a report", simulation, () => {
    const only = live(0, had(kind));
    expect(pageOf(sourceOf(resultOf(only)))).toMatch(/notice bad">[^<]*not ranked/);
    expect(figuresOf(sourceOf(resultOf(only))).length > 0).toBe(hasNumbers);
    expect(summary([only])).not.toMatch(/NaN|undefined/);
    expect(compareResults([only], [live(0)]).points).toMatchObject([
      {
        repeats: [0, 1],
        metrics: Array.from({ length: hasNumbers ? 6 : 0 }, () => ({ verdict: "unclear", reason: "accident" })),
      },
    ]);
  });
});

test.each([
  [[1], [1, 2, 2, 4], 4],
  [[1, 2], [1, 2, 2], 1],
])("a ramp with accidents in steps %j tries the rates %j", simulation, async (broken, rates, rateOpsPerSec) => {
  const ramp = {
    flags: flagsOf({ costs: "even" }),
    rule: { factor: 10, thresholds: [] },
    search: { from: 1, to: 4, confirms: true },
  };
  const openLoop = { offeredOpsPerSec: 1, arrived: 1, dropped: 0 };
  const runJobs = async ([job], finished) => {
    finished(job, live(0, { openLoop, ...had(broken.includes(job.index) && "suspended") }), {});
    return true;
  };
  const kept = vi.fn<() => void>();
  await saturate(ramp, ".", runJobs, kept);
  expect(kept.mock.calls.map(([job]) => job.rate)).toEqual(rates);
  expect(kept.mock.lastCall[3]).toMatchObject([{ rateOpsPerSec, brokeAtOpsPerSec: null }]);
});

test("calibration repeats a run once, and then gives up", async () => {
  const [point] = await planCalibration(flagsOf({ transport: "inproc" }), [1], ".", 3);
  const attempts = ["suspended", null, "throttled", "throttled"];
  const runJobs = async ([reference, job]) => [
    { job: reference, result: live(0) },
    { job, result: live(0, had(attempts.shift())) },
  ];
  const measure = () => runPoints([point], "", () => {}, new AbortController().signal, runJobs);
  expect(await measure()).toMatchObject([{ result: { warnings: [] } }]);
  await expect(measure()).rejects.toThrow("raft: throttled");
});
