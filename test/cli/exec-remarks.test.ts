import { expect, test } from "vitest";
import { noteOf, weakEvidenceOf } from "../../src/cli/exec-remarks.ts";
import { drawnRun, faultless, fixedCases } from "../../src/hosts/exec/faults.ts";
import { expectTexts } from "../support/texts.ts";

const caseOf = (name) => fixedCases.find((each) => each.name === name);
const { run: restart, secondRun: earlyRestart } = caseOf("a restart of the leader");
const dies = caseOf("a leader that dies").run;
const drawn = drawnRun(2, { replicas: 3, duration: 1e6, restarts: true, duplicates: false });

/** Describes a run in which n0 has crashed, and the nodes have served well unless `service` says otherwise. */
const evidenceOf = (run, service = {}, followersRefuse = false) => ({
  run,
  fault: run.steps.length === 0 ? undefined : { type: "crash", replica: 0 },
  service: { haveRecovered: true, servedTooLittle: null, hadData: true, unproven: [], writersInFault: [1], ...service },
  followersRefuse,
});
const remarksOf = (...given) => weakEvidenceOf(evidenceOf(...given));

test("nodes that have served get no remark", () => {
  expect([faultless(3), restart, earlyRestart, dies, drawn].flatMap((run) => remarksOf(run))).toEqual([]);
});

test("a store that has stopped for good gets one remark, the same after fixed and drawn faults", () => {
  const stopped = { haveRecovered: false, servedTooLittle: "after", unproven: [1], writersInFault: [] };
  expect(remarksOf(drawn, stopped)).toEqual(remarksOf(dies, stopped));
  expectTexts(remarksOf(drawn, stopped), /./);
  expect(noteOf(evidenceOf(dies, stopped))).toBeUndefined();
});

test("restarted nodes that have not served are named, unless followers refuse anyway", () => {
  expectTexts(remarksOf(restart, { unproven: [0, 2] }), /n0, n2/);
  expect(remarksOf(restart, { unproven: [0, 2] }, true)).toEqual([]);
});

test("followers that refuse excuse nothing else", () => {
  expect(remarksOf(restart, { unproven: [0], hadData: false, servedTooLittle: "after" }, true)).toHaveLength(2);
});

test("a run without data gets a remark", () => expectTexts(remarksOf(restart, { hadData: false }), /./));

test.each([
  ["without faults", faultless(3), "after"],
  ["before the faults", restart, "before"],
  ["after the faults", restart, "after"],
])("too few operations %s get a remark", (_, run, servedTooLittle) => {
  expectTexts(remarksOf(run, { servedTooLittle }), /100/);
});

test("the majority should serve during the fault of a case, but not during an early or a drawn one", () => {
  const idle = { writersInFault: [0] };
  expectTexts(remarksOf(restart, idle), /\(n1, n2\).* 1 s/);
  expect([earlyRestart, drawn].flatMap((run) => remarksOf(run, idle))).toEqual([]);
  expect([noteOf(evidenceOf(restart, idle)), noteOf(evidenceOf(restart))]).toEqual([
    undefined,
    expect.stringContaining("(n1, n2)"),
  ]);
});
