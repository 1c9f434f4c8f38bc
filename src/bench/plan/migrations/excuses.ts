/** Up to 3.0.0, only a sentence said why a change, a move or a request stayed open. This module adds its `cause`. */
import type { Excuse } from "../../../cluster/faults/liveness.ts";
import type { Faults } from "../../result/result.ts";

/** These are the words of those releases, so they must not follow a rewording of today's sentences. */
const withCause = <T extends Excuse>(excuse: T): T => {
  if (excuse.reason === "the cluster was overloaded") return { cause: "overload", ...excuse };
  return excuse.reason.includes(" has no quorum (") ? { cause: "noQuorum", ...excuse } : excuse;
};

export function withCauses<Run extends { readonly faults: Faults | null }>(run: Run): Run {
  if (run.faults === null) return run;
  const { openChanges, openRequests, moves } = run.faults;
  const faults = {
    ...run.faults,
    ...(openChanges && { openChanges: openChanges.map(withCause) }),
    ...(openRequests && { openRequests: openRequests.map(withCause) }),
    ...(moves && { moves: moves.map((move) => (move.open ? { ...move, open: withCause(move.open) } : move)) }),
  };
  return { ...run, faults };
}
