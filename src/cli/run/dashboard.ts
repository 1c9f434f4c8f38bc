/** Serves the dashboard of `run --watch`. */
import type { Plan } from "../../bench/plan/planned.ts";
import type { ListenFlags } from "../../extras/serve/plan/listening.ts";
import type { WatchedRuns } from "../../extras/serve/watch.ts";
import { UsageError } from "../../sdk/core/errors.ts";

export type DashboardFlags = ListenFlags & { readonly watch: boolean };

/** Returns the server, or null without `--watch`. The service's code is loaded only for it. May throw a `UsageError`. */
export async function dashboardFor(plan: Plan, { watch, ...flags }: DashboardFlags): Promise<WatchedRuns | null> {
  const [idle] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (!watch && idle !== undefined) throw new UsageError(`--${idle}: works only with --watch`);
  if (!watch) return null;
  if (plan.typed.paired === true) throw new UsageError("--watch: the page shows only one cluster; leave out --paired");
  if (plan.transport === "sim")
    throw new UsageError("--watch: a simulation does not run in real time; use --transport inproc or tcp");
  if (plan.protocols.some(({ external }) => external?.command !== undefined))
    throw new UsageError("--watch: the nodes of exec: do not report their state; leave out --watch");
  if (plan.protocols.every(({ external }) => external !== null))
    throw new UsageError("--watch: an external system does not report its state; leave out --watch");
  const { listeningOf } = await import("../../extras/serve/plan/listening.ts");
  const { WatchedRuns } = await import("../../extras/serve/watch.ts");
  return new WatchedRuns(plan, listeningOf(flags, 0));
}
