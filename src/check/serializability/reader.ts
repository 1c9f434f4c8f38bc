/**
 * Reads a history of transactions, ours or Elle's. Unlike `HistoryReader`, it keeps failed transactions, because a read
 * of their writes is an anomaly with its own name.
 */
import { UsageError } from "../../core/errors.ts";
import { parseErrorOf, withPlainNames, wordOf } from "../../history/events.ts";
import { json } from "../../history/notation.ts";
import { reject } from "../../history/parse-error.ts";
import { linesIn, Records, type Fields } from "../../history/records.ts";
import { timeOf } from "../foreign/dates.ts";
import { Times } from "../foreign/order.ts";
import { Accesses } from "./accesses.ts";
import { transactionModels, type TransactionModel } from "./models.ts";
import { Transactions, type Scalar } from "./transactions.ts";

export class TransactionReader {
  readonly history: Transactions;
  readonly #accesses: Accesses;
  readonly #forms = new Set<string>();
  readonly #times = new Times();
  /** The open transaction of each process. */
  readonly #open = new Map<unknown, number>();
  #file = "";
  /** The current line, counted through all files. */
  #line = 0;
  #events = 0;
  /** The first event that cannot be ordered by time, and why. */
  #untimed: string | null = null;

  /** `initial` is the value that a read of an absent register returns, besides null. */
  constructor(model: TransactionModel, initial: Scalar | null = null) {
    if (!transactionModels.includes(model))
      throw new UsageError(`model is ${model}; allowed: ${transactionModels.join(", ")}`);
    this.history = new Transactions(model);
    this.#accesses = new Accesses(this.history, initial);
  }

  /** Describes the format that was detected. */
  get form(): string {
    const orders = { lines: "in the order of lines", time: "in the order of times" };
    const { order } = this.history;
    return [...this.#forms, order === null ? "without invocations" : orders[order]].join("; ");
  }

  /** Reads one file. Calls `shouldContinue` periodically, and returns false if that does. May throw a `UsageError`. */
  read(file: string, lines: Iterable<string>, shouldContinue: (line: number) => boolean = () => true): boolean {
    const [records, offset] = [new Records(lines), this.#line];
    this.history.files.push({ name: (this.#file = file), offset });
    let count = 0;
    try {
      for (const record of records) {
        this.#line = offset + records.line;
        this.#take("type" in record ? record : withPlainNames(record), records.line);
        if (++count % 1024 === 0 && !shouldContinue(records.line)) return false;
      }
      for (const transaction of this.#open.values()) this.#accesses.claimWrites(transaction);
      this.#open.clear();
      return true;
    } catch (error) {
      const { line = records.line, message } = parseErrorOf(error);
      throw new UsageError(`${file}:${line}: ${message}`);
    } finally {
      if (count > 0) this.#forms.add(records.form);
    }
  }

  /** Finishes the history. The default `order` is by line, unless there are several logs. May throw a `UsageError`. */
  end(order?: "lines" | "time"): Transactions {
    const { history } = this;
    if (this.#forms.size === 0)
      throw new UsageError(`${this.#file}: empty; allowed: a history, one JSON object a line`);
    if (history.order === null) return history;
    const isSeveral = history.files.length > 1;
    if (order === "lines" && isSeveral) throw new UsageError("--order lines: several files have none; allowed: time");
    history.order = order ?? (isSeveral || this.#times.stepBack?.isSeam === true ? "time" : "lines");
    if (history.order === "time" && this.#untimed !== null)
      throw new UsageError(`${this.#untimed}; allowed with several logs or --order time: rising times`);
    return history;
  }

  #take(record: Fields, line: number): void {
    const { history } = this;
    const process = (record["process"] ?? null) as Scalar | null;
    const type = wordOf(record["type"]);
    let transaction = this.#open.get(process);
    if (wordOf(process) === "nemesis" || (process === -1 && type === "info" && transaction === undefined)) return;
    if (type !== "invoke" && type !== "ok" && type !== "fail" && type !== "info")
      return reject(`type is ${json(record["type"])}; allowed: invoke, ok, fail, info`);
    if (typeof process === "object" && process !== null)
      reject(`process is ${json(process)}; allowed: a whole number or a name`);
    const time = timeOf(record["time"]) ?? NaN;
    if (type === "invoke" || type === "ok") {
      if (Number.isNaN(time)) this.#untimed ??= `${this.#file}:${line}: has no time`;
      else this.#times.add(process, time, line);
    }

    // Elle also takes histories that have only completions.
    if (history.count === 0 && type !== "invoke") history.order = null;
    if (type === "invoke") {
      if (history.order === null) reject("invoke after a completion that had none; allowed: invoke first");
      if (transaction !== undefined)
        reject(`process ${json(process)} invokes while its last transaction is open; allowed: one at a time`);
      return void this.#open.set(process, this.#begin(record, process, time));
    }
    if (history.order === null) transaction = this.#begin(record, process, time);
    if (transaction === undefined)
      return reject(`${type} of process ${json(process)}, which has nothing open; allowed: invoke`);
    this.#open.delete(process);
    history.outcome[transaction] = type;
    history.returnLine[transaction] = this.#line;
    history.returnEvent[transaction] = ++this.#events;
    history.returnedAt[transaction] = time;
    if (type === "ok") {
      if (time < history.calledAt[transaction]!) this.#untimed ??= `${this.#file}:${line}: returns before its call`;
      this.#accesses.complete(transaction, record);
    }
    this.#accesses.claimWrites(transaction);
  }

  #begin(record: Fields, process: Scalar | null, time: number): number {
    const { history } = this;
    this.#accesses.add(record);
    history.process.push(process);
    history.callLine.push(this.#line);
    history.returnLine.push(0);
    history.callEvent.push(++this.#events);
    history.returnEvent.push(0);
    history.calledAt.push(time);
    history.returnedAt.push(NaN);
    return history.outcome.push("info") - 1;
  }
}

/**
 * Reads the text of a history, or its events as objects or lines. Throws a `UsageError` that names the line if the
 * history does not fit the model.
 */
export const readTransactions = (events: string | Iterable<object | string>, model: TransactionModel): Transactions => {
  const reader = new TransactionReader(model);
  reader.read(
    "history",
    typeof events === "string"
      ? linesIn(events)
      : Iterator.from(events).map((event) => (typeof event === "string" ? event : JSON.stringify(event))),
  );
  return reader.end();
};
