/**
 * Serves the service's page for `run --watch`. It shows the current run, and has no buttons, because the scenario
 * injects the faults.
 */
import { Registry } from "@prometheus-io/client";
import { majorities, type Quorums } from "../../cluster/faults/quorums.ts";
import type { Fault } from "../../cluster/faults/scenario.ts";
import type { NodeId } from "../../cluster/group/spec.ts";
import type { Listening } from "./plan/listening.ts";
import type { Plan, PlannedRun } from "../../bench/plan/planned.ts";
import { transportNames } from "../../report/series/names.ts";
import { plural } from "../../sdk/core/lists.ts";
import { version } from "../../bench/result/environment.ts";
import type { RunHooks } from "../../hosts/runtime/coordinator/outcome.ts";
import { ClusterMonitor } from "./cluster-monitor.ts";
import { addPage } from "./http/page.ts";
import { HttpServer } from "./http/server.ts";

export class WatchedRuns {
  readonly #server: HttpServer;
  readonly #plan: Plan;
  #current: WatchedRun;
  /** The current phase, as the progress line shows it. */
  doing = "start";

  constructor(plan: Plan, listening: Listening) {
    this.#plan = plan;
    this.#current = new WatchedRun(plan, plan.protocols[0]!.title, majorities);
    this.#server = new HttpServer(listening);
    const spread = plan.totalClients === undefined ? `per ${plan.topology ? "site" : "replica"}` : "in total";
    addPage(this.#server, new Registry(), () => [
      this.#current.monitor,
      {
        title: this.#current.title,
        subtitle: `benchmark · ${transportNames[plan.transport]} · ${plural(plan.totalClients ?? plan.clientsPerSite, "client")} ${spread} · ${this.doing}`,
        steps: [],
        changing: false,
        processes: [],
      },
    ]);
    this.#server.api.finish("paxbench run --watch", version);
  }

  /** Returns the page's URL. Throws a `UsageError`. */
  listen(): Promise<string> {
    return this.#server.listen();
  }

  /** Shows this run from now on, and returns the hooks that it must call. */
  begin(run: PlannedRun, quorums: Quorums): RunHooks {
    this.#current.monitor.stop();
    return (this.#current = new WatchedRun(this.#plan, run.protocol.title, quorums)).hooks;
  }

  close(): Promise<void> {
    this.#current.monitor.stop();
    return this.#server.close(0);
  }
}

class WatchedRun {
  readonly title: string;
  readonly monitor: ClusterMonitor;
  readonly #down = new Set<NodeId>();
  /** The end of each node's pause, in ms. */
  readonly #pausedUntil = new Map<NodeId, number>();
  /** When a replica last replied to a client, in ms. */
  #repliedAt = Infinity;

  readonly hooks: RunHooks = {
    state: (replica, state) => {
      if (state.rate > 0) this.#repliedAt = performance.now();
      this.monitor.record(replica, state);
    },
    fault: (fault) => this.#injecting(fault),
    progress: ({ phase }) => phase === "drain" && this.monitor.stop(),
  };

  constructor(
    { replicas: members, spares, harness, openLoop, cluster, partitioning }: Plan,
    title: string,
    quorums: Quorums,
  ) {
    const replicas = members + spares;
    // Clients that think or send rarely leave gaps between replies, which are no stall.
    const gap = harness.think + (openLoop === null ? 0 : 10_000 / openLoop.rate);
    this.title = title;
    this.monitor = new ClusterMonitor(
      { replicas, spares, initialLeader: 0, partitioning },
      {
        quorumsOf: (group) => (group === (partitioning && partitioning.splits.length + 1) ? majorities : quorums),
        processOf: (replica) => {
          if (this.#down.has(replica)) return "down";
          if (performance.now() < (this.#pausedUntil.get(replica) ?? 0)) return "paused";
          return cluster === null ? "running" : null;
        },
        waited: (group) => (this.monitor.rangesOf(group).length === 0 ? 0 : performance.now() - this.#repliedAt - gap),
        requests: null,
      },
    );
  }

  #injecting(fault: Fault): void {
    this.monitor.injecting(fault);
    const { groups } = this.monitor.layout;
    const hit = this.monitor.groupsHitBy(fault).map((group) => groups[group]!.nodes);
    if (fault.type === "heal" && fault.from === undefined)
      for (const node of hit.flat()) this.#pausedUntil.delete(node);
    if (!("replica" in fault)) return;
    const isMeant = (_: NodeId, replica: number): boolean => fault.replica === replica || fault.replica === "all";
    for (const node of hit.flatMap((nodes) => nodes.filter(isMeant))) {
      if (fault.type === "restart") this.#down.delete(node);
      if (fault.type === "pause") this.#pausedUntil.set(node, performance.now() + fault.for / 1000);
      if (fault.type !== "crash" && fault.type !== "damage") continue;
      this.#down.add(node);
      this.#pausedUntil.delete(node);
      this.monitor.lost(node);
    }
  }
}
