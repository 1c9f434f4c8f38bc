/** A failed condition is an observation, from the recording to the explanation. The random tests compare it with the definition. */
import type { Operation, OperationResult } from "paxbench";
import { checkLinearizability, checkSequential, kv, readHistory, whyVacuous } from "paxbench/check";
import { expect, test } from "vitest";
import { witnessJson } from "../../src/check/linearizability/witness-json.ts";
import { witnessText } from "../../src/check/linearizability/witness-text.ts";
import { RecordedHistory } from "../../src/check/recorded-history.ts";
import { done, moved } from "../../src/core/operation.ts";
import { encodeReply } from "../../src/core/transaction-calls.ts";

const put = (key: string, value: string) => ({ type: "put", key, value: Buffer.from(value) }) as const;
const cas = (key: string, from: string) => ({ ...put(key, "9"), type: "cas", expected: Buffer.from(from) }) as const;
const txn = (...operations: ReturnType<typeof put | typeof cas>[]): Operation => ({ type: "txn", operations });
const differs: OperationResult = { ok: false, value: null };
const aborted: OperationResult = { ok: false, results: [] };

/** Records the operation after writes of "1" to x and y. */
const recorded = (operation: Operation, result: OperationResult): RecordedHistory => {
  const history = new RecordedHistory();
  for (const [i, each] of [put("x", "1"), put("y", "1"), operation].entries()) {
    history.called(0, each, 2 * i);
    history.returned(0, each === operation ? result : done, 2 * i + 1, i);
  }
  return history;
};

test.each([
  ["a cas of another value", cas("x", "2"), differs, true],
  ["a cas of the right value", cas("x", "1"), differs, false],
  ["a cas in a range that has moved", cas("x", "1"), moved, true],
  ["a cas of a locked key", cas("x", "1"), encodeReply({ type: "locked", holders: [] }), true],
  ["a put", put("x", "2"), differs, true],
  ["a transaction with one wrong condition", txn(cas("x", "1"), cas("y", "2")), aborted, true],
  ["a transaction whose conditions all hold", txn(cas("x", "1"), cas("y", "1")), aborted, false],
  ["a transaction that compares its own write", txn(put("x", "2"), cas("x", "1")), aborted, true],
  ["a transaction without conditions", txn(put("x", "2")), aborted, true],
])("the failure of %s has the same verdict in memory and in the file", (_, operation, result, holds) => {
  const history = recorded(operation, result);
  expect(readHistory(history.toJsonLines().split("\n"))).toEqual(history.operations);
  expect(checkLinearizability(history.operations, kv).linearizable).toBe(holds);
  expect(checkSequential(history.operations).sequential).toBe(holds);
});

const wrong = recorded(cas("x", "1"), differs);
const edited = (from: string, to: string): string[] => wrong.toJsonLines().replace(from, to).split("\n");

test("only the field makes a fail an observation", () => {
  expect(readHistory(edited(',"mismatch":true', ""))).toHaveLength(2);
  expect(readHistory(edited("true", "false"))).toHaveLength(2);
  expect(readHistory(edited("mismatch", "differs"), { fields: { mismatch: "differs" } })).toEqual(wrong.operations);
  expect(() => readHistory(edited("fail", "ok"))).toThrow("history:6: type is ok, but mismatch is true; allowed");
  expect(() => readHistory(edited("true", '"maybe"'))).toThrow('history:6: mismatch is "maybe"; allowed');
});

test("the witness says that the cas did not match", () => {
  const verdict = checkLinearizability(wrong.operations, kv);
  if (verdict.linearizable !== false) throw new Error("not refuted");
  expect(witnessText(verdict.witness, kv)).toContain('line 5–6  process 0  cas "1" → "9" did not match');
  expect(witnessJson(verdict.witness).culprit).toMatchObject({ f: "cas", mismatch: true, returned: 6 });
});

test("mismatches alone prove nothing", () => {
  expect(whyVacuous(recorded(cas("x", "2"), differs).operations)).toBe("no read saw a value");
});
