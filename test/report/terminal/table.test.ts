import { expect, test } from "vitest";
import { table } from "../../../src/report/terminal/table.ts";
import { prose } from "../../../src/report/terminal/terminal.ts";

const header = ["protocol", "ops/s", "response p50", "state", "note"];
const rows = [
  ["raft", "1,020", "0.856 ms", "up", "✓"],
  ["multipaxos", "900", "12.1 ms", "down", "it stopped: its disk was full"],
];

test("where nothing has to fit, each row is one line", () => {
  expect(table(header, rows, 1, Infinity).split("\n")).toEqual([
    "protocol    ops/s  response p50  state                           note",
    "──────────  ─────  ────────────  ─────  ─────────────────────────────",
    "raft        1,020      0.856 ms  up                                 ✓",
    "multipaxos    900       12.1 ms  down   it stopped: its disk was full",
  ]);
});

test("columns that do not fit go on below, beside the names again", () => {
  expect(table(header.slice(0, 4), rows, 1, 32).split("\n")).toEqual([
    "protocol    ops/s  response p50",
    "──────────  ─────  ────────────",
    "raft        1,020      0.856 ms",
    "multipaxos    900       12.1 ms",
    "",
    "protocol    state",
    "──────────  ─────",
    "raft        up",
    "multipaxos  down",
  ]);
});

test("parts are about as wide, and repeat as many columns as name a row", () => {
  const narrow = table(
    ["rate", "protocol", "a", "b", "c", "d"],
    [["10", "raft", ...["1", "2", "3", "4"].map((cell) => cell.padStart(9))]],
    2,
    50,
  );
  expect(narrow.split("\n").filter((line) => line.startsWith("rate"))).toEqual([
    "rate  protocol          a          b",
    "rate  protocol          c          d",
  ]);
});

test("a cell that does not fit even so is folded between words", () => {
  const lines = table(
    ["protocol", "note"],
    rows.map((row) => [row[0]!, row[4]!]),
    1,
    32,
  ).split("\n");
  expect(lines.slice(2)).toEqual(["raft        ✓", "multipaxos  it stopped: its disk", "            was full"]);
});

test.each([20, 40, 60, 80])("no line is longer than %i", (width) => {
  const text = [
    table(header, rows, 1, Math.max(width, 28)),
    prose("! raft: noisy: a deviation of 49 % was seen\n  and more of it, further in", width),
  ];
  expect(text[1]!.split("\n").filter((line) => line.length > width)).toEqual([]);
  expect(text[0]!.split("\n").filter((line) => line.length > Math.max(width, 28))).toEqual([]);
});

test("prose goes on indented, and keeps a number with its unit", () => {
  expect(prose("! raft: a deviation of 49 % was seen", 26)).toBe("! raft: a deviation of\n  49 % was seen");
  expect(prose("  ledger: key hot, position 3", 20)).toBe("  ledger: key\n    hot, position 3");
});

test("a command to replay stays whole, however long", () => {
  const replay = "  replay: paxbench run --protocol raft --seed 1";
  expect(prose(`it failed\n${replay}`, 20)).toBe(`it failed\n${replay}`);
});
