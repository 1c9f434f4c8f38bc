/** Checks the name and the explanation of each anomaly, and the input that is refused. */
import { describe, expect, it } from "vitest";
import { checkTransactions, readTransactions } from "../../../src/check/index.ts";
import {
  isolationLevels,
  type IsolationLevel,
  type TransactionModel,
} from "../../../src/check/serializability/models.ts";
import { anomalyText } from "../../../src/check/serializability/text.ts";
import { simulation } from "../../support/kinds.ts";

/**
 * Builds a history. In "ax1 rx12 wy3 ry | fail ax2", the first transaction appends 1 to x, reads [1 2], writes 3 to y
 * and finds y absent. Transactions between semicolons are concurrent, and each such group follows the one before.
 */
const historyOf = (model: TransactionModel, script: string): object[] =>
  script.split(";").flatMap((group) => {
    const completions = group.split("|").map((text, process) => {
      const words = text.trim().split(" ");
      const type = /^(?:fail|info)$/.test(words[0]!) ? words.shift() : "ok";
      const value = words.map((word) => {
        const digits = Array.from(word.slice(2), Number);
        const f = { a: "append", r: "r", w: "w" }[word[0]!];
        return [f, word[1], f === "r" && model === "list-append" ? digits : (digits[0] ?? null)];
      });
      return { process, type, value };
    });
    return [...completions.map((event) => ({ ...event, type: "invoke" })), ...completions];
  });

const check = (model: TransactionModel, script: string, consistency: IsolationLevel = "strict-serializable") =>
  checkTransactions(readTransactions(historyOf(model, script), model), { consistency });

/** Each case has the anomalies, and the number of levels that it violates, from the strongest on. */
const cases: Record<TransactionModel, readonly (readonly [script: string, types: string, levels: number])[]> = {
  "list-append": [
    ["ax1; ax2 rx12; rx12", "", 0],
    ["info ax1; rx; rx1", "", 0],
    ["info ax1 ay1 | fail ax2; rx ry", "", 0],
    ["fail ax1; ax1; rx1", "", 0],
    ["ax1 ay1 | ax2 ay2 | rx12 ry21", "G0", 3],
    ["ax1 ax3 | ax2 | rx123", "G0", 3],
    ["fail ax1 | rx1", "G1a", 3],
    ["ax1 ax2 | rx1", "G1b", 3],
    ["ax1 ry1 | ay1 rx1", "G1c", 3],
    ["ax1 ay1 | rx ry1", "G-single", 3],
    ["info ax1 ay1 | rx ry1", "G-single", 3],
    ["ax1 | ay1 | rx1 ry | rx ry1", "G-nonadjacent", 3],
    ["rx ay1 | ry ax1", "G2-item", 2],
    ["rx ax1 | rx ax2", "lost-update", 3],
    ["ax1; rx", "G-single-realtime", 1],
    ["ax1; ax2; rx21", "G0-realtime", 1],
    ["rx1; ax1", "G1c-realtime", 1],
    ["ax1 rx", "internal", 3],
    ["rx1 ax1", "internal", 3],
    ["ax1 | ax2 | rx12 | rx21", "incompatible-order", 3],
    ["ax1 ax2 | ax3 | rx23", "incompatible-order", 3],
    ["ax1 | rx11", "duplicate-elements", 3],
    ["rx1", "garbage-read", 3],
  ],
  "rw-register": [
    ["wx1 | wx2; rx1", "", 0],
    ["info wx1; wx2; rx2; rx1", "", 0],
    ["fail wx1 | rx1", "G1a", 3],
    ["wx1 wx2 | rx1", "G1b", 3],
    ["wx1 ry1 | wy1 rx1", "G1c", 3],
    ["wx1 wy1 | rx1 wx2 wy2 | rx2 ry1", "G-single", 3],
    ["wx1 wy1; rx1 wy2 | ry1 wx2", "G2-item", 2],
    ["wx1; rx1 wx2 | rx1 wx3", "lost-update", 3],
    ["wx1; wx2; rx1", "G-single-realtime", 1],
    ["wx1; wx2; rx1 wx3", "G-single-realtime", 1],
    ["wx1 | wx2; rx1; rx2", "G-single-realtime", 1],
    ["wx1 | rx rx1", "internal", 3],
  ],
};

describe.each(["list-append", "rw-register"] as const)("%s", (model) => {
  it.each(cases[model])("%s has the anomalies '%s'", (script, types, levels) => {
    expect(String(check(model, script).anomalies.map(({ type }) => type))).toBe(types);
    const verdicts = isolationLevels.map((level) => check(model, script, level));
    expect(verdicts.map(({ valid }) => valid)).toEqual(
      verdicts.map(({ provesNothing }, i) => i >= levels && (provesNothing === undefined || "unknown")),
    );
  });
});

it("forbids write skew under snapshot isolation if both write a key that nobody reads", () => {
  const { anomalies } = check("list-append", "rx ay1 az1 | ry ax1 az2", "snapshot-isolation");
  expect(anomalies.map(({ type }) => type)).toEqual(["G-single"]);
});

it("draws the shortest cycle", () => {
  const [anomaly] = check("list-append", "ax1 rz1 | rx1 ay1 | ry1 az1 | au1 rv1 | av1 ru1").anomalies;
  expect(anomalyText(anomaly!).split("\n").slice(2)).toEqual([
    "  ┌─▶ T5 (process 4, lines 5–10): append v 1, read u [1]",
    "  │    ↓ wr: T5 appended 1 to key v, and T4 read [1]",
    "  │   T4 (process 3, lines 4–9): append u 1, read v [1]",
    "  └────┘ wr: T4 appended 1 to key u, and T5 read [1]",
  ]);
});

it("finds a cycle that is longer than the call stack, and abridges it", simulation, () => {
  const length = 15_000;
  const events = Array.from({ length }, (_, i) => ({
    type: "ok",
    value: [
      ["r", i, 1],
      ["w", (i + 1) % length, 1],
    ],
  }));
  const { anomalies } = checkTransactions(readTransactions(events, "rw-register"));
  expect(anomalies.map(({ type, omitted }) => [type, omitted])).toEqual([["G1c", length - 1000]]);
  expect(anomalyText(anomalies[0]!)).toContain("⋮ 14988 more");
});

it("orders the writes without a search if reads are only stale, however much", () => {
  const events = Array.from({ length: 2000 }, (_, i) => ({
    type: "ok",
    value: [i % 2 === 0 ? ["w", "x", i] : ["r", "x", 2 * Math.floor(i / 4)]],
  }));
  const limits = { clock: () => 1, deadline: 0, memory: 0 };
  const history = readTransactions(events, "rw-register");
  expect(checkTransactions(history, { consistency: "serializable", limits }).valid).toBe(true);
});

describe("a verdict that is not earned", () => {
  it("is unknown if the order of writes was not found in time", () => {
    const history = readTransactions(historyOf("rw-register", "wx1; wx2; rx1"), "rw-register");
    const limits = { clock: () => 1, deadline: 0, memory: 2 ** 20 };
    expect(checkTransactions(history, { limits })).toEqual({ valid: "unknown", anomalies: [], reason: "time" });
  });

  it("is unknown for real time without invocations", () => {
    const history = readTransactions("{:type :ok :value [[:w :x 1]]}\n{:type :ok :value [[:r :x 1]]}", "rw-register");
    expect(checkTransactions(history).reason).toBe("invocations");
    expect(checkTransactions(history, { consistency: "serializable" }).valid).toBe(true);
  });

  it("says so if nothing was read", () => {
    expect(check("list-append", "ax1; ax2")).toEqual({
      valid: "unknown",
      anomalies: [],
      provesNothing: "no read saw another transaction's write",
    });
  });
});

it.each([
  ["list-append", "ax1; ax1", /^history:4: key x gets 1 twice, on lines 1–2 and 3–4; write values /],
  ["rw-register", "wx1 wx1", /gets 1 twice/],
  ["rw-register", "wx", /^history:1: write has value null; allowed: /],
  ["rw-register", "ax1", /allowed with --model rw-register: read, write, cas, swap; or try --model list-append$/],
  ["list-append", "wx1", /try --model rw-register$/],
] as const)("refuses for %s: %s", (model, script, message) => {
  expect(() => check(model, script)).toThrow(message);
});

it.each([
  ["[[:append :x 2]]", /ok has value .*; it must repeat what it invoked/],
  ["[[:append :x 1]]", /it must repeat what it invoked/],
  ['[[:append :x 1] [:r :x "1"]]', /reads return strings, and 1 is appended/],
  ["[[:append :x 1] [:r :x]]", /a read returns missing/],
])("refuses the completion %s", (value, message) => {
  const text = `{:type :invoke :value [[:append :x 1] [:r :x nil]]}\n{:type :ok :value ${value}}`;
  expect(() => readTransactions(text, "list-append")).toThrow(message);
});
