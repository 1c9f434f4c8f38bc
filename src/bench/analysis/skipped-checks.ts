/**
 * Explains why a check has no verdict: it needs a flag, this run made it impossible, or it does not apply to the
 * system.
 */
import { harnessOptionOf } from "../result/harness-option.ts";
import type { CheckName } from "../../check/violation.ts";
import { leftOpen } from "./liveness.ts";
import type { RunResult } from "../result/result.ts";
import { warned } from "./warning-rules.ts";

/**
 * `applies` is false if the check is meaningless for such a system or load. `why` is the union of the reasons below, so code that
 * tests for one stops compiling if it is reworded.
 */
export type SkippedCheck = { readonly check: CheckName } & ReturnType<typeof reasonOf>;

/** Returns why the run has no verdict for the check, or null if it has one. */
export const skipOf = (run: RunResult, check: CheckName): SkippedCheck | null =>
  typeof run.checks[check] === "boolean" ? null : { check, ...reasonOf(check, run) };

/** Returns a reason for each check that is "unknown" in the result. */
export const skippedChecks = (run: RunResult): SkippedCheck[] =>
  (Object.keys(run.checks) as CheckName[]).flatMap((check) => skipOf(run, check) ?? []);

/** Returns how many ms in the past the run's reads were. */
export const stalenessOf = (run: RunResult): number =>
  run.readBy === "snapshot" ? Number(harnessOptionOf(run, "staleness") ?? 0) : 0;

const cannot = <Why extends string>(why: Why) => ({ applies: false, why });
const missing = <Why extends string>(why: Why) => ({ applies: true, why });

const inside: readonly CheckName[] = ["ledger", "exactlyOnce", "durable", "agreement", "leaders", "invariants"];
const ofOrder: readonly CheckName[] = ["linearizable", "serializable", "reads", "ledger", "converged"];
const ofWrites: readonly CheckName[] = ["ledger", "exactlyOnce", "durable"];
const ofSimulator: readonly CheckName[] = ["agreement", "invariants"];

const reasonOf = (check: CheckName, run: RunResult) => {
  const { checks, external, simulated } = run;
  if (checks[check] === undefined) {
    if (check === "serializable") return cannot("no transactions");
    // Only runs that change members have the liveness check. Any other check is missing because it is newer than the run.
    return check === "liveness" ? cannot("no change of members") : missing("not recorded");
  }
  const isEmpty = (name: CheckName): boolean => run.unexamined?.includes(name) ?? false;
  if (isEmpty(check) && !(check === "reads" && run.readBy === "snapshot"))
    return (isExplainedByLoad(check, run) ? cannot : missing)("nothing to examine");
  if (check === "liveness" && leftOpen(run.faults).some(({ cause }) => cause === "overload"))
    return missing("the cluster was overloaded");
  if (check === "liveness")
    return missing(
      withoutQuorum(run)
        ? "a group has no quorum"
        : `interrupted with ${run.faults?.openRequests ? "work" : "a change of members"} open`,
    );
  const lost = checks.durable === false;
  if (external && (inside.includes(check) || (run.exec && check !== "linearizable")))
    return cannot("not seen from outside");
  if (external && (check === "reads" || (check === "converged" && unfinished(run) === "cut short")))
    return cannot("its adapter does not report it");
  const hasNoOrder = !external && !lost && checks.ledger === "unknown" && !isEmpty("ledger");
  const hasRegisters = hasNoOrder && checks.exactlyOnce === "unknown" && !isEmpty("exactlyOnce");
  if (hasRegisters && check !== "linearizable" && check !== "invariants")
    return cannot("registers: only the history is checked");
  // The order of commands is checked in all other runs, except after a loss of acknowledged writes.
  if (hasNoOrder && !hasRegisters && ofOrder.includes(check)) return cannot("no order promised");
  if (check === "linearizable" && run.readBy === "local") return cannot("local reads are sequentially consistent");
  if (check === "linearizable" && stalenessOf(run) > 0) return cannot("snapshot reads are in the past");
  if (check === "reads" && run.readBy === "snapshot") return cannot("snapshot reads are checked as transactions");
  if (check === "linearizable" && run.stateMachine && checks.invariants === false)
    return missing("a machine with a mistake cannot serve as the model");
  if (check === "linearizable" || check === "serializable")
    return missing(warned(run, "history") ? "not decided" : "needs --history");
  if (check === "invariants" && warned(run, "invalid")) return missing("a message of a correct replica was dropped");
  if (!simulated && ofSimulator.includes(check)) return missing("needs --transport sim");
  if (lost) return missing("acknowledged writes were lost before");
  if (check === "converged" || check === "durable") return missing(unfinished(run));
  if (check === "agreement") return cannot("no decisions reported");
  // A check for which this file has no reason must not pass for one that does not apply.
  if (check !== "leaders") return missing("not decided");
  // In these two cases the result does not show whether the protocol has a leader, so the reason must suit both kinds.
  if (run.completed === 0) return missing("no reply in the measured time");
  if (!simulated && run.machine === null) return missing("any election was before this run");
  return cannot("no leader");
};

/**
 * Returns whether the load explains why a check had nothing to examine. It may have no read of a key that it writes, or no
 * write at all. But if writes were acknowledged, the replicas should have executed them, so the doubt remains. It also
 * remains if requests went unanswered, because those may be the ones that the check would have examined.
 */
const isExplainedByLoad = (
  check: CheckName,
  { completed, failed, unknown, throughputByOperation }: RunResult,
): boolean =>
  completed > 0 &&
  failed + unknown === 0 &&
  (check === "reads" || (ofWrites.includes(check) && throughputByOperation?.write === 0));

const withoutQuorum = ({ faults }: RunResult): boolean => leftOpen(faults).some(({ cause }) => cause === "noQuorum");

/** Returns why the final states of the replicas cannot be compared. */
const unfinished = (run: RunResult) => {
  const gone = run.partitions?.map(({ nodes }) => nodes.filter((node) => run.gone.includes(node))) ?? [run.gone];
  if (run.replicas > 1 && gone.some(({ length }) => length >= run.replicas - 1)) return "fewer than two replicas left";
  if (withoutQuorum(run)) return "a group has no quorum";
  if (warned(run, "lagging")) return "a replica was still at work";
  if (run.failed + run.unknown > 0) return "requests left open";
  if (run.checks.converged === true) return "all members were replaced";
  return run.checks.converged === false ? "states differ" : "cut short";
};
