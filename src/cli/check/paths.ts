/** Decides which histories `paxbench check` reads, and what it checks them for. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import type { Guarantee } from "../../check/check-history.ts";
import { isolationLevels, transactionModels, type TransactionModel } from "../../check/serializability/models.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { parseWhole } from "../../sdk/core/spelling.ts";
import type { Command } from "../command.ts";
import { notWritten } from "../errors.ts";
import { ProgressLine } from "../progress.ts";
import { historiesAt, isOfRun, runsAt } from "./history-files.ts";
import type { CheckResult, SequentialResult } from "./operations.ts";
import type { TransactionsResult } from "./transactions.ts";
import { checkFailed, type CheckRequest, keyValueLevels } from "./verdict.ts";
import { causeOf } from "../../sdk/text/path-faults.ts";

const mebibyte = 2 ** 20;

export type Result = CheckResult | SequentialResult | TransactionsResult;

/** Represents the result for a folder with the histories of several runs. */
export interface Results {
  readonly histories: readonly (Result & { readonly file: string })[];
}

interface CheckFlags extends Omit<CheckRequest, "files" | "guarantee" | "origin"> {
  readonly model: "kv" | TransactionModel;
  readonly consistency: string | undefined;
  readonly timeout: string;
  readonly memory: string;
  readonly quiet: boolean;
}

/** `isDefault` says that the user has named no guarantee, so that the folder of a run is checked for its own. */
export const checkPaths = async (
  command: Command,
  paths: readonly string[],
  flags: CheckFlags,
  isDefault: boolean,
): Promise<Result | Results> => {
  const check = checkerOf(command, flags);
  const { model, consistency } = flags;
  const asked: Guarantee =
    model === "kv"
      ? { model, consistency: levelOf(consistency, model, keyValueLevels), staleness: 0 }
      : { model, consistency: levelOf(consistency, model, isolationLevels), staleness: 0 };
  const runs = isDefault && paths.length === 1 ? runsAt(paths[0]!) : [];
  if (runs.length === 0 || runs.some(({ guarantee }) => whyUnfit(flags, guarantee) !== null)) {
    const unfit = whyUnfit(flags, asked);
    if (unfit !== null) throw new UsageError(unfit);
    if (flags.html !== undefined) mustBeWritable(flags.html);
    const files = [...new Set(paths.flatMap(historiesAt))];
    return check({ ...flags, files, guarantee: asked, origin: files.every(isOfRun) ? "file" : "foreign" });
  }
  if (flags.html !== undefined) mustBeWritable(flags.html);
  const histories = [];
  for (const { file, guarantee, failed } of runs) {
    if (runs.length > 1) command.log(`${histories.length === 0 ? "" : "\n"}${file}`);
    const result = { ...(await check({ ...flags, files: [file], guarantee, origin: "run" })), failedInRun: failed };
    // Some checks look inside the replicas, so a history cannot acquit its run.
    if (failed.length > 0) {
      const { findingTitle } = await import("../../report/spacetime/finding.ts");
      command.log(`\nthe run failed these checks: ${failed.map(findingTitle).join(", ")}`);
      if (process.exitCode !== notWritten) process.exitCode = checkFailed;
    }
    if (runs.length === 1) return result;
    histories.push({ file, ...result });
  }
  return { histories };
};

/** Each history gets the whole of the limits. May throw a `UsageError`. */
const checkerOf = (command: Command, flags: CheckFlags): ((request: CheckRequest) => Promise<Result>) => {
  const timeout = parseDuration(flags.timeout);
  if (timeout === undefined)
    throw new UsageError(`--timeout ${flags.timeout}: allowed: a number with us, ms, s or m, like 60s`);
  const memory = parseWhole(flags.memory, 1, 9_999_999);
  if (memory === undefined)
    throw new UsageError(`--memory ${flags.memory}: allowed: a whole number of MiB in 1..9999999`);

  return async (request) => {
    const limits = { clock, deadline: clock() + timeout / millisecond, memory: memory * mebibyte };
    const line = new ProgressLine(flags);
    const { guarantee } = request;
    return guarantee.model === "kv"
      ? (await import("./operations.ts")).checkOperationFiles(command, request, limits, line)
      : (await import("./transactions.ts")).checkTransactionFiles(command, { ...request, guarantee }, limits, line);
  };
};

/** Returns the message that refuses a flag which does not fit the guarantee, or null. */
const whyUnfit = (flags: Partial<CheckRequest>, { model, consistency }: Guarantee): string | null => {
  if (flags.html !== undefined && consistency === "sequential")
    return `--html ${flags.html}: a timeline shows real time; allowed with --consistency linearizable`;
  if (model === "kv") return null;
  const unfit = (["nil", "print-order"] as const).find((name) => flags[name] !== undefined);
  if (unfit !== undefined) return `--${unfit} with --model ${model}; allowed with --model kv`;
  return flags.initial !== undefined && model === "list-append"
    ? `--initial ${flags.initial}: lists start empty; allowed with --model kv or rw-register`
    : null;
};

/** Returns the consistency model to check, whose default depends on the data type. May throw a `UsageError`. */
const levelOf = <T extends string>(given: string | undefined, model: string, levels: readonly T[]): T => {
  const level = given === undefined ? levels[0] : levels.find((each) => each === given);
  if (level !== undefined) return level;
  const others = model === "kv" ? transactionModels.join(" or ") : "kv";
  throw new UsageError(
    `--consistency ${given} needs --model ${others}; allowed with --model ${model}: ${levels.join(", ")}`,
  );
};

const clock = (): number => performance.now();

/** Fails before the work instead of after it. An existing file will be overwritten. */
const mustBeWritable = (file: string): void => {
  const target = existsSync(file) ? file : dirname(file);
  try {
    accessSync(target, constants.W_OK);
  } catch (error) {
    throw new UsageError(
      `--html ${file}: cannot write there (${causeOf(error)}); name a file in a folder that can be written`,
    );
  }
  if (target === file && statSync(file).isDirectory()) throw new UsageError(`--html ${file}: is a folder; name a file`);
};
