import { expect, test } from "vitest";
import { backdated } from "../../src/check/backdated.ts";
import { checkLinearizability, kv } from "../../src/check/index.ts";
import { RecordedHistory } from "../../src/check/recorded-history.ts";

/** A write returns at 100 µs, and an operation that begins at 300 µs does not see it. */
const missing = (operation) => {
  const history = new RecordedHistory();
  history.called(0, { type: "put", key: "k", value: Uint8Array.of(65) }, 0);
  history.returned(0, { ok: true, value: null }, 100);
  history.called(1, operation, 300);
  history.returned(1, { ok: true, value: null }, 400);
  return [0, 199, 200].map(
    (staleness) => checkLinearizability(backdated(history.operations, staleness), kv).linearizable,
  );
};

test("a read may miss the writes that returned at most its staleness before it", () => {
  expect(missing({ type: "get", key: "k" })).toEqual([false, false, true]);
});

test("an operation that writes may miss none", () => {
  expect(missing({ type: "swap", key: "k", value: Uint8Array.of(66) })).toEqual([false, false, false]);
});
