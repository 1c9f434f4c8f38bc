/**
 * Interprets the success flags of gets, puts and cas operations, once all are known. A flag such as `Ok` may report
 * success, a key that exists, or only the result of a cas, and Go's `omitempty` omits it if it is false.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import type { HistoryOperation } from "../history.ts";
import type { Gaps } from "./gaps.ts";
import type { Names } from "./names.ts";

/** Some operations, and the position of the first. */
interface Group {
  readonly operations: HistoryOperation[];
  where?: string;
}

interface Seen {
  isEverTrue: boolean;
  readonly denied: Group;
  /** These report no outcome at all. */
  readonly silent: Group;
}

/** If this many puts all report failure although their values are read, the flag means something else. */
const minSuspicious = 3;

const nothingSeen = (): Seen => ({ isEverTrue: false, denied: { operations: [] }, silent: { operations: [] } });

export class Flags {
  readonly #gaps: Gaps;
  readonly #names: Names;
  readonly #seen = { read: nothingSeen(), write: nothingSeen(), cas: nothingSeen() };

  constructor(gaps: Gaps, names: Names) {
    this.#gaps = gaps;
    this.#names = names;
  }

  /** Records the flag of a completion, or null if it reports no outcome. Until `end`, gets and puts count as successful. */
  add(operation: HistoryOperation, flag: boolean | null): void {
    const { f } = operation;
    if (f !== "read" && f !== "write" && f !== "cas") return;
    const seen = this.#seen[f];
    seen.isEverTrue ||= flag === true;
    if (flag === true) return;
    const group = flag === null ? seen.silent : seen.denied;
    group.operations.push(operation);
    group.where ??= this.#gaps.where;
  }

  /** Returns the operations that may have had an effect. May throw a `UsageError`. */
  end(operations: HistoryOperation[], remarks: Set<string>): HistoryOperation[] {
    const { read, write, cas } = this.#seen;
    const unknown = ({ operations }: Group, remark: string): void => {
      if (operations.length > 0) remarks.add(remark);
      for (const operation of operations)
        Object.assign(operation, { returned: Infinity, returnedAt: null, result: null });
    };
    // Porcupine's own model of etcd has such a flag.
    if (!read.isEverTrue && !write.isEverTrue && read.denied.operations.some(sawValue))
      remarks.add("the success flag applies only to a cas");
    else {
      this.#mustMeanSuccess(operations);
      for (const { denied } of [read, write]) unknown(denied, "a false success flag is an unknown outcome");
    }

    for (const [f, { isEverTrue, denied, silent }] of Object.entries({ put: write, cas })) {
      if (isEverTrue && denied.where !== undefined && silent.where !== undefined)
        throw new UsageError(
          `${silent.where}: success is missing, but true or false in others; give a flag in every ${f}`,
        );
    }
    if (write.isEverTrue) unknown(write.silent, "a put without a flag has an unknown outcome");
    else if (write.silent.where !== undefined && write.denied.where !== undefined)
      remarks.add("a put without a flag succeeded");
    if (cas.silent.where === undefined) return operations;
    remarks.add(`a cas without a flag ${cas.isEverTrue ? "failed" : "succeeded"}`);
    const failed = new Set(cas.isEverTrue ? cas.silent.operations : []);
    return operations.filter((operation) => !failed.has(operation));
  }

  /** Throws a `UsageError` if the flag may say whether a get found its key. */
  #mustMeanSuccess(operations: readonly HistoryOperation[]): void {
    const { read, write } = this.#seen;
    if (write.isEverTrue || this.#names.isMapped("success")) return;
    const isOfGets = write.denied.where === undefined && write.silent.where !== undefined;
    const allFail = write.denied.operations.length >= minSuspicious && operations.some(sawValue);
    const where = isOfGets ? read.denied.where : allFail ? write.denied.where : undefined;
    if (where === undefined) return;
    const [found, success] = ["found", "success"].map((ours) => this.#names.spell(ours, "ok"));
    throw new UsageError(
      `${where}: the success flag is false here, and true in no put; allowed: ${found} if it says that the key exists, or ${success}`,
    );
  }
}

const sawValue = ({ f, result }: HistoryOperation): boolean => f === "read" && Boolean(result);
