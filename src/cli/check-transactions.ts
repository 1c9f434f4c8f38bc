/** The part of `paxbench check` for the models of transactions. */
import { basename } from "node:path";
import { getHeapStatistics } from "node:v8";
import { initialOf } from "../check/foreign/initial.ts";
import { fieldMapOf, Names } from "../check/foreign/names.ts";
import type { Limits } from "../check/linearizability/limits.ts";
import { checkTransactions, type TransactionVerdict } from "../check/serializability/check.ts";
import type { IsolationLevel, TransactionModel } from "../check/serializability/models.ts";
import { TransactionReader } from "../check/serializability/reader.ts";
import { anomalyText, levelWords } from "../check/serializability/text.ts";
import { linesOf } from "../text/file.ts";
import { caveat, counted, exitCodeOf, plainest, reached } from "./check-verdict.ts";
import type { Command } from "./command.ts";
import type { ProgressLine } from "./progress.ts";

export interface TransactionsRequest {
  readonly files: readonly string[];
  readonly model: TransactionModel;
  readonly consistency: IsolationLevel;
  readonly fields: readonly string[] | undefined;
  readonly initial: string | undefined;
  readonly order: "lines" | "time" | undefined;
  readonly html: string | undefined;
}

export interface TransactionsResult extends TransactionVerdict {
  readonly model: TransactionModel;
  readonly consistency: IsolationLevel;
  /** The number of transactions, including those that failed. */
  readonly operations: number;
  readonly keys: number;
  readonly elapsedMs: number;
  readonly readAs: string;
}

/** The fraction of the heap that a history may take. The check needs the rest. */
const historyShare = 0.6;

export const checkTransactionFiles = async (
  command: Command,
  { files, model, consistency, fields = [], initial, order, html }: TransactionsRequest,
  limits: Limits,
  progress: ProgressLine,
): Promise<TransactionsResult> => {
  const started = limits.clock();
  const reader = new TransactionReader(
    model,
    initial === undefined ? null : initialOf(initial),
    new Names(fieldMapOf(fields)),
  );
  const unread = read(reader, files, limits, progress);
  const [operations, keys] = [reader.history.count, reader.history.keyName.length];
  const size = `${unread === undefined ? "" : "the first "}${counted(operations, "transaction")} on ${counted(keys, "key")}`;
  const verdict: TransactionVerdict =
    unread === undefined
      ? checkTransactions(reader.end(order), { consistency, limits })
      : { valid: "unknown", anomalies: [], reason: unread };
  progress.clear();
  const elapsedMs = Math.round(limits.clock() - started);

  const { valid, ...details } = verdict;
  const { anomalies, reason, provesNothing = null } = details;
  const extent = `${size}, ${(elapsedMs / 1000).toFixed(1)} s`;
  if (valid === true) command.log(`${levelWords[consistency]}: ${extent}${caveat(provesNothing)}`);
  else if (valid === false)
    command.log([`not ${levelWords[consistency]}: ${extent}`, ...anomalies.map(anomalyText)].join("\n\n"));
  else if (reason === "invocations")
    command.log(`unknown: ${extent}; serializable, but without invocations nothing is known of real time`);
  else {
    const proved = "; the reads show no anomaly, but no order of the writes was found that explains them";
    command.log(`unknown: ${extent}; ${reached[reason!]}${unread === undefined ? proved : ""}`);
  }
  if (reader.form !== plainest) command.log(`${valid === false ? "\n" : ""}read as ${reader.form}`);
  process.exitCode = exitCodeOf(valid);
  if (html !== undefined && valid === false) {
    const { anomaliesPage } = await import("../report/anomalies/page.ts");
    const { writePage } = await import("./write-page.ts");
    const source = files.map((file) => basename(file)).join(", ");
    writePage(command, "--html", html, anomaliesPage(anomalies, consistency, { source, operations, keys }));
  }
  return { valid, model, consistency, operations, keys, elapsedMs, ...details, readAs: reader.form };
};

/** Fills `reader`, and returns the limit that stopped it, if any. */
const read = (
  reader: TransactionReader,
  files: readonly string[],
  { clock, deadline }: Limits,
  progress: ProgressLine,
): "time" | "memory" | undefined => {
  for (const file of files) {
    const isRead = reader.read(file, linesOf(file), (line) => {
      progress.show(`reading ${file}: ${line} lines`);
      const heap = getHeapStatistics();
      return clock() < deadline && heap.used_heap_size < historyShare * heap.heap_size_limit;
    });
    if (!isRead) return clock() < deadline ? "memory" : "time";
  }
  return undefined;
};
