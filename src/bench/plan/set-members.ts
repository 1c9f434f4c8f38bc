/** Leaves out the members of a set of protocols that cannot run with the given settings. */
import { UsageError } from "../../sdk/core/errors.ts";
import { settingName } from "../../sdk/core/setting.ts";
import { notice } from "../../sdk/text/notices.ts";
import { UnknownOption, type RunFlags } from "./flags.ts";
import { loadProtocols, namedProtocols, withoutSettingsOf } from "./protocols.ts";
import { unfitIn } from "./unfit.ts";

/** Returns the set through which alone `-p` names this protocol, or null. */
export const setOf = (typed: readonly string[], name: string): string | null => {
  const own = namedProtocols(typed).filter(({ alias, spec }) => (alias ?? spec).toLowerCase() === name);
  return own.every(({ impliedBy }) => impliedBy !== null) ? (own[0]?.impliedBy ?? null) : null;
};

export const noticeLeftOut = (set: string, name: string, reason: string): void =>
  notice(`the set ${set} leaves out ${name}: ${reason.replace(new RegExp(`^(--protocol )?${name}: `), "")}`);

/**
 * Calls `plan` again for as long as it refuses a member of a set. A sweep plans all of its points in one call, so they get the
 * same protocols. Throws the first such refusal if no protocol is left.
 */
export const withFittingMembers = async <T>(
  given: RunFlags,
  cwd: string,
  plan: (flags: RunFlags) => Promise<T>,
): Promise<T> => {
  const refusals = new Map<string, UsageError>();
  const named = namedProtocols(given.protocol);
  for (let flags = given; ;) {
    try {
      const planned = await plan(flags);
      for (const [name, { message }] of refusals) noticeLeftOut(setOf(given.protocol, name)!, name, message);
      return planned;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const name = unfitIn(error);
      if (name !== undefined && !refusals.has(name) && setOf(given.protocol, name) !== null) {
        refusals.set(name, error);
        if (named.every(({ spec, impliedBy }) => impliedBy !== null && refusals.has(spec)))
          throw [...refusals.values()][0]!;
        flags = { ...flags, leftOut: [...(given.leftOut ?? []), ...refusals.keys()] };
        continue;
      }
      if (!(error instanceof UnknownOption) || refusals.size === 0) throw error;
      const [key] = error.keys;
      const absent = await loadProtocols(namedProtocols([...refusals.keys()]), [], cwd);
      const owner = absent.find((each) => withoutSettingsOf([each], [], [`${key}=`]).length === 0);
      if (owner === undefined) throw error;
      // A setting leaves with its owners, but a sweep that varies it would have nothing to show.
      const set = flags.set.filter((setting) => settingName(setting) !== key);
      if (set.length === flags.set.length) throw refusals.get(owner.name)!;
      flags = { ...flags, set };
    }
  }
};
