/** The entry point for a run of an external system. */
import { examinedWhere } from "../../check/violation.ts";
import { UsageError } from "../../sdk/core/errors.ts";
import { coordinate } from "../runtime/coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../runtime/coordinator/outcome.ts";
import type { RunSettings } from "../runtime/node/settings.ts";
import { ExternalCluster } from "./cluster.ts";
import type { ExternalUse } from "./find.ts";
import { loadExternal } from "./load.ts";

/** `scratch` is an existing folder for the run. When the promise settles, all activity of the run has ended. */
export const runExternal = async (
  use: ExternalUse,
  settings: RunSettings,
  scratch: string,
  hooks: RunHooks,
  signal: AbortSignal,
): Promise<RunOutcome> => {
  const system = await loadExternal(settings.protocol);
  let cluster: ExternalCluster | undefined;
  const outcome = await coordinate(
    (given, listener) => (cluster = new ExternalCluster(system, given, use, scratch, listener)),
    settings,
    hooks,
    signal,
  ).catch((error: unknown) => {
    throw error instanceof UsageError && cluster?.remains
      ? new UsageError(`${error.message}. ${cluster.remains}`)
      : error;
  });
  const { externalClient, remains, freedBy, ownLeader } = cluster!;
  // The other checks need a view of the replicas' insides.
  const examined = examinedWhere(
    outcome.examined,
    (check) =>
      (check === "converged" && system.digests !== undefined) || (check === "reads" && externalClient!.hasRevisions),
  );
  const errors = externalClient!.failures.summary("attempts ended in an error");
  return { ...outcome, examined, messagesCounted: false, ownLeader, outside: { remains, freedBy, errors } };
};
