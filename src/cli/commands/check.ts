/** `paxbench check`: checks a recorded history for linearizability, sequential consistency or isolation. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import * as Args from "@oclif/core/args";
import * as Flags from "@oclif/core/flags";
import type { Guarantee } from "../../check/check-history.ts";
import { isolationLevels, transactionModels } from "../../check/serializability/models.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { parseWhole } from "../../sdk/core/spelling.ts";
import type { CheckResult, SequentialResult } from "../check-operations.ts";
import type { TransactionsResult } from "../check-transactions.ts";
import { checkFailed, writeLines, type CheckRequest } from "../check-verdict.ts";
import { Command } from "../command.ts";
import { ProgressLine } from "../progress.ts";
import { byDefault, inGroup, quietFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

const mebibyte = 2 ** 20;
const keyValueLevels = ["linearizable", "sequential"] as const;

type Result = CheckResult | SequentialResult | TransactionsResult;

/** The result for a folder with the histories of several runs. */
interface Results {
  readonly histories: readonly (Result & { readonly file: string })[];
}

export default class Check extends Command {
  static override summary = summaries.check;
  static override description = `FILE has one JSON object per line, in real-time order, with the fields process, type (invoke, ok, fail, info), f (read, write, cas, append, swap, delete, scan, txn), key, value and time. Histories of Jepsen, Maelstrom, Knossos, Elle, Porcupine and etcd need no conversion. Several files are merged into one history. The folder of a run is checked for what that run promised, unless --model or --consistency is given.

The exit code is 0 if the history is consistent, 1 if it is not, and 3 if the time or memory limit was reached.`;
  static override examples = [
    "paxbench check results/latest/history.jsonl",
    "paxbench check history.jsonl --html why.html",
    "paxbench check history.jsonl --print-order",
    "paxbench check history.edn --model list-append --consistency serializable",
    "paxbench check operations.json --fields value=Val,return=finish",
    "paxbench check history.jsonl --timeout 10m --json",
  ];
  static override needs = "a history";
  static override enableJsonFlag = true;
  static override strict = false;
  static override args = {
    file: Args.string({ required: true, description: "a history, a folder that contains one, or one log per client" }),
  };
  static override flags = {
    ...inGroup("check", {
      model: Flags.option({
        default: "kv" as const,
        options: ["kv", ...transactionModels] as const,
        helpValue: "kv|list-append|rw-register",
        description: "data type: a key-value store, or transactions on lists or registers with unique values",
      })(),
      consistency: Flags.string({
        ...byDefault("linearizable, or strict-serializable"),
        options: [...keyValueLevels, ...isolationLevels],
        helpValue: "LEVEL",
        description:
          "for kv, linearizable or sequential; for transactions, strict-serializable, serializable or snapshot-isolation",
      }),
      timeout: Flags.string({ default: "60s", helpValue: "TIME", description: "time limit" }),
      memory: Flags.string({ default: "1024", helpValue: "MIB", description: "memory limit of the search, in MiB" }),
    }),
    ...inGroup("input", {
      fields: Flags.string({
        multiple: true,
        multipleNonGreedy: true,
        helpValue: "OURS=THEIRS,…",
        description: "the file's names for fields, operations and outcomes; also nemesis=PROCESS and ignore=FIELD",
      }),
      initial: Flags.string({
        ...byDefault("null"),
        helpValue: "VALUE",
        description: 'value that a read of an absent key returns, such as "" or 0',
      }),
      nil: Flags.option({
        ...byDefault("absent"),
        options: ["absent", "any"] as const,
        helpValue: "absent|any",
        description: "whether a read of nil means an absent key, or matches any state as in Knossos",
      })(),
      order: Flags.option({
        ...byDefault("lines; time for concatenated logs"),
        options: ["lines", "time"] as const,
        helpValue: "lines|time",
        description: "order events by their position in the file, or by their timestamps",
      })(),
    }),
    ...inGroup("output", {
      html: Flags.string({ helpValue: "FILE", description: "draw a violation in this file, as a timeline or a cycle" }),
      "print-order": Flags.boolean({ description: "print the order that was found for a consistent history" }),
      ...quietFlags,
    }),
  };

  async run(): Promise<Result | Results> {
    const { argv, flags, metadata } = await this.parse(Check);
    const timeout = parseDuration(flags.timeout);
    if (timeout === undefined)
      throw new UsageError(`--timeout ${flags.timeout}: allowed: a number with us, ms, s or m, like 60s`);
    const memory = parseWhole(flags.memory, 1, 9_999_999);
    if (memory === undefined)
      throw new UsageError(`--memory ${flags.memory}: allowed: a whole number of MiB in 1..9999999`);

    const { model, consistency } = flags;
    const asked: Guarantee =
      model === "kv"
        ? { model, consistency: levelOf(consistency, model, keyValueLevels), staleness: 0 }
        : { model, consistency: levelOf(consistency, model, isolationLevels), staleness: 0 };
    const check = async (request: CheckRequest): Promise<Result> => {
      const limits = { clock, deadline: clock() + timeout / millisecond, memory: memory * mebibyte };
      const line = new ProgressLine(flags);
      const { guarantee } = request;
      return guarantee.model === "kv"
        ? (await import("../check-operations.ts")).checkOperationFiles(this, request, limits, line)
        : (await import("../check-transactions.ts")).checkTransactionFiles(
            this,
            { ...request, guarantee },
            limits,
            line,
          );
    };

    const { historiesAt, isOfRun, runsAt } = await import("../history-files.ts");
    const paths = argv as string[];
    const isDefault = metadata.flags["model"]?.setFromDefault === true && consistency === undefined;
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
      if (runs.length > 1) this.log(`${histories.length === 0 ? "" : "\n"}${file}`);
      const result = { ...(await check({ ...flags, files: [file], guarantee, origin: "run" })), failedInRun: failed };
      // Some checks look inside the replicas, so a history cannot acquit its run.
      if (failed.length > 0) {
        this.log(`\nthe run failed these checks: ${failed.join(", ")}`);
        process.exitCode = checkFailed;
      }
      if (runs.length === 1) return result;
      histories.push({ file, ...result });
    }
    return { histories };
  }

  /** Writes an order with one operation per line, because its JSON may exceed the longest string. */
  protected override logJson(json: unknown): void {
    const { order, ...rest } = json as CheckResult;
    if (order === undefined) return super.logJson(json);
    process.stdout.write(`${JSON.stringify(rest, null, 2).slice(0, -2)},\n  "order": [\n`);
    writeLines(order.values().map((step, i) => `    ${JSON.stringify(step)}${i < order.length - 1 ? "," : ""}`));
    process.stdout.write("  ]\n}\n");
  }
}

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
      `--html ${file}: cannot write there (${(error as NodeJS.ErrnoException).code ?? String(error)}); allowed: a file in a folder that can be written`,
    );
  }
  if (target === file && statSync(file).isDirectory())
    throw new UsageError(`--html ${file}: a folder; allowed: a file`);
};
