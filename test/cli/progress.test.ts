import { globSync, readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import commands from "../../src/cli/commands/index.ts";
import { ProgressLine } from "../../src/cli/progress.ts";

afterEach(() => void vi.restoreAllMocks());

/** Reports progress twice a second for 12 s of a fake clock, and returns the times that were printed. */
const printedAt = (quiet: boolean): string[] => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const line = new ProgressLine({ quiet });
  for (let ms = 0; ms <= 12_000; ms += 500) {
    now.mockReturnValue(ms);
    line.show(String(ms));
  }
  line.clear();
  return write.mock.calls.map(([text]) => String(text));
};

test("a pipe gets its first line after a second, and then one every ten", () =>
  expect(printedAt(false)).toEqual(["1000\n", "11000\n"]));

test("--quiet prints nothing", () => expect(printedAt(true)).toEqual([]));

test("every command that shows progress has --quiet", () => {
  const cwd = `${import.meta.dirname}/../../src/cli`;
  const showing = Object.entries(commands).filter(([name]) =>
    globSync(`{commands/${name},${name}/*}.ts`, { cwd }).some((file) =>
      readFileSync(`${cwd}/${file}`, "utf8").includes("ProgressLine"),
    ),
  );
  expect(showing.length).toBeGreaterThan(8);
  expect(showing.filter(([, { flags }]) => !("quiet" in flags)).map(([name]) => name)).toEqual([]);
});
