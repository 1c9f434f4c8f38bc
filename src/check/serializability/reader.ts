/** Builds transactions from the events of a history. It keeps failed ones, because a read of their writes has its own name. */
import { UsageError } from "../../sdk/core/errors.ts";
import { json } from "../../sdk/history/notation.ts";
import { reject } from "../../sdk/history/parse-error.ts";
import { linesIn } from "../../sdk/history/records.ts";
import { asLines, EventReader, namesOf, type ValidEvent } from "../event-reader.ts";
import { Names, type FieldMap } from "../foreign/names.ts";
import type { Facts } from "../foreign/payloads.ts";
import { Accesses } from "./accesses.ts";
import { transactionModels, type TransactionModel } from "./models.ts";
import { Transactions, type Scalar } from "./transactions.ts";

type Process = Scalar | null;

export class TransactionReader extends EventReader<Process, number> {
  readonly history: Transactions;
  readonly #accesses: Accesses;
  /** This is the number of lines in earlier files. */
  #offset = 0;
  /** For each kind of write, this says whether its completions have a success flag. */
  readonly #isFlagged = new Map<string, boolean>();

  /** `initial` is the value that a read of an absent register returns, besides null. */
  constructor(model: TransactionModel, initial: Scalar | null = null, names = new Names()) {
    super(names, true);
    if (!transactionModels.includes(model))
      throw new UsageError(`model is ${model}; allowed: ${transactionModels.join(", ")}`);
    this.history = new Transactions(model);
    this.#accesses = new Accesses(this.history, initial);
  }

  override read(file: string, lines: Iterable<string>, shouldContinue?: (line: number) => boolean): boolean {
    this.#offset += this.gaps.line;
    this.history.files.push({ name: file, offset: this.#offset });
    return super.read(file, lines, shouldContinue);
  }

  /** See `EventReader.finish`. */
  end(order?: "lines" | "time"): Transactions {
    this.history.order = this.finish(order);
    return this.history;
  }

  protected override clientOf(name: unknown = null): Process {
    if (typeof name === "object" && name !== null)
      reject(`process is ${json(name)}; allowed: a whole number or a name`);
    return name as Process;
  }

  protected override begin(call: ValidEvent<Process>): number {
    const { history } = this;
    if (call.facts !== undefined) this.#examine(call.f, call.facts);
    this.#accesses.add(call);
    history.process.push(call.client);
    history.callLine.push(this.#offset + call.line);
    history.returnLine.push(0);
    history.callEvent.push(call.place);
    history.returnEvent.push(0);
    history.calledAt.push(call.time ?? NaN);
    history.returnedAt.push(NaN);
    return history.outcome.push("info") - 1;
  }

  protected override complete(transaction: number, completion: ValidEvent<Process>): void {
    const { history } = this;
    const { type, f, line, place, time, facts } = completion;
    if (facts !== undefined) this.#examine(f, facts);
    history.outcome[transaction] = type as "ok" | "fail" | "info";
    history.returnLine[transaction] = this.#offset + line;
    history.returnEvent[transaction] = place;
    history.returnedAt[transaction] = time ?? NaN;
    if (type === "ok") this.#accesses.complete(transaction, completion);
    else if (facts?.mismatch === true && history.hasCondition(transaction)) history.mismatches.push(transaction);
    this.#accesses.claimWrites(transaction);
  }

  protected override leaveOpen(transaction: number): void {
    this.#accesses.claimWrites(transaction);
  }

  /** Refuses outcomes that only the end of the file would explain, because a transaction's writes are claimed at once. */
  #examine(f: string, { version, isArgument, reply, flag }: Facts): void {
    if (f === "write" && ((version !== undefined && isArgument === true) || reply?.startsWith("Err") === true))
      reject("the put is versioned; allowed: --model kv");
    if (version !== undefined) this.remarks.add("versions are not checked");
    if (flag === false && (f === "read" || f === "write"))
      reject(`the success flag of a ${f} is false; use an error or a status in its place, or --model kv`);
    if (flag === undefined || (f !== "write" && f !== "cas")) return;
    if (this.#isFlagged.get(f) === (flag === null))
      reject(`success is given only at times; give a flag in every ${f}, or --model kv`);
    this.#isFlagged.set(f, flag !== null);
    if (flag === null && f === "cas") this.remarks.add("a cas without a flag succeeded");
  }
}

/**
 * Reads the text of a history, or its events as objects or lines. `fields` maps other names as `check --fields` does.
 * Throws a `UsageError` that names the line if the history does not fit the model.
 */
export const readTransactions = (
  events: string | Iterable<object | string>,
  model: TransactionModel,
  { fields }: { readonly fields?: FieldMap } = {},
): Transactions => {
  const reader = new TransactionReader(model, null, namesOf(fields));
  reader.read("history", typeof events === "string" ? linesIn(events) : asLines(events));
  return reader.end();
};
