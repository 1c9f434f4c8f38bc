/** Runs `paxbench check` on small histories within this process. */
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { readFolder, readResult } from "../../src/bench/read-result.ts";
import { writableFolder } from "../../src/bench/run/result-folder.ts";
import { checkPaths } from "../../src/cli/check/paths.ts";
import { reportError } from "../../src/cli/errors.ts";

const folder = mkdtempSync(join(tmpdir(), "paxbench-check-"));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => void (process.exitCode = undefined));

const checked = async (path: string, flags = {}) => {
  const lines = [];
  const command = { log: (line) => lines.push(line), logToStderr: () => {}, jsonEnabled: () => false };
  const result = await checkPaths(
    command,
    [path],
    { model: "kv", timeout: "60s", memory: "64", quiet: true, ...flags },
    true,
  );
  return { ...result, text: lines.join("\n") };
};

/** Each operation ends before the next begins. */
const inTurn = (...operations: (readonly [f: string, asked: string, answer?: string])[]): string => {
  const lines = operations.flatMap(([f, asked, answer = asked]) => [
    `{:process 0 :type :invoke :f :${f} :value ${asked}}`,
    `{:process 0 :type :ok :f :${f} :value ${answer}}`,
  ]);
  writeFileSync(join(folder, "h.edn"), lines.join("\n"));
  return join(folder, "h.edn");
};

test("with --initial, a counterexample has the values of the file, in the terminal, the JSON and the picture", async () => {
  const file = inTurn(["read", "nil", "0"], ["cas", "[0 4]"], ["write", "0"], ["read", "nil", "4"]);
  const html = join(folder, "why.html");
  const { text, witness } = await checked(file, { initial: "0", html });
  for (const shown of ["read → 0", "cas 0 → 4", "write 0"]) {
    expect(text).toContain(shown);
    expect(readFileSync(html, "utf8")).toContain(shown);
  }
  expect(text).toContain("state: 0\n");
  expect(witness.prefix.map(({ value }) => value)).toEqual([null, [0, 4], 0]);
});

const saved = (...records: object[]): string => {
  writeFileSync(join(folder, "h.jsonl"), records.map((record) => JSON.stringify(record)).join("\n"));
  return join(folder, "h.jsonl");
};

test.each([
  ["Jepsen", "0", true, () => inTurn(["read", "nil", "0"])],
  // The second read is a real violation, which only shows with the flag.
  ["Jepsen", "0", false, () => inTurn(["read", "nil", "0"], ["read", "nil", "7"])],
  [
    "Porcupine",
    '""',
    true,
    () => saved({ ClientId: 0, Input: { Op: "get", Key: "a" }, Call: 1, Output: { Value: "" }, Return: 2 }),
  ],
])("a history of %s that reads %s before any write needs --initial", async (_, initial, isValid, write) => {
  const file = write();
  await expect(checked(file)).rejects.toThrow(`allowed with --initial ${initial} if`);
  expect(process.exitCode).toBeUndefined();
  expect((await checked(file, { initial })).linearizable !== false).toBe(isValid);
  expect((await checked(file, { initial: "null" })).linearizable).toBe(false);
});

test("in our own format, a value that is read before any write is a violation", async () => {
  const read = { process: 0, f: "read" };
  const file = saved({ ...read, type: "invoke", value: null }, { ...read, type: "ok", value: 0 });
  expect(await checked(file)).toMatchObject({ linearizable: false, hint: expect.stringContaining("--initial 0") });
});

test.each([
  [
    undefined,
    [
      ["cas", "[1 4]"],
      ["read", "nil", "0"],
    ],
  ],
  [
    "--nil any",
    [
      ["write", "1"],
      ["read", "nil"],
    ],
  ],
  [
    undefined,
    [
      ["write", "1"],
      ["read", "nil", "7"],
      ["read", "nil"],
    ],
  ],
  [
    "--model list-append",
    [
      ["txn", "[[:append 1 5]]"],
      ["txn", "[[:r 1 nil]]", "[[:r 1 [6]]]"],
    ],
  ],
])("the hint is %s for %j", async (flag, operations) => {
  const { linearizable, hint } = await checked(inTurn(...operations));
  expect(linearizable).toBe(false);
  expect(hint?.match(/--\w+ [\w-]+/)[0]).toBe(flag);
});

const event = (type) => JSON.stringify({ client_no: 0, hops: [{ to: 1 }], type, f: "read", value: null });

test("a list in an operation is not mistaken for the list of operations", async () => {
  writeFileSync(join(folder, "h.jsonl"), `${event("invoke")}\n${event("ok")}\n`);
  await expect(checked(join(folder, "h.jsonl"))).rejects.toThrow("--fields process=client_no");
});

test("a counterexample names only a few of the keys that transactions tie together", async () => {
  const writes = Array.from({ length: 30 }, (_, key) => ["txn", `[[:w ${key} 1] [:w ${key + 1} 2]]`]);
  const torn = ["txn", "[[:r 0 nil] [:r 1 nil]]", "[[:r 0 1] [:r 1 nil]]"];
  const lines = readFileSync(inTurn(...writes), "utf8").split("\n");
  // The read overlaps all writes, so each key alone has a valid order.
  const [call, reply] = readFileSync(inTurn(torn), "utf8").replaceAll(":process 0", ":process 1").split("\n");
  writeFileSync(join(folder, "h.edn"), [call, ...lines, reply].join("\n"));
  expect((await checked(join(folder, "h.edn"))).text).toMatch(/^key ("\d+", ){3}"\d+" and 27 more: /m);
});

symlinkSync("loop", join(folder, "loop"));
writeFileSync(join(folder, "file"), "");

test.each([
  ["a".repeat(300), "longer than 255 bytes"],
  ["loop", "form a loop"],
  ["file/x", /a file stands where|no such/],
])("a bad path ends in one line and exit code 2: %#", async (name, cause) => {
  const path = join(folder, name);
  const printed = vi.spyOn(console, "error").mockImplementation(() => {});
  const uses = [
    () => readResult(path, "."),
    () => readFolder(path, "."),
    () => writableFolder("--out", path),
    () => checked(path),
  ];
  for (const use of uses) {
    expect(await (async () => use())().catch(reportError)).toBe(2);
    expect(printed.mock.lastCall).toEqual([expect.stringMatching(cause)]);
  }
  printed.mockRestore();
});
