/** Checks what the clients of a run have recorded. It runs as a task in a worker pool, or is called directly. */
import { checkHistory, checkOf, guaranteeOf, whyUndecided, type Guarantee } from "../../check/check-history.ts";
import { HistoryReader } from "../../check/history-reader.ts";
import type { Callers } from "../../check/linearizability/callers.ts";
import { kv } from "../../check/linearizability/kv.ts";
import { viewOf } from "../../check/linearizability/witness-view.ts";
import { isCut, sampledFrom, type RecordedHistory } from "../../check/recorded-history.ts";
import type { TransactionModel } from "../../check/serializability/models.ts";
import { readTransactions } from "../../check/serializability/reader.ts";
import { redirectConsole } from "../../hosts/plugins/worker-console.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import { linesIn } from "../../sdk/history/records.ts";
import type { PlannedTransactions } from "../plan/planned.ts";
import type { CheckedHistory } from "./outcome.ts";

redirectConsole();

type Operations = Pick<RecordedHistory, "operations" | "failures" | "invoked">;

export interface CheckTask {
  readonly jsonLines: string;
  /** A caller in the same thread passes this too, which saves parsing the lines. */
  readonly recorded?: Operations | undefined;
  readonly callers?: Callers | undefined;
  readonly readBy?: ReadKind | undefined;
  readonly transactions?: PlannedTransactions | undefined;
  readonly machineUrl?: string | undefined;
}

/** Time limits in ms. A sample gets less, because the user did not ask for that check. */
const timeout = 60_000;
const sampleTimeout = 5_000;
/** This is the memory limit of the search, in bytes. */
const memory = 2 ** 29;

export default async (task: CheckTask, clock = () => performance.now()): Promise<CheckedHistory> => {
  const guarantee = guaranteeOf(task.transactions?.model, task.readBy, task.transactions?.staleness);
  const nothing = { guarantee, violations: [], examined: {}, counts: {}, operations: 0, keys: 0, witness: null };
  if (task.jsonLines === "") return { ...nothing, of: null, undecided: "no operation was invoked" };
  try {
    if (sampledFrom(task.jsonLines) === null || checkOf(guarantee) === "linearizable")
      return await check(task, guarantee, clock);
    // The reads of a sample see the latest writes. So it can refute a weaker guarantee, but says nothing of the load's reads.
    const checked = await check(task, guaranteeOf(), clock);
    const violations = checked.violations.map(({ detail }) => ({ check: checkOf(guarantee), detail }));
    return { ...checked, violations, examined: {} };
  } catch (error) {
    // A plug-in's workload may break the rules of its model.
    if (error instanceof UsageError && guarantee.model !== "kv")
      return { ...nothing, of: null, undecided: error.message };
    throw error;
  }
};

const check = async (task: CheckTask, guarantee: Guarantee, clock: () => number): Promise<CheckedHistory> => {
  const { jsonLines, transactions, machineUrl, callers } = task;
  const machine = machineUrl === undefined ? undefined : await checkerOfMachine(machineUrl);
  const of = sampledFrom(jsonLines);
  const recorded = guarantee.model === "kv" ? (task.recorded ?? read(jsonLines)) : null;
  const history = {
    isCut: of === null && isCut(jsonLines),
    operations: () => recorded!,
    transactions: (model: TransactionModel) => readTransactions(jsonLines, model),
  };
  const deadline = clock() + (of === null ? timeout : sampleTimeout);
  const verdict = checkHistory(history, guarantee, { clock, deadline, memory }, { machine, callers });
  const { examined, counts, witness, anomalies, exceptions = null } = verdict;
  const operations = of === null && witness === undefined ? [] : recorded!.operations;
  // A store with transactions is linearizable if and only if they are strictly serializable.
  const isBoth = transactions !== undefined && guarantee.staleness === 0 && verdict.check !== "reads";
  return {
    guarantee,
    violations:
      anomalies?.map(({ summary }) => ({
        check: verdict.check,
        detail: `${summary}; paxbench check --model ${guarantee.model} explains it from the run's history.jsonl`,
      })) ?? verdict.violations,
    examined:
      verdict.holds === true
        ? {
            [verdict.check]: examined,
            ...(isBoth && of === null && { linearizable: examined, serializable: examined }),
          }
        : {},
    counts,
    operations: of !== null && examined > 0 ? examined : (recorded?.invoked ?? 0),
    of,
    keys: new Set(operations.flatMap(kv.keysIn(operations))).size,
    witness: witness === undefined ? null : viewOf(witness, kv, callers),
    undecided:
      of !== null && recorded!.invoked === 0
        ? "a request of the load could still take effect when it ended; --history checks all"
        : of !== null && verdict.limit !== undefined
          ? `the ${verdict.limit} for a sample did not suffice; fewer clients on each key make the search shorter`
          : whyUndecided(verdict),
    exceptions,
  };
};

const checkerOfMachine = async (url: string) => {
  const [{ loadMachine }, { checkerOf }] = await Promise.all([
    import("../../hosts/plugins/machine.ts"),
    import("../../cluster/machines/user/history.ts"),
  ]);
  return checkerOf(await loadMachine(url), 1);
};

const read = (jsonLines: string): HistoryReader => {
  const reader = new HistoryReader();
  reader.read("history.jsonl", linesIn(jsonLines));
  reader.end("lines");
  return reader;
};
