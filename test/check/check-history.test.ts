import { expect, test } from "vitest";
import { checkHistory, guaranteeOf } from "../../src/check/check-history.ts";
import { defaultLimits } from "../../src/check/linearizability/limits.ts";
import { RecordedHistory } from "../../src/check/recorded-history.ts";
import { verdictOf } from "../../src/check/violation.ts";
import { done } from "../../src/sdk/core/operation.ts";

const value = Uint8Array.of(49);
const cas = { type: "cas", key: "k", expected: null, value };
const steps = {
  w: [{ type: "put", key: "k", value }, done],
  r: [
    { type: "get", key: "k" },
    { ok: true, value },
  ],
  m: [cas, { ok: false, value: null }],
  e: [cas, null],
};

test.each([
  ["writes alone", "www", 0, "no read saw a value"],
  ["a write that is read", "wr", 2, null],
  ["correct mismatches", "wrmmmmm", 7, null],
  ["a few errors", "wree", 2, null],
  ["errors of every cas", "wreeeee", 0, "no cas succeeded (5 failed)"],
  ["the same beside a mismatch", "wrmeeeee", 0, "no cas succeeded (1 mismatched, 5 failed)"],
])("the evidence of %s", (_, script, examined, provesNothing) => {
  const history = new RecordedHistory();
  for (const [operation, result] of script.split("").map((letter) => steps[letter])) {
    history.called(0, operation, 0);
    if (result === null) history.failed(0, 0);
    else history.returned(0, result, 0);
  }
  const verdict = checkHistory({ isCut: false, operations: () => history }, guaranteeOf(), defaultLimits);
  expect(verdict).toMatchObject({ holds: examined > 0 || "unknown", examined, provesNothing });
});

test("a check passes only if it has examined something and found nothing", () => {
  const evidence = { violations: [{ check: "ledger", detail: "" }], examined: { ledger: 3, reads: 0, durable: 1 } };
  const verdicts = ["ledger", "reads", "leaders", "durable"].map((check) => verdictOf(check, evidence));
  expect(verdicts).toEqual([false, "unknown", "unknown", true]);
});
