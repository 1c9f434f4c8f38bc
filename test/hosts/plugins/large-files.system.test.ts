/** Tests how hosts stream large files, with traces as the example. */
import { spawn, spawnSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { ShortLines } from "../../../src/sdk/text/long-lines.ts";
import { launcher, waitingFor } from "../../support/command.ts";
import { folderWith, notices, saved } from "../../support/saved.ts";
import { described, opened, openedFile, replayed, sourceOf } from "../../support/traces.ts";
import { sampled } from "../../support/wide.ts";
import { expectMessage, expectUsageError } from "../../support/refusal.ts";

const useTemporary = (folder: string): void => {
  vi.stubEnv("TMPDIR", folder);
  onTestFinished(() => void vi.unstubAllEnvs());
};

test("a file is converted once for each version and setting, and leaves nothing in the temporary folder", () => {
  const [file, temporary] = [saved("op,key,size\nset,a,20\n"), folderWith()];
  useTemporary(temporary);
  expect(replayed(openedFile(file), 1)).toEqual(["put a 20B"]);
  const told = notices();
  openedFile(file, { valueBytes: "9" });
  expect(told).toEqual([]);
  expect(replayed(openedFile(file, { maxValueBytes: "10" }), 1)).toEqual(["put a 10B"]);
  writeFileSync(file, "op,key,size\nset,bb,20\n");
  expect(replayed(openedFile(file), 1)).toEqual(["put bb 20B"]);
  expect(readdirSync(temporary)).toEqual([]);
});

test("a missing file or temporary folder is refused in one line", async () => {
  const file = saved("op,key\nget,a");
  await expectUsageError(() => openedFile(`${file}.not`), `${file}.not`);
  useTemporary(`${file}.not`);
  const refused = Promise.try(() => openedFile(file)).finally(() => vi.unstubAllEnvs());
  await expectUsageError(refused, "TMPDIR");
});

test("a pipe that is needed with two settings is refused for that reason", async () => {
  const pipe = join(folderWith(), "pipe");
  spawnSync("mkfifo", [pipe]);
  spawn("cp", [saved("op,key,size\nset,a,20\n"), pipe]);
  expect(replayed(openedFile(pipe), 1)).toEqual(["put a 20B"]);
  expect(replayed(openedFile(pipe), 1)).toEqual(["put a 20B"]);
  // This writer keeps the test from blocking if the pipe is opened again.
  const writer = spawn("cp", [saved(""), pipe]);
  onTestFinished(() => void writer.kill());
  await expectUsageError(() => openedFile(pipe, { maxValueBytes: "10" }), pipe);
});

test("a long line is split only outside quotes, and later lines keep their numbers", () => {
  const key = `é}\\"}'${"}".repeat(900)}`;
  const list = `[${Array.from({ length: 700 }, (_, index) => `{"f":"read","key":"${key}${index}"}`).join(",")}]`;
  const lines = [...new ShortLines(saved(list), 2 ** 20)];
  expect(lines.length).toBeGreaterThan(1);
  expect(lines.join("")).toBe(list);
  expect(replayed(opened(list), 700).at(-1)).toBe(`get ${key.replace("\\", "")}699`);
  expect(() => opened(`\n${list}\n{"f": "red", "key": "k"}`)).toThrow(/file: line 3: f is "red"/);
});

test("a line that cannot be split is refused with the limit", async () => {
  const lines = new ShortLines(saved(`a\n${"x".repeat(2 ** 21)}`), 2 ** 20);
  await expectUsageError(() => [...lines], "file:2");
});

test("a fast and a slow client get their operations from a trace that is larger than the cache", () => {
  const rows = Array.from({ length: 600_000 }, (_, index) => `${index % 4},write,key${index},${index}`);
  const told = notices();
  const trace = opened(`process,f,key,value\n${rows.join("\n")}`);
  expect(told[1]).toMatch(/clients read a temporary copy of \d+ MiB/);
  const [fast, slow] = [sourceOf(trace, 0, 2), sourceOf(trace, 1, 2)];
  const first = slow.next(0);
  const wrong = rows.findIndex((_, turn) => {
    const index = (2 * turn) % rows.length;
    return described(fast.next(turn)) !== `put key${index} ${index}`;
  });
  expect(wrong).toBe(-1);
  expect([first, slow.next(1)].map(described)).toEqual(["put key1 1", "put key3 3"]);
});

/** Runs a trace under a small heap. It comes through a pipe, which only the first process can read, and only once. */
const run = (file: string, transport: string) => {
  const out = join(folderWith(), "out");
  const flags = `-p raft --transport ${transport} --workload trace --set file=/dev/stdin --rate 200 --duration 1500ms --warmup 0 --history --no-report --quiet`;
  const waiting = waitingFor({ replies: 1 });
  const script = `cat "$1" | "$2" --max-old-space-size=64 "$5" "$3" run ${flags} --out "$4"`;
  const { status, stderr } = spawnSync("sh", ["-c", script, "sh", file, process.execPath, launcher, out, waiting]);
  return { status, stderr: String(stderr), history: () => readFileSync(join(out, "history.jsonl"), "utf8") };
};

sampled(test, ["inproc", "tcp"])("the clients of %s read the copy that the plan made", (transport) => {
  const { status, history } = run(saved("0,ours,4,12,1,set,0\n"), transport);
  expect(status).toBe(0);
  expect(history()).toContain('"key":"ours"');
});

test("a trace that is larger than the heap runs, also inside an object, and a single record of that size is refused", () => {
  const record = JSON.stringify({ f: "write", key: "ours", value: "v".repeat(1000) });
  const file = saved(`${record}\n`.repeat(80_000));
  expect(run(file, "sim").status).toBe(0);
  writeFileSync(file, `{"history": [${`${record},`.repeat(80_000)}]}`);
  expect(run(file, "sim").status).toBe(0);
  writeFileSync(file, `{"f": "read", "key": "k", "notes": [${`${record},`.repeat(80_000)}]}`);
  const { status, stderr } = run(file, "sim");
  expect(status).toBe(2);
  expectMessage(stderr, "line 1", /\d+(?= MiB)/g);
});
