import { expect, test } from "vitest";
import { selected } from "../../src/cli/report-selection.ts";
import { UsageError } from "../../src/sdk/core/errors.ts";
import { measuredRuns } from "../../src/report/series/source.ts";
import { resultOf, run, sectionsOf, sourceOf } from "../report/fixture.ts";
import { simulation } from "../support/kinds.ts";

const runs = [
  run(0, { protocol: "omnipaxos", title: "Omni-Paxos", toleratedFailures: 2 }),
  run(1, { protocol: "atlas", title: "Atlas", toleratedFailures: 1 }),
  run(2, { protocol: "atlas2", title: "atlas2", toleratedFailures: 2 }),
];
const source = sourceOf({
  ...resultOf(...runs),
  knees: runs.map(({ protocol }) => ({
    protocol,
    rateOpsPerSec: 100,
    responseP99Ms: 5,
    brokeAtOpsPerSec: null,
    rule: "none",
  })),
});

test.each([
  [["atlas2"], ["atlas2"]],
  [["atlas2=atlas"], ["atlas2"]],
  [
    ["atlas2, Omni-Paxos,", "atlas2"],
    ["omnipaxos", "atlas2"],
  ],
  [["all"], ["omnipaxos", "atlas"]],
  [["leaders"], ["omnipaxos"]],
  [["leaderless"], ["atlas"]],
])("-p %j keeps the runs, knees and curves of %j", (protocol, names) => {
  const [shown] = selected([source], { protocol });
  expect(measuredRuns(shown).map(({ result, curves }) => [result.protocol, curves.response.points])).toEqual(
    measuredRuns(source)
      .filter(({ result }) => names.includes(result.protocol))
      .map(({ result, curves }) => [result.protocol, curves.response.points]),
  );
  expect(shown.result.knees.map((knee) => knee.protocol)).toEqual(names);
});

test.each([
  ["Atlas", "Atlas (f=1)", "Atlas (tolerates 1 failure)"],
  ["Atlas, f=10", "Atlas, f=10 (f=1)", "Atlas, f=10 (tolerates 1 failure)"],
  ["Atlas (f=1)", "Atlas (f=1)", "Atlas (f=1)"],
  ["A, tolerates 1 failure", "A, tolerates 1 failure", "A, tolerates 1 failure"],
])("with the label %s, tables and figures state the lower tolerance once", simulation, (text, inTable, inFigure) => {
  const [{ tables, figures }] = sectionsOf(...selected([source], { label: [`atlas=${text}`, "atlas2=Atlas (f=2)"] }));
  expect(tables[0].rows.map(([name]) => name.text)).toEqual([inTable, "Atlas (f=2)", "Omni-Paxos"]);
  expect(tables[0].notes).toContain("f: failures tolerated, 2 unless stated");
  expect(figures[0].spec.usermeta.series.map(({ label }) => label)).toEqual([inFigure, "Atlas (f=2)", "Omni-Paxos"]);
});

test("a plan's title does not hide a lower tolerance", () => {
  const result = { ...source.result, sweep: { vary: [], titles: { atlas: "Fast" } } };
  const [{ figures }] = sectionsOf({ ...source, result });
  expect(figures[0].spec.usermeta.series[0].label).toBe("Fast (tolerates 1 failure)");
});

test.each([
  [{ protocol: ["raft"] }, '--protocol: no runs of "raft"; the result has omnipaxos, atlas, atlas2'],
  [{ protocol: ["atlas,omnipaxso"] }, '"omnipaxso" (did you mean omnipaxos?)'],
  [{ protocol: [","] }, "the result has"],
  [{ label: ["raft=R"] }, '--label raft=R: no runs of "raft"; the result has'],
  [{ label: ["atlas"] }, "allowed: NAME=TEXT"],
  [{ label: ["atlas= "] }, "allowed: NAME=TEXT"],
  [{ label: [`atlas=${"x".repeat(101)}`] }, "1 to 100 characters"],
  [{ label: ["atlas=A", "Atlas=B"] }, "atlas already has a label"],
  [{ label: ["atlas=A", "atlas2=A"] }, "atlas2 has the same label"],
  [{ label: ["atlas2=Atlas (f=1)"] }, "atlas has the same label"],
  [{ label: ["atlas2=Atlas (tolerates 1 failure)"] }, "atlas has the same label"],
])("%j is refused", (flags, message) => {
  expect(() => selected([source], flags)).toThrow(UsageError);
  expect(() => selected([source], flags)).toThrow(message);
});
