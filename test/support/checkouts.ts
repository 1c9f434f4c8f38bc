/** Runs the command line of this checkout or of another one, for benchmarks that compare the two. */
import { execFile, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { UsageError } from "../../src/sdk/core/errors.ts";

export const ownCheckout = resolve(import.meta.dirname, "../..");

/** Returns the checkout that the benchmark's arguments name. Throws a `UsageError`. */
export const otherCheckout = (benchmark: string, positionals: readonly string[]): string => {
  const [clone = ""] = positionals;
  if (positionals.length === 1 && ["bin/run.js", "node_modules"].every((part) => existsSync(join(clone, part))))
    return resolve(clone);
  throw new UsageError(
    `${benchmark} "${positionals.join(" ")}": allowed: one clone of paxbench that has had its npm ci`,
  );
};

export const argumentsOf = (checkout: string, command: string): string[] => [
  join(checkout, "bin/run.js"),
  ...`${command} --json --out result`.split(" "),
];

/** Returns a new temporary folder with these files. */
export const scratchWith = (files: Readonly<Record<string, string>>): string => {
  const scratch = mkdtempSync(join(tmpdir(), "paxbench-bench-"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(scratch, name), text);
  return scratch;
};

export const failureOf = (command: string, status: number | null, stderr: string): Error =>
  status === 2 ? new UsageError(stderr) : new Error(`${command} ended with ${status ?? "a signal"}\n${stderr}`);

/** Returns what the command printed, and the seconds that it took. Throws if a check of the run fails. */
export const execute = (
  checkout: string,
  command: string,
  files: Readonly<Record<string, string>> = {},
): { readonly printed: string; readonly seconds: number } => {
  const options = { cwd: scratchWith(files), encoding: "utf8", maxBuffer: Infinity } as const;
  const began = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, argumentsOf(checkout, command), options);
  const seconds = (performance.now() - began) / 1000;
  rmSync(options.cwd, { recursive: true });
  if (status !== 0) throw failureOf(command, status, stderr);
  return { printed: stdout, seconds };
};

/** Returns the CPU seconds of a command, with all its threads and processes. Throws if it fails. */
export const cpuSecondsOf = async (checkout: string, command: string): Promise<number> => {
  const cwd = scratchWith({});
  const words = [process.execPath, join(checkout, "bin/run.js"), ...command.split(" ")];
  try {
    // The second line of `times` has the user and the system time of the shell's children.
    const { stdout } = await promisify(execFile)("sh", ["-c", '"$@" >/dev/null && times', "sh", ...words], { cwd });
    const times = stdout.split("\n")[1]!.matchAll(/(\d+)m([\d.]+)s/g);
    return times.reduce((total, [, minutes, seconds]) => total + 60 * Number(minutes) + Number(seconds), 0);
  } finally {
    rmSync(cwd, { recursive: true });
  }
};
