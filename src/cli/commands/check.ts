/** `paxbench check`: checks a recorded history for linearizability, sequential consistency or isolation. */
import { accessSync, constants, existsSync, statSync } from "node:fs";
import { basename, dirname } from "node:path";
import * as Args from "@oclif/core/args";
import * as Flags from "@oclif/core/flags";
import type { HistoryOperation } from "../../check/history.ts";
import type { Verdict } from "../../check/linearizability/check.ts";
import type { OperationJson, WitnessJson } from "../../check/linearizability/witness-json.ts";
import type { SequentialVerdict, SequentialWitness } from "../../check/sequential/check.ts";
import { isolationLevels, transactionModels } from "../../check/serializability/models.ts";
import { UsageError } from "../../core/errors.ts";
import { millisecond } from "../../core/ids.ts";
import { parseDuration } from "../../core/option.ts";
import { parseWhole } from "../../core/spelling.ts";
import type { TransactionsResult } from "../check-transactions.ts";
import { caveat, counted, exitCodeOf, plainest, reached } from "../check-verdict.ts";
import { Command } from "../command.ts";
import { bar, ProgressLine } from "../progress.ts";
import { byDefault, inGroup, quietFlags } from "../run-flags.ts";
import { summaries } from "../summaries.ts";

const mebibyte = 2 ** 20;
const keyValueLevels = ["linearizable", "sequential"] as const;

interface CheckResult {
  readonly linearizable: boolean | "unknown";
  readonly operations: number;
  readonly keys: number;
  /** The time for reading and checking. */
  readonly elapsedMs: number;
  readonly witness: WitnessJson | null;
  /** For "unknown", the limit that was reached and the keys that remain undecided. */
  readonly reason?: "time" | "memory";
  readonly undecided?: readonly string[];
  /** The detected format of the files. */
  readonly readAs: string;
  /** A possible cause of the violation that lies in how the files were interpreted. */
  readonly hint?: string;
  /** The reason why a positive verdict proves nothing. */
  readonly provesNothing?: string;
  /** The order that was found, with `--print-order`. */
  readonly order?: readonly OperationJson[];
}

type Explanation = Pick<CheckResult, "readAs" | "hint" | "provesNothing" | "order">;

interface SequentialResult extends Pick<
  CheckResult,
  "operations" | "keys" | "elapsedMs" | "reason" | keyof Explanation
> {
  readonly sequential: boolean | "unknown";
  readonly witness: SequentialWitness | null;
}

export default class Check extends Command {
  static override summary = summaries.check;
  static override description = `FILE has one JSON object per line, in real-time order, with the fields process, type (invoke, ok, fail, info), f (read, write, cas, append, swap, delete, scan, txn), key, value and time. Histories of Jepsen, Maelstrom, Knossos, Elle, Porcupine and etcd need no conversion. Several files are merged into one history.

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

  async run(): Promise<CheckResult | SequentialResult | TransactionsResult> {
    const { argv, flags } = await this.parse(Check);
    const timeout = parseDuration(flags.timeout);
    if (timeout === undefined)
      throw new UsageError(`--timeout ${flags.timeout}: allowed: a number with us, ms, s or m, like 60s`);
    const memory = parseWhole(flags.memory, 1, 9_999_999);
    if (memory === undefined)
      throw new UsageError(`--memory ${flags.memory}: allowed: a whole number of MiB in 1..9999999`);

    if (flags.model !== "kv") {
      const { model, fields, initial, order, html } = flags;
      const consistency = levelOf(flags.consistency, model, isolationLevels);
      const unfit = (["nil", "print-order"] as const).find((name) => flags[name] !== undefined);
      if (unfit !== undefined) throw new UsageError(`--${unfit} with --model ${model}; allowed with --model kv`);
      if (initial !== undefined && model === "list-append")
        throw new UsageError(`--initial ${initial}: lists start empty; allowed with --model kv or rw-register`);
      if (html !== undefined) mustBeWritable(html);
      const { checkTransactionFiles } = await import("../check-transactions.ts");
      const { historiesAt } = await import("../history-files.ts");
      const files = [...new Set((argv as string[]).flatMap(historiesAt))];
      const limits = { clock, deadline: clock() + timeout / millisecond, memory: memory * mebibyte };
      const request = { files, model, consistency, fields, initial, order, html };
      return checkTransactionFiles(this, request, limits, new ProgressLine(flags));
    }

    const isSequential = levelOf(flags.consistency, flags.model, keyValueLevels) === "sequential";
    if (flags.html !== undefined && isSequential)
      throw new UsageError(`--html ${flags.html}: a timeline shows real time; allowed with --consistency linearizable`);
    if (flags.html !== undefined) mustBeWritable(flags.html);

    const { HistoryReader } = await import("../../check/history-reader.ts");
    const { checkLinearizability } = await import("../../check/linearizability/check.ts");
    const { kv } = await import("../../check/linearizability/kv.ts");
    const { initialHint, initialOf, withInitial } = await import("../../check/foreign/initial.ts");
    const { fieldMapOf, Names } = await import("../../check/foreign/names.ts");
    const { whyVacuous } = await import("../../check/vacuous.ts");
    const { nilHint, withoutNilReads } = await import("../../check/foreign/nil.ts");
    const { historiesAt, readHistories } = await import("../history-files.ts");
    const started = clock();
    const deadline = started + timeout / millisecond;
    const line = new ProgressLine(flags);
    const files = [...new Set((argv as string[]).flatMap(historiesAt))];
    const reader = new HistoryReader(new Names(fieldMapOf(flags.fields ?? [])));
    const unread = readHistories(reader, files, deadline, line);
    if (unread === undefined) reader.end(flags.order);
    if (reader.keys.includes((await import("../../check/recorded-history.ts")).machineKey))
      throw new UsageError(
        `${files[0]}: has the commands of a --machine, which its run has checked; allowed: a history of a store`,
      );
    if (isSequential) reader.requireProcesses();
    const initial = flags.initial === undefined ? null : initialOf(flags.initial);
    const isNilAny = flags.nil === "any";
    const informative = isNilAny ? withoutNilReads(reader.operations) : reader.operations;
    const operations = initial === null ? informative : withInitial(informative, initial);
    const mayBeOfKnossos = flags.nil === undefined && /EDN|Jepsen/.test(reader.form);
    const readAs = `${reader.form}${isNilAny ? "; a read of nil fits any state" : ""}${initial === null ? "" : `; ${JSON.stringify(initial)} is absent`}`;
    const vacuous = whyVacuous(operations);
    let order: readonly HistoryOperation[] | undefined;
    const onOrder = flags["print-order"] ? (found: HistoryOperation[]) => void (order = found) : undefined;
    const explain = async (holds: boolean | "unknown"): Promise<Explanation> => {
      const hint = holds === false ? (initialHint(operations) ?? (mayBeOfKnossos ? nilHint(informative) : null)) : null;
      if (readAs !== plainest) this.log(`${holds === false ? "\n" : ""}read as ${readAs}`);
      if (hint !== null) this.log(`\n${hint}`);
      return {
        readAs,
        ...(hint !== null && { hint }),
        ...(holds === true && vacuous !== null && { provesNothing: vacuous }),
        ...(order !== undefined && { order: await this.#showOrder(order, reader.invoked) }),
      };
    };
    const keys = reader.keys.length;
    const limits = { clock, deadline, memory: memory * mebibyte };
    const sizeAfter = (elapsedMs: number): string =>
      `${unread === undefined ? "" : "the first "}${counted(reader.invoked, "operation")} on ${counted(keys, "key")}, ${(elapsedMs / 1000).toFixed(1)} s`;
    if (isSequential) {
      const { checkSequential } = await import("../../check/sequential/check.ts");
      const found: SequentialVerdict =
        unread === undefined ? checkSequential(operations, limits, onOrder) : { sequential: "unknown", reason: unread };
      line.clear();
      const elapsedMs = Math.round(clock() - started);
      await this.#showSequential(found, sizeAfter(elapsedMs), vacuous);
      process.exitCode = exitCodeOf(found.sequential);
      return {
        operations: reader.invoked,
        keys,
        elapsedMs,
        witness: null,
        ...found,
        ...(await explain(found.sequential)),
      };
    }
    const verdict: Verdict<HistoryOperation> =
      unread !== undefined
        ? { linearizable: "unknown", reason: unread, keys: reader.keys }
        : checkLinearizability(
            operations,
            kv,
            {
              ...limits,
              progress: (share) => line.show(`${bar(share)}  ${reader.invoked} operations on ${keys} keys`),
            },
            onOrder,
          );
    line.clear();

    const elapsedMs = Math.round(clock() - started);
    const { witnessJson } = await import("../../check/linearizability/witness-json.ts");
    await this.#show(verdict, sizeAfter(elapsedMs), vacuous);
    process.exitCode = exitCodeOf(verdict.linearizable);
    if (flags.html !== undefined && verdict.linearizable === false) {
      const { timelinePage } = await import("../../report/timeline/page.ts");
      const { writePage } = await import("../write-page.ts");
      const { viewOf } = await import("../../check/linearizability/witness-view.ts");
      const page = timelinePage(viewOf(verdict.witness, kv), {
        source: files.map((file) => basename(file)).join(", "),
        operations: reader.invoked,
        keys,
        faults: reader.faults,
      });
      writePage(this, "--html", flags.html, page);
    }
    return {
      linearizable: verdict.linearizable,
      operations: reader.invoked,
      keys,
      elapsedMs,
      witness: verdict.linearizable === false ? witnessJson(verdict.witness) : null,
      ...(verdict.linearizable === "unknown" && { reason: verdict.reason, undecided: verdict.keys }),
      ...(await explain(verdict.linearizable)),
    };
  }

  /** Prints the order, or returns it for `--json`. */
  async #showOrder(order: readonly HistoryOperation[], invoked: number): Promise<OperationJson[]> {
    if (this.jsonEnabled())
      return order.map((await import("../../check/linearizability/witness-json.ts")).operationJson);
    this.log();
    writeLines((await import("../../check/order-text.ts")).orderLines(order, invoked));
    return [];
  }

  /** Writes an order with one operation per line, because its JSON may exceed the longest string. */
  protected override logJson(json: unknown): void {
    const { order, ...rest } = json as Explanation;
    if (order === undefined) return super.logJson(json);
    process.stdout.write(`${JSON.stringify(rest, null, 2).slice(0, -2)},\n  "order": [\n`);
    writeLines(order.values().map((step, i) => `    ${JSON.stringify(step)}${i < order.length - 1 ? "," : ""}`));
    process.stdout.write("  ]\n}\n");
  }

  async #show(verdict: Verdict<HistoryOperation>, size: string, vacuous: string | null): Promise<void> {
    if (verdict.linearizable === true) this.log(`linearizable: ${size}${caveat(vacuous)}`);
    else if (verdict.linearizable === false) {
      const { kv } = await import("../../check/linearizability/kv.ts");
      const { witnessText } = await import("../../check/linearizability/witness-text.ts");
      this.log(`not linearizable: ${size}\n\n${witnessText(verdict.witness, kv)}`);
    } else {
      this.log(`unknown: ${size}; ${reached[verdict.reason]} with ${counted(verdict.keys.length, "key")} undecided`);
    }
  }

  async #showSequential(verdict: SequentialVerdict, size: string, vacuous: string | null): Promise<void> {
    const { sequentialText } = await import("../../check/sequential/check.ts");
    if (verdict.sequential === true) this.log(`sequentially consistent: ${size}${caveat(vacuous)}`);
    else if (verdict.sequential === false)
      this.log(`not sequentially consistent: ${size}\n\n${sequentialText(verdict.witness)}`);
    else this.log(`unknown: ${size}; ${reached[verdict.reason]}`);
  }
}

/** Returns the consistency model to check, whose default depends on the data type. May throw a `UsageError`. */
const levelOf = <T extends string>(given: string | undefined, model: string, levels: readonly T[]): T => {
  const level = given === undefined ? levels[0] : levels.find((each) => each === given);
  if (level !== undefined) return level;
  const others = model === "kv" ? transactionModels.join(" or ") : "kv";
  throw new UsageError(
    `--consistency ${given} needs --model ${others}; allowed with --model ${model}: ${levels.join(", ")}`,
  );
};

const writeLines = (lines: Iterable<string>): void => {
  let chunk = "";
  for (const line of lines) {
    chunk += `${line}\n`;
    if (chunk.length < 2 ** 16) continue;
    process.stdout.write(chunk);
    chunk = "";
  }
  process.stdout.write(chunk);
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
