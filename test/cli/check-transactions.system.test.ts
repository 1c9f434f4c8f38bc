/** `paxbench check` with the models of transactions. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { runCommand } from "../support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-transactions-"));
afterAll(() => rmSync(folder, { recursive: true }));

const paxbench = (...words: string[]) => runCommand(words, folder);

const file = (name: string, ...lines: readonly string[]): string => {
  writeFileSync(join(folder, name), lines.join("\n"));
  return join(folder, name);
};

const writer = [
  '{:type :invoke, :process 0, :time 10, :value [[:append "<x>" :a]]}',
  '{:type :ok, :process 0, :time 20, :value [[:append "<x>" :a]]}',
];
const reader = [
  '{:type :invoke, :process 0, :time 15, :value [[:r "<x>" nil]]}',
  '{:type :ok, :process 0, :time 30, :value [[:r "<x>" []]]}',
];
const witness = [
  '{:type :invoke, :process 0, :time 40, :value [[:r "<x>" nil]]}',
  '{:type :ok, :process 0, :time 50, :value [[:r "<x>" [:a]]]}',
];
const stale = file("stale.edn", ...writer, "{:type :info, :process :nemesis, :f :kill}", ...reader);
const lists = ["--model", "list-append"];

it("names and draws an anomaly", async () => {
  const page = join(folder, "why.html");
  const { code, stdout } = await paxbench("check", stale, ...lists, "--html", page);
  expect(code).toBe(1);
  expect(stdout).toMatch(
    /^not strictly serializable: 2 transactions on 1 key.*\(stale read\).*rt: T1 finished before T2/s,
  );
  expect(readFileSync(page, "utf8")).toMatch(/<svg.*append &#34;&#60;x&#62;&#34;.*anti-dependency/s);
});

it("checks the chosen level", async () => {
  const { code, stdout } = await paxbench(
    "check",
    file("seen.edn", ...writer, ...reader, ...witness),
    ...lists,
    "--consistency",
    "serializable",
    "--json",
  );
  expect([code, JSON.parse(stdout)]).toMatchObject([0, { valid: true, anomalies: [], operations: 3, keys: 1 }]);
});

it("is undecided if no read saw a write", async () => {
  const { code, stdout } = await paxbench("check", stale, ...lists, "--consistency", "serializable", "--json");
  expect([code, JSON.parse(stdout)]).toMatchObject([
    3,
    { valid: "unknown", provesNothing: "no read saw another transaction's write" },
  ]);
});

it("merges several files by their times", async () => {
  expect((await paxbench("check", file("a.edn", ...writer), file("b.edn", ...reader, ...witness), ...lists)).code).toBe(
    0,
  );
});

it("is undecided without invocations", async () => {
  expect((await paxbench("check", file("completions.edn", writer[1]!, reader[1]!), ...lists)).code).toBe(3);
});

it.each([
  [[file("anonymous.edn", "{:type :invoke :value [[:append 1 1]]}")], /:1: .*try --model list-append\n/],
  [[stale, "--consistency", "serializable"], /needs --model list-append or rw-register; allowed with/],
  [[stale, ...lists, "--consistency", "sequential"], /needs --model kv; allowed with/],
  [[stale, ...lists, "--nil", "any"], /--nil with --model list-append; allowed with --model kv/],
  [[stale, "--model", "rw-register"], /stale.edn:1: f is "append"; allowed/],
] as const)("refuses bad input in one line (%#)", async (words, message) => {
  const { code, stderr } = await paxbench("check", ...words);
  expect([code, stderr.trim().split("\n").length]).toEqual([2, 1]);
  expect(stderr).toMatch(message);
});
