/** Reduces the witness of a linearizability violation to the data that the report's timeline draws. */
import type { HistoryOperation } from "../history.ts";
import { callerOf, clientOf, type Callers } from "./callers.ts";
import { describer } from "./describer.ts";
import type { DescribedModel } from "./model.ts";
import { reasonOf } from "./witness-reason.ts";
import type { Witness } from "./witness.ts";
import { keysByBlame } from "./witness-text.ts";

/** The view keeps this many steps from the end of the prefix, and this many of the latest operations outside it. */
const stepsShown = 40;
const othersShown = 12;

/** This is plain data. States are already formatted, and it does not refer to the history. */
export interface WitnessView {
  readonly keys: readonly string[];
  readonly exact: boolean;
  /** Sentences that explain why the culprit fits in no order. */
  readonly reason: readonly string[];
  /** The length of the whole order. */
  readonly stepCount: number;
  /** The end of the order, and the states before and after it. */
  readonly steps: readonly ViewedStep[];
  readonly stateBefore: string;
  readonly stateAfter: string;
  /** The first is the culprit, which may also be among the steps. */
  readonly cannotFollow: readonly ViewedOperation[];
  /** The culprit's step number, if it has one. */
  readonly culpritStep: number | null;
  readonly cannotFollowCount: number;
  readonly open: readonly ViewedOperation[];
  readonly openCount: number;
}

/** `called` and `returned` are lines, with `Infinity` for an unknown outcome. The times are in ns, or null. */
export interface ViewedOperation extends Pick<
  HistoryOperation,
  "called" | "returned" | "calledAt" | "returnedAt" | "lines"
> {
  readonly process: number;
  /** If clients have names, these are its client's name, and the same with the node that has replied. */
  readonly client?: string;
  readonly caller?: string;
  /** Describes the operation and its result. */
  readonly text: string;
}

export interface ViewedStep extends ViewedOperation {
  /** The position in the order, starting at 1. */
  readonly number: number;
  /** The state after it. */
  readonly state: string;
}

export const viewOf = (
  witness: Witness<HistoryOperation>,
  model: DescribedModel<HistoryOperation>,
  callers?: Callers,
): WitnessView => {
  const { keys, exact, prefix, state, culprit, cannotFollow, open } = witness;
  const describe = describer(keys, model);
  const culpritStep = prefix.findIndex(({ operation }) => operation === culprit) + 1;
  const first = Math.max(0, prefix.length - stepsShown);
  const viewed = (operation: HistoryOperation): ViewedOperation => {
    const { client, called, returned, calledAt, returnedAt, lines } = operation;
    const named = clientOf(client, callers);
    return {
      process: named === undefined ? client : client % callers!.length,
      ...(named && { client: named.name, caller: callerOf(operation, callers) }),
      text: describe(operation),
      called,
      returned,
      calledAt,
      returnedAt,
      ...(lines && { lines }),
    };
  };
  return {
    keys: keysByBlame(witness),
    exact,
    reason: reasonOf(witness, model, callers),
    stepCount: prefix.length,
    steps: prefix.slice(first).map(({ operation, returned, state }, i) => ({
      ...viewed(operation),
      // A result that was not yet known does not have to fit here, so it is omitted.
      ...(!returned && operation !== culprit && { text: describe({ ...operation, returned: Infinity }) }),
      number: first + i + 1,
      state: model.describeState(state),
    })),
    stateBefore: model.describeState(first === 0 ? model.initial(keys) : prefix[first - 1]!.state),
    stateAfter: model.describeState(state),
    cannotFollow: [culprit, ...latest(cannotFollow.filter((operation) => operation !== culprit))].map(viewed),
    culpritStep: culpritStep === 0 ? null : culpritStep,
    cannotFollowCount: cannotFollow.length,
    open: latest(open).map(viewed),
    openCount: open.length,
  };
};

const latest = (operations: readonly HistoryOperation[]): HistoryOperation[] =>
  operations.toSorted((a, b) => a.called - b.called).slice(-othersShown);
