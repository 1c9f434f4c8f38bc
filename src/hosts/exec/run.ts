/** The entry point for a run of nodes in any language, which speak Maelstrom's protocol. */
import { join } from "node:path";
import type { WitnessView } from "../../check/linearizability/witness-view.ts";
import { coordinate } from "../runtime/coordinator/coordinate.ts";
import type { NodesOutcome, RunHooks, RunOutcome } from "../runtime/coordinator/outcome.ts";
import type { RunSettings } from "../runtime/node/settings.ts";
import { ExecCluster, type ExecSetup } from "./cluster.ts";
import { diagramOf } from "./diagram.ts";
import { MessageLog } from "./message-log.ts";

/** Runs the nodes, and has `check` look at their history. When the promise settles, all nodes have ended. */
export const runNodes = async <T extends { readonly history: { readonly witness: WitnessView | null } | null }>(
  settings: RunSettings,
  setup: Omit<ExecSetup, "log">,
  hooks: RunHooks,
  signal: AbortSignal,
  check: (outcome: RunOutcome) => Promise<T>,
): Promise<T & { readonly programs: NodesOutcome }> => {
  const log = new MessageLog(join(setup.scratch, "messages"));
  try {
    let created: ExecCluster | undefined;
    const whole = { ...settings, history: true, budgetsHistory: true };
    const outcome = await coordinate(
      (given, listener) => (created = new ExecCluster(given, { ...setup, log }, listener)),
      whole,
      hooks,
      signal,
    );
    const { nodes, clients, measuredFrom, isDone } = created!;
    const checked = await check({
      ...outcome,
      examined: {}, // Nodes show nothing but their replies.
      messagesCounted: true,
      electedByGroup: [[]], // A guess is good enough to aim a fault, but is no result.
      outside: { remains: null, errors: clients.failures.summary("replies were errors") },
    });
    const witness = checked.history?.witness ?? null;
    const faults = outcome.faults?.faultEvents.map(({ at, fault }) => ({ at: measuredFrom + at, fault })) ?? [];
    const programs = {
      stderr: nodes.map((node) => node.errors.text),
      haveFiles: nodes.some(({ hasFiles }) => hasFiles),
      haveRecovered: isDone,
      diagram: witness && diagramOf(log, witness, settings.replicas, faults),
    };
    return { ...checked, programs };
  } finally {
    log.close();
  }
};
