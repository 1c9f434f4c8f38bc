/** Explains a linearizability violation in sentences. */
import { beforeAnswer, lineSpan } from "../history.ts";
import type { HistoryOperation } from "../history.ts";
import { callerOf, type Callers } from "./callers.ts";
import { describer } from "./describer.ts";
import type { DescribedModel } from "./model.ts";
import type { Placed, Witness } from "./witness.ts";

/** Returns sentences that say which operation fits in no order, what contradicts it, and since when. */
export const reasonOf = (
  witness: Witness<HistoryOperation>,
  model: DescribedModel<HistoryOperation>,
  callers?: Callers,
): string[] => {
  const { keys, exact, prefix, state, culprit } = witness;
  const name = `${describer(keys, model)(culprit)} (${locationOf(culprit, callers)})`;
  const last = beforeAnswer(culprit);
  if (!exact) {
    return [
      `No order explains all operations; ${name} is where the search stopped.`,
      `The order shown, up to ${last}, is the longest found in time; whether a longer one exists was not decided.`,
    ];
  }
  const claim = `${name} has no place: up to ${last} there is a valid order, but none includes this operation.`;
  const index = prefix.findIndex(({ operation }) => operation === culprit);
  if (index < 0) {
    const lost = missing(witness, model, callers);
    if (lost !== undefined) return [claim, lost];
    const result = `After the order shown the state is ${model.describeState(state)}${contrast(culprit, state)}.`;
    return [claim, result, sinceWhen(witness, model, callers)];
  }
  const before = index === 0 ? model.initial(keys) : prefix[index - 1]!.state;
  return [
    claim,
    `Others need its effect, so it is step ${index + 1} of the order shown, but its result does not fit there: before it the state is ${model.describeState(before)}${contrast(culprit, before)}.`,
  ];
};

const locationOf = (operation: HistoryOperation, callers?: Callers): string =>
  `${callerOf(operation, callers)}, lines ${lineSpan(operation)}`;

/** Says where in the order the culprit would have fitted, and why it cannot be there. */
const sinceWhen = (
  { keys, prefix, culprit }: Witness<HistoryOperation>,
  model: DescribedModel<HistoryOperation>,
  callers?: Callers,
): string => {
  const fits = (state: unknown): boolean => model.apply(state, culprit) !== undefined;
  const last = prefix.findLastIndex(({ state }) => fits(state));
  if (last < 0 && !fits(model.initial(keys))) return "In this order no state ever fits it.";
  if (last === prefix.length - 1)
    return "By itself it fits there, but not together with what returned at the same time.";
  const next = prefix[last + 1]!.operation;
  const end = `The last state that it fits ended with step ${last + 2}, ${describer(keys, model)(next)} (${locationOf(next, callers)})`;
  return next.returned < culprit.called ? `${end}, which had returned before this was called.` : `${end}.`;
};

/** Describes an append that returned before the culprit was called but is missing from its result, if there is one. */
const missing = (
  { keys, prefix, culprit }: Witness<HistoryOperation>,
  model: DescribedModel<HistoryOperation>,
  callers?: Callers,
): string | undefined => {
  const { result, called } = culprit;
  if (typeof result !== "string") return undefined;
  const lost = ({ operation: { f, value, returned } }: Placed<HistoryOperation>): boolean =>
    f === "append" && returned < called && !result.includes(value as string);
  const at = prefix.findLastIndex(lost);
  if (at < 0 || prefix.slice(at).some(({ operation: { f, mismatch } }) => f !== "append" && f !== "read" && !mismatch))
    return undefined;
  const { operation } = prefix[at]!;
  return `Step ${at + 1}, ${describer(keys, model)(operation)} (${locationOf(operation, callers)}), had returned before this was called, and is not in the result.`;
};

/** Strings up to this length are shown in full. */
const long = 60;

/** Says where two long strings first differ, since only their ends are shown. */
const contrast = ({ result }: HistoryOperation, state: unknown): string => {
  if (typeof result !== "string" || typeof state !== "string" || Math.max(result.length, state.length) < long)
    return "";
  let at = 0;
  while (at < result.length && result[at] === state[at]) at++;
  if (at === result.length && at === state.length) return "";
  return `; the result differs from character ${at + 1} on, where it has ${around(result, at)} for ${around(state, at)}`;
};

const around = (text: string, at: number): string => {
  if (at >= text.length) return "nothing";
  const from = Math.max(0, at - 8);
  return `${from > 0 ? "…" : ""}${JSON.stringify(text.slice(from, at + 16))}${at + 16 < text.length ? "…" : ""}`;
};
