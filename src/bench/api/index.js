// @ts-check
/**
 * The entry point "paxbench/run": runs experiments from code.
 *
 * Each call starts the command in a child process. A run sets V8 options, a scheduling policy and module hooks for its
 * whole process, which must not affect the caller, and the caller's own work must not delay the run's checkers.
 *
 * This file is JavaScript, so that Node loads it from node_modules without hooks or warnings.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { UsageError } from "../../sdk/core/usage-error.js";

/** @typedef {import("./options.ts").RunOptions} RunOptions */
/** @typedef {import("./options.ts").SweepOptions} SweepOptions */
/** @typedef {import("../result/result.ts").ResultFile} ResultFile */
/** @typedef {import("../result/result.ts").RunResult} RunResult */
/** @typedef {ResultFile & { readonly folder: string }} Result */

export { UsageError };

/**
 * Does what `paxbench run` does, and returns the content of `result.json` with the absolute path of its `folder`.
 * A failed check, a missed threshold or a lack of replies is part of the result.
 * Rejects with a `UsageError` for bad input, with the signal's reason after an abort, and with an
 * `Error` if a run could not finish.
 *
 * @param {RunOptions} options
 * @returns {Promise<Result>}
 */
export function run(options) {
  return execute("run", options);
}

/**
 * Does what `paxbench sweep` does. It returns and rejects as `run` does.
 *
 * @param {SweepOptions} options
 * @returns {Promise<Result>}
 */
export function sweep(options) {
  return execute("sweep", options);
}

const launcher = fileURLToPath(new URL("../../../bin/run.js", import.meta.url));
const badUsage = 2;
/** These exit codes mean that all checks held, that one failed, and that one was not decided. */
const verdicts = [0, 1, 3];

/**
 * @param {string} command
 * @param {RunOptions | SweepOptions} options
 * @returns {Promise<Result>}
 */
async function execute(command, options) {
  if (!isRecord(options))
    throw new UsageError(`${command}(): allowed: an object of options, such as { protocol: "all" }`);
  const { signal, ...flags } = options;
  if (signal !== undefined && !(signal instanceof AbortSignal)) throw new UsageError("signal: allowed: an AbortSignal");
  signal?.throwIfAborted();
  const args = Object.entries({ ...flags, json: true, quiet: true }).flatMap(argumentsOf);
  // The command ends cleanly when its stdin closes (see onInterrupt), which also happens if this process is killed.
  const child = spawn(process.execPath, [launcher, command, ...args], {
    env: { ...process.env, PAXBENCH_ENDS_WITH_STDIN: "1", PAXBENCH_NAMES_FOLDER: "1" },
  });
  const abort = () => void child.stdin.destroy();
  signal?.addEventListener("abort", abort);
  const [stdout, stderr, [code, killedBy]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, "close"),
  ]).finally(() => signal?.removeEventListener("abort", abort));
  signal?.throwIfAborted();
  if (code === badUsage) throw new UsageError(stderr.match(/(?<=^paxbench: )(?!incomplete:).*/gm)?.at(-1) ?? stderr);
  // A plug-in may have printed something before the result.
  const start = stdout.lastIndexOf('{\n  "schema"');
  /** @type {Result | null} */
  const result = verdicts.includes(code) && start >= 0 ? JSON.parse(stdout.slice(start)) : null;
  if (result?.incomplete === false) return result;
  throw new Error(`paxbench ${command} did not finish (${killedBy ?? `exit code ${code}`})\n${stderr}`.trim());
}

const switches = ["explain", "history", "no-report", "one-way", "paired", "refine", "spread"];
const repeatable = ["threshold", "set", "vary"];

/**
 * Translates one option into words of the command line, which validates them.
 *
 * @param {[string, unknown]} option
 * @returns {string[]}
 */
function argumentsOf([key, value]) {
  const name = key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  if (name === "paired" && value === false) return ["--no-paired"];
  if (value === undefined || (value === false && switches.includes(name))) return [];
  if (value === true) return [`--${name}`];
  if (switches.includes(name)) throw new UsageError(`${key}: allowed: true or false`);
  if (!repeatable.includes(name)) return [`--${name}=${listOf(key, value)}`];
  const items = isRecord(value)
    ? Object.entries(value).flatMap(([own, its]) => (its === undefined ? [] : `${own}=${listOf(`${key}.${own}`, its)}`))
    : [value].flat();
  return items.map((item) => `--${name}=${listOf(key, item)}`);
}

/**
 * @param {string} key
 * @param {unknown} value
 */
function listOf(key, value) {
  const items = [value].flat();
  if (items.every((item) => ["string", "number", "boolean"].includes(typeof item))) return items.join(",");
  throw new UsageError(`${key}: allowed: a string, a number, a boolean or an array of them`);
}

/**
 * @param {unknown} value
 * @returns {value is object}
 */
function isRecord(value) {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
