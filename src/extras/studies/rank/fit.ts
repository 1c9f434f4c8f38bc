/** Leaves out the choices that `run` would refuse. Their plans are derived from one, so nothing else checks their leaders. */
import type { UsageError } from "../../../sdk/core/errors.ts";
import type { Plan } from "../../../bench/plan/planned.ts";
import { noticeLeftOut, setOf } from "../../../bench/plan/drop/drop.ts";
import { timerConflict } from "../../../bench/plan/check/short-timers.ts";

/** The plan of a choice has one protocol. */
export const refusalOf = async (plan: Plan): Promise<UsageError | null> =>
  (await timerConflict(plan, plan.protocols[0]!)) ?? null;

/** Throws a `UsageError` if nothing is left, or if no choice is left of a protocol that the user has named. */
export async function fitting<T extends { readonly plan: Plan }>(choices: readonly T[]): Promise<T[]> {
  const all = await Promise.all(choices.map(async (choice) => ({ choice, refusal: await refusalOf(choice.plan) })));
  const kept = all.flatMap(({ choice, refusal }) => (refusal === null ? [choice] : []));
  for (const [name, own] of Map.groupBy(all, ({ choice }) => choice.plan.protocols[0]!.name)) {
    if (own.some(({ refusal }) => refusal === null)) continue;
    const [set, refusal] = [setOf(own[0]!.choice.plan.typed.protocol, name), own[0]!.refusal!];
    if (set === null || kept.length === 0) throw refusal;
    noticeLeftOut(set, name, refusal.message);
  }
  return kept;
}
