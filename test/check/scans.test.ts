import { expect, test } from "vitest";
import { RecordedHistory } from "../../src/check/recorded-history.ts";
import { checkScansContinue } from "../../src/check/scans.ts";

const rest = { type: "scan", key: "m", limit: 2 };
const get = { type: "get", key: "a" };

/** Client 0 finds one of three keys in the range that ends at `m`, and then calls `next`. */
const historyWith = (next, room?) => {
  const history = new RecordedHistory(room);
  history.called(0, { type: "scan", key: "a", limit: 3 }, 0, "m");
  history.returned(0, { ok: true, entries: [{ key: "b", value: Uint8Array.of(1) }] }, 1);
  history.called(1, get, 1);
  history.called(0, next, 1);
  return history;
};

test.each([get, { ...rest, key: "n" }, { ...rest, limit: 1 }])("a scan must not go on with %o", (next) => {
  expect(checkScansContinue(historyWith(next).operations)).toHaveLength(1);
});

test.each([
  ["return", (history) => history.returned(0, { ok: true, entries: [] }, 2)],
  ["stay open", () => {}],
  ["fail", (history) => history.failed(0, 2)],
  ["be given up", (history) => (history.abandoned(0, 2, 2), history.called(0, get, 3))],
])("the next part of a scan may %s", (_, end) => {
  const history = historyWith(rest);
  end(history);
  expect(checkScansContinue(history.operations)).toEqual([]);
});

test("a history may be cut between the parts of a scan", () => {
  const { operations } = historyWith(rest, 100);
  expect(operations).toMatchObject([{ result: [["b", "\x01"]] }]);
  expect(checkScansContinue(operations)).toEqual([]);
});
