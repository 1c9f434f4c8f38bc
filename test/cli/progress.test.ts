import { globSync, readFileSync } from "node:fs";
import { afterEach, expect, test, vi } from "vitest";
import commands from "../../src/cli/commands/index.ts";
import { ProgressLine } from "../../src/cli/progress.ts";

afterEach(() => void vi.restoreAllMocks());

/** Reports progress every 50 ms for 200 ms of a fake clock, and returns the times that were printed. */
const printedAt = (isTTY: boolean, quiet: boolean): string[] => {
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const write = vi.fn<(text: string) => boolean>();
  vi.spyOn(process, "stderr", "get").mockReturnValue({ isTTY, write });
  const line = new ProgressLine({ quiet });
  for (let ms = 0; ms <= 200; ms += 50) {
    now.mockReturnValue(ms);
    line.show(String(ms));
  }
  line.clear();
  return write.mock.calls.map(([text]) => text.replace("\r\u001b[K", ""));
};

test("a terminal gets ten updates a second, and then an empty line", () =>
  expect(printedAt(true, false)).toEqual(["0", "100", "200", ""]));

test("a pipe gets no progress", () => expect(printedAt(false, false)).toEqual([]));

test("--quiet prints nothing", () => expect(printedAt(true, true)).toEqual([]));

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

const leftAt = (planned: number, ...steps: [seconds: number, done: number][]): string[] => {
  const now = vi.spyOn(performance, "now");
  const line = new ProgressLine({ quiet: true });
  return steps.map(([seconds, done]) => {
    now.mockReturnValue(1000 * seconds);
    return line.left(done, planned).trim();
  });
};

test("a planned time is the first estimate, and yields to the real pace", () =>
  expect(leftAt(600, [0, 0], [600, 0.5])).toEqual(["10 min 0 s left", "9 min 33 s left"]));

test("without a planned time, a second of progress gives an estimate", () =>
  expect(leftAt(0, [0, 0], [0.5, 0.001], [1, 0.002])).toEqual(["", "", "8 min 19 s left"]));
