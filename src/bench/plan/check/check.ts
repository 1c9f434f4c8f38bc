/** The last step of planning: any conflict that is left refuses the command. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { clientKeys } from "../../result/client-keys.ts";
import type { UnfitProtocol } from "./conflicts.ts";
import type { Draft } from "../draft/draft.ts";
import { noticeLeftOut, setOf } from "../drop/drop.ts";
import type { RunFlags } from "../state/flags.ts";
import type { Implied } from "../imply/imply.ts";
import type { Plan } from "../planned.ts";

/** Returns the plan of a draft, or throws its first conflict. */
export function check({ plan, conflicts: [conflict] }: Draft, implied: readonly Implied[] = []): Plan {
  if (conflict !== undefined) throw withCause(conflict, implied);
  return plan!;
}

/** Adds to a refusal that is about an implied flag what has implied it, because the user has not typed that flag. */
export function withCause(refusal: UsageError, implied: readonly Implied[]): UsageError {
  const blamed = implied.find(({ flag }) => refusal.keys.includes(flag));
  if (blamed === undefined) return refusal;
  const { flag, value, key, cause, alternative } = blamed;
  refusal.message += ` (${cause} needs --${flag} ${value})${alternative === undefined ? "" : `; ${alternative}`}`;
  return refusal.about(key);
}

/** `given` names the flags that are no defaults. May throw a `UsageError`. */
export function refuseBothCounts(given: ReadonlySet<string>): void {
  if (clientKeys.every((key) => given.has(key)))
    throw new UsageError("--total-clients with --clients: both give the number of clients; allowed: one of them");
}

export function noticeUnfit({ protocol: typed }: RunFlags, unfit: readonly UnfitProtocol[]): void {
  for (const { protocol, message } of unfit) noticeLeftOut(setOf(typed, protocol)!, protocol, message);
}
