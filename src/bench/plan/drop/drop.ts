/** The third step of planning: it leaves out the members of a set that cannot run, and settings without effect. */
import { settingName } from "../../../sdk/core/setting.ts";
import { notice } from "../../../sdk/text/notices.ts";
import { UnfitProtocol, UnusedSetting } from "../check/conflicts.ts";
import type { Draft } from "../draft/draft.ts";
import type { RunFlags } from "../state/flags.ts";
import { harnessOptions } from "../state/harness-options.ts";
import { perProtocolKeys } from "../state/per-protocol.ts";
import { namedProtocols } from "../draft/protocols.ts";
import { isOwnOption } from "../draft/system-under-test.ts";

/** Returns the set through which alone `-p` names this protocol, or null. */
export const setOf = (typed: readonly string[], name: string): string | null => {
  const own = namedProtocols(typed).filter(({ alias, spec }) => (alias ?? spec).toLowerCase() === name);
  return own.every(({ impliedBy }) => impliedBy !== null) ? (own[0]?.impliedBy ?? null) : null;
};

export const noticeLeftOut = (set: string, name: string, reason: string): void =>
  notice(`the set ${set} leaves out ${name}: ${reason.replace(new RegExp(`^(--protocol )?${name}: `), "")}`);

/** Returns whether this is the conflict of a protocol that only a set has named. */
export const isOfMember = (conflict: unknown, { protocol }: RunFlags): conflict is UnfitProtocol =>
  conflict instanceof UnfitProtocol && setOf(protocol, conflict.protocol) !== null;

/**
 * Leaves out the members of sets that cannot run at every point, and the settings that only they take. Members stay, and are
 * refused later, if no protocol would be left, or none that has an option which the points vary.
 */
export function dropMembers(
  flags: RunFlags,
  drafts: readonly Draft[],
): { readonly flags: RunFlags; readonly unfit: readonly UnfitProtocol[] } {
  const conflicts = drafts.flatMap((draft) => {
    const own = draft.conflicts.filter((conflict) => isOfMember(conflict, flags));
    // A point at which no protocol can run is dropped or refused itself.
    return draft.plan?.protocols.every(({ name }) => own.some(({ protocol }) => protocol === name)) ? [] : own;
  });
  const byName = Map.groupBy(conflicts, ({ protocol }) => protocol);
  const plans = drafts.flatMap(({ plan }) => plan ?? []);
  const ownersOf = (key: string): string[] => {
    if (key in harnessOptions || plans.some(({ workload }) => key in workload.options)) return [];
    return (plans[0]?.protocols ?? [])
      .filter((use) => key in use.options || isOwnOption(use, key) || perProtocolKeys(use).includes(key))
      .map(({ name }) => name);
  };
  const losesOwners = (key: string): boolean =>
    ownersOf(key).length > 0 && ownersOf(key).every((name) => byName.has(name));
  const varied = (drafts[0]?.flags.set ?? []).slice(flags.set.length).map(settingName);
  for (const name of varied.filter(losesOwners).flatMap(ownersOf)) byName.delete(name);
  const isEmptied = namedProtocols(flags.protocol).every(
    ({ spec, impliedBy }) => impliedBy && (byName.has(spec) || flags.leftOut?.includes(spec)),
  );
  if (byName.size === 0 || isEmptied) return { flags, unfit: [] };
  return {
    flags: {
      ...flags,
      leftOut: [...(flags.leftOut ?? []), ...byName.keys()],
      set: flags.set.filter((setting) => !losesOwners(settingName(setting))),
    },
    unfit: Array.from(byName.values(), ([first]) => first!),
  };
}

export const unusedIn = ({ conflicts }: Draft): UnusedSetting[] =>
  conflicts.filter((conflict) => conflict instanceof UnusedSetting);

/** Returns the flags of one of several experiments that share their settings, without those that have no effect on it. */
export const dropUnused = (draft: Draft): RunFlags => ({
  ...draft.flags,
  set: draft.flags.set.filter((setting) => !unusedIn(draft).some((unused) => unused.setting === setting)),
});
