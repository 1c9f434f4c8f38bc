/** Derives the verdicts of a run from the evidence of its host and of its history. */
import { examinedWhere, verdictOf, type CheckName, type Evidence } from "../../check/violation.ts";
import { machineOf, type Plan, type PlannedRun } from "../plan/planned.ts";
import type { Checks, Verdicts } from "../result/checks.ts";
import type { CheckTask } from "./check-task.ts";
import type { CheckedHistory, Outcome, RunHistory } from "./outcome.ts";

type Lines = Pick<CheckTask, "jsonLines" | "recorded" | "callers">;

/**
 * Checks a run's history. A whole one may be cut or too hard to decide, so its final `sample` is then checked alone, as it
 * would be without `--history`. If that finds a violation, it stands for the history.
 */
export const checkRecorded = async (
  plan: Plan,
  history: Lines,
  sample: Lines | null,
  check: (task: CheckTask) => Promise<CheckedHistory>,
): Promise<RunHistory> => {
  const checked = async (lines: Lines): Promise<RunHistory> => {
    const found = await check({
      ...lines,
      readBy: plan.readBy,
      transactions: plan.transactions,
      machineUrl: machineOf(plan),
    });
    return { ...found, jsonLines: lines.jsonLines, isKept: plan.history || found.violations.length > 0 };
  };
  const whole = await checked(history);
  if (whole.undecided === null || sample === null) return whole;
  const part = await checked(sample);
  return part.violations.length > 0 ? part : whole;
};

const ofOrder: readonly CheckName[] = ["ledger", "converged", "linearizable", "serializable", "reads"];

/** Register protocols bypass the engine's store and sessions. */
const ofStore: readonly CheckName[] = ["ledger", "converged", "reads", "exactlyOnce", "durable"];

/** Adds the history's evidence to that of the host, and drops the checks that do not apply to the protocol. */
export const withApplicableChecks = ({ protocol }: PlannedRun, outcome: Outcome): Outcome => {
  const { history } = outcome;
  const skipped = protocol.orders ? [] : protocol.registers === true ? ofStore : ofOrder;
  const applies = (check: CheckName): boolean => !skipped.includes(check);
  return {
    ...outcome,
    violations: [...outcome.violations, ...(history?.violations ?? [])].filter(({ check }) => applies(check)),
    examined: examinedWhere({ ...outcome.examined, ...history?.examined }, applies),
    history:
      history === null || applies("linearizable")
        ? history
        : { ...history, violations: [], witness: null, undecided: null },
  };
};

/** `liveness` is null if that check does not apply. */
export const verdictsOf = ({ transactions }: Plan, outcome: Outcome, liveness: Evidence | null): Verdicts => {
  const { history } = outcome;
  const violations = [...outcome.violations, ...(liveness?.violations ?? [])];
  const examined = { ...outcome.examined, ...liveness?.examined };
  const verdict = (check: CheckName) => verdictOf(check, { violations, examined });
  // With transactions one violation refutes both checks of the history, unless reads are in the past.
  const refutesBoth =
    transactions !== undefined &&
    transactions.staleness === 0 &&
    history !== null &&
    history.violations.some(({ check }) => check === "linearizable" || check === "serializable");
  const checks: Checks = {
    linearizable: !refutesBoth && verdict("linearizable"),
    ...(transactions && { serializable: !refutesBoth && verdict("serializable") }),
    reads: verdict("reads"),
    ledger: verdict("ledger"),
    converged: verdict("converged"),
    exactlyOnce: verdict("exactlyOnce"),
    durable: verdict("durable"),
    agreement: verdict("agreement"),
    leaders: verdict("leaders"),
    invariants: verdict("invariants"),
    ...(liveness && { liveness: verdict("liveness") }),
  };
  return {
    checks,
    examined: examinedWhere(examined, (check) => checks[check] === true),
    unexamined: (Object.keys(checks) as CheckName[]).filter(
      (check) => checks[check] === "unknown" && check in examined,
    ),
    sample:
      history === null || history.of === null
        ? null
        : { operations: history.operations, keys: history.keys, of: history.of },
    ...(history && {
      guarantee: { model: history.guarantee.model, consistency: history.guarantee.consistency },
      operations: history.counts,
    }),
    violations,
  };
};
