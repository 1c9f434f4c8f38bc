/**
 * Checks a history of transactions for serializability or snapshot isolation. It follows A. Adya, "Weak Consistency",
 * 1999, and K. Kingsbury and P. Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 2020.
 *
 * An acyclic graph does not suffice for a positive verdict, because the reads may leave the order of writes open. The
 * verdict is true only if an order of all writes has been found that keeps the graph acyclic.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { defaultLimits, type Limits } from "../linearizability/limits.ts";
import { anomalyNames, type Anomaly, type AnomalyType } from "./anomaly.ts";
import { findCycles, type FoundCycles } from "./cycles.ts";
import { Dependencies, type ChainOrder } from "./dependencies.ts";
import { describeCycle } from "./describe.ts";
import { observeLists } from "./lists.ts";
import { observeMismatches } from "./mismatches.ts";
import { isolationLevels, type IsolationLevel } from "./models.ts";
import type { Observations } from "./observations.ts";
import { realTimeOf, type RealTime } from "./real-time.ts";
import { observeRegisters } from "./registers.ts";
import type { Transactions } from "./transactions.ts";
import { searchWriteOrder } from "./write-order.ts";

export interface TransactionOptions {
  /** The default is strict serializability. */
  readonly consistency?: IsolationLevel;
  /** The invocation of a read-only transaction counts as this many microseconds earlier, for reads at a past time. */
  readonly staleness?: Micros;
  readonly limits?: Limits;
}

export interface TransactionVerdict {
  readonly valid: boolean | "unknown";
  /** One example of each anomaly that was found. It is empty unless `valid` is false. */
  readonly anomalies: readonly Anomaly[];
  /** For "unknown", the limit that stopped the search, or "invocations" if the history has none to show real time. */
  readonly reason?: "time" | "memory" | "invocations";
  /** For "unknown", the reason why the history could not have failed. */
  readonly provesNothing?: string;
}

export const checkTransactions = (history: Transactions, options: TransactionOptions = {}): TransactionVerdict => {
  const { consistency = "strict-serializable", staleness = 0, limits = defaultLimits } = options;
  if (!isolationLevels.includes(consistency))
    throw new UsageError(`consistency is ${consistency}; allowed: ${isolationLevels.join(", ")}`);
  const isTimed = (transaction: number): boolean =>
    history.outcome[transaction] !== "ok" ||
    !Number.isNaN(history.calledAt[transaction]! + history.returnedAt[transaction]!);
  if (staleness > 0 && !history.outcome.keys().every(isTimed))
    throw new UsageError("the history has events without a time; allowed with a staleness: a time in every event");

  const seen = history.model === "list-append" ? observeLists(history) : observeRegisters(history);
  const graph = new Dependencies(seen);
  const time = realTimeOf(history, staleness * 1000);
  const violated = (cycles: FoundCycles): TransactionVerdict => {
    for (const [type, cycle] of cycles) seen.anomalies.set(type, describeCycle(history, type, cycle));
    return { valid: false, anomalies: distinct(seen.anomalies) };
  };
  const cycles = findCycles(graph, time, consistency);
  if (cycles.size > 0 || seen.anomalies.size > 0) return violated(cycles);

  const order = searchWriteOrder(graph, time, consistency, { ...limits, work: Infinity });
  if (order.outcome === "impossible") return violated(explain(graph, time, consistency, order.orders, limits));
  if (consistency === "strict-serializable") observeMismatches(seen, graph, time, staleness > 0);
  if (seen.anomalies.size > 0) return violated(cycles);
  const anomalies: Anomaly[] = [];
  if (order.outcome !== "found") return { valid: "unknown", anomalies, reason: order.outcome };
  if (consistency === "strict-serializable" && history.order === null)
    return { valid: "unknown", anomalies, reason: "invocations" };
  const provesNothing = whyVacuous(seen, time, consistency);
  return provesNothing === null ? { valid: true, anomalies } : { valid: "unknown", anomalies, provesNothing };
};

/**
 * Returns the cycles that show why no order of writes satisfies a level. An order that is forced only by that level may
 * also close a cycle of a graver type, which would wrongly blame the store for violating a weaker level. So such a
 * cycle is replaced by what the search at the weaker level finds, if that is quick.
 */
const explain = (
  graph: Dependencies,
  time: RealTime,
  level: IsolationLevel,
  forced: Iterable<ChainOrder>,
  limits: Limits,
): FoundCycles => {
  const cyclesOf = (orders: Iterable<ChainOrder>): FoundCycles =>
    graph.assuming(orders, () => findCycles(graph, time, level));
  const cycles = cyclesOf(forced);
  const weaker = isolationLevels[isolationLevels.indexOf(level) + 1];
  const own = new Map(
    [...cycles].filter(([type]) => (level === "serializable" ? type === "G2-item" : type.endsWith("realtime"))),
  );
  if (weaker === undefined || own.size === cycles.size) return cycles;
  const order = searchWriteOrder(graph, time, weaker, { ...limits, work: 1_000_000 + 20 * graph.edges.nodes });
  if (order.outcome === "impossible") return new Map([...own, ...explain(graph, time, weaker, order.orders, limits)]);
  if (own.size > 0) return own;
  return order.outcome === "found" ? cyclesOf(order.orders) : cycles;
};

/** Sorts the anomalies, and drops a cycle with anti-dependencies if a graver one has the same transactions. */
const distinct = (anomalies: ReadonlyMap<AnomalyType, Anomaly>): Anomaly[] => {
  const shown = new Set<string>();
  return (Object.keys(anomalyNames) as AnomalyType[])
    .flatMap((type) => anomalies.get(type) ?? [])
    .filter(({ type, cycle }) => {
      if (cycle === undefined) return true;
      const members = String(cycle.map(({ from }) => from).sort());
      const isNew = !shown.has(members);
      shown.add(members);
      return isNew || type === "G0" || type === "G1c";
    });
};

const whyVacuous = ({ history, reads }: Observations, time: RealTime, level: IsolationLevel): string | null => {
  const { finished, finishedBefore } = time;
  if (finished.length === 0) return "no transaction committed";
  if (reads.version.every((version) => history.value[version] === null))
    return "no read saw another transaction's write";
  if (level !== "strict-serializable" || history.order !== "time" || finishedBefore.some((count) => count > 0))
    return null;
  const processes = new Set(finished.map((transaction) => history.process[transaction]));
  return processes.size < finished.length ? "all transactions overlap in time, even those of one process" : null;
};
