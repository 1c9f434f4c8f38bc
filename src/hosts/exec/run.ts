/** The entry point for a run of nodes in any language, which speak Maelstrom's protocol. */
import { join } from "node:path";
import type { Callers } from "../../check/linearizability/callers.ts";
import type { WitnessView } from "../../check/linearizability/witness-view.ts";
import type { FaultEvent } from "../../cluster/faults/bands.ts";
import type { Fault } from "../../cluster/faults/scenario.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import { coordinate } from "../runtime/coordinator/coordinate.ts";
import type { RunHooks, RunOutcome } from "../runtime/coordinator/outcome.ts";
import { phase, type Phase } from "../runtime/node/phase.ts";
import type { RunSettings } from "../runtime/node/settings.ts";
import { ExecCluster, type ExecSetup } from "./cluster.ts";
import { diagramOf, failedAt } from "./diagram.ts";
import { Misbehaviour } from "./message.ts";
import { MessageLog } from "./message-log.ts";
import { NodeFailure, type NodeLogs, type NodesOutcome } from "./outcome.ts";

/** Runs the nodes, and has `check` look at their history. May throw a `NodeFailure`. When the promise settles, all nodes have ended. */
export const runNodes = async <T extends { readonly history: { readonly witness: WitnessView | null } | null }>(
  settings: RunSettings,
  setup: Omit<ExecSetup, "log">,
  hooks: RunHooks,
  signal: AbortSignal,
  check: (outcome: RunOutcome, callers: Callers) => Promise<T>,
): Promise<T & { readonly programs: NodesOutcome }> => {
  const log = new MessageLog(join(setup.scratch, "messages"));
  const injected: FaultEvent[] = [];
  let cluster!: ExecCluster;
  /** This is set when the first fault ends. */
  let writersInFault: ReplicaId[] | undefined;
  const onFault = (fault: Fault): void => {
    injected.push({ at: cluster.clock(), fault });
    if (fault.type === "heal" || fault.type === "restart")
      writersInFault ??= cluster.clients.writersSince(injected[0]!.at);
    hooks.fault?.(fault);
  };
  const stderr = (): string[] => cluster.nodes.map(({ errors }) => errors.text);
  const trace = (until = Infinity): NodeLogs["trace"] => ({
    messages: log.jsonLines(until),
    faults: injected.map((event) => `${JSON.stringify(event)}\n`).join(""),
  });
  try {
    const outcome = await coordinate(
      (given, listener) => (cluster = new ExecCluster(given, { ...setup, log }, listener)),
      { ...settings, history: true, budgetsHistory: true },
      { ...hooks, fault: onFault },
      signal,
    );
    const { nodes, clients, load, measuredFrom, watches } = cluster;
    const seen = {
      ...outcome,
      examined: {}, // Nodes show nothing but their replies.
      messagesCounted: true,
      electedByGroup: [[]], // A guess is good enough to aim a fault, but is no result.
      outside: { remains: null, errors: clients.failures.summary("replies were errors") },
    };
    const checked = await check(seen, clients.callers(load.capacity));
    const witness = checked.history?.witness ?? null;
    const faults = outcome.faults?.faultEvents.map(({ at, fault }) => ({ at: measuredFrom + at, fault })) ?? [];
    // With faults, or under `fuzz` and `test`, liveness is checked later.
    const mayFail = settings.faults !== null || setup.healedAfter !== undefined;
    const timedOut = (during: Phase): boolean => watches[during]?.hasServedEnough === false;
    const programs: NodesOutcome = {
      stderr: stderr(),
      trace: witness === null ? (mayFail ? trace() : null) : trace(failedAt(witness)),
      file: nodes.flatMap(({ files }) => files)[0] ?? null,
      writersInFault: writersInFault ?? [],
      haveRecovered: watches[phase.measure]?.hasServed === true,
      servedTooLittle: timedOut(phase.warmUp) ? "before" : timedOut(phase.measure) ? "after" : null,
      hadData: (watches[phase.warmUp] ?? watches[phase.measure])?.hasData === true,
      unproven: watches[phase.measure]?.unproven ?? [],
      onlyOneServes: clients.hasServedRead.filter((served) => !served).length >= Math.max(1, nodes.length - 1),
      diagram: witness && diagramOf(log, witness, settings.replicas, faults),
    };
    return { ...checked, programs };
  } catch (error) {
    if (!(error instanceof Error && error.cause instanceof Misbehaviour)) throw error;
    throw new NodeFailure(error, { stderr: stderr(), trace: trace() });
  } finally {
    log.close();
  }
};
