/**
 * A cluster whose nodes run in worker threads, with rings in shared memory between them.
 * There is at most one thread for each node and for each core, because more would spend most of their time on context
 * switches.
 */
import type { Worker } from "node:worker_threads";
import { createRing } from "../../transport/ring.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { Treachery } from "../../../sdk/core/treachery.ts";
import type { MaintenanceRequest } from "../../../cluster/faults/maintenance.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { MoveOrder } from "../../../cluster/group/range-map.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { Cluster, ClusterListener, Machines } from "../coordinator/cluster.ts";
import type { SliceMessage } from "../node/control.ts";
import { freshKeys } from "../node/keys.ts";
import { phase, type Phase } from "../node/phase.ts";
import type { ConfChangeRequest } from "../node/members.ts";
import type { RunSettings } from "../node/settings.ts";
import type { LinkCondition } from "../../../cluster/network/condition.ts";
import { compilesEarly, tuneCompiler } from "../tuning/v8.ts";
import { createSignals, Signals } from "./signals.ts";
import { nodeNameIn, threadsOf, workersFor } from "./workers.ts";
import type { AddressedMessage, NodeReport, ThreadControl, Wiring } from "./thread-runtime.ts";
import type { ThreadData } from "./thread.ts";

export class ThreadCluster implements Cluster {
  readonly #signals: Signals;
  /** The thread of each node. */
  readonly #threads: readonly number[];
  readonly #workers: readonly Worker[];
  /** The nodes from this one on are loads. There is only one if the run has a scenario. */
  readonly #firstLoad: number;
  readonly #compilesEarly: boolean;
  #running: number;

  constructor(settings: RunSettings, listener: ClusterListener) {
    const layout = new Layout(settings);
    const nodes = layout.nodes + settings.loads;
    const isLinked = (a: number, b: number): boolean =>
      Math.max(a, b) < layout.nodes ? layout.areLinked(a, b) : Math.min(a, b) < layout.nodes;
    const threads = threadsOf(nodes, settings.apart);
    const signals = createSignals(new Set(threads).size);
    // `rings[from][to]` carries the frames of one link. A node has no link to itself.
    const rings = Array.from({ length: nodes }, (_, from) =>
      Array.from({ length: nodes }, (_, to) => (isLinked(from, to) ? createRing() : null)),
    );
    const wiring: Wiring = { signals, threads, rings };
    const allKeys = settings.byzantine === true ? freshKeys(layout.nodes) : [];
    this.#signals = new Signals(signals);
    this.#threads = threads;
    this.#firstLoad = layout.nodes;
    this.#compilesEarly = compilesEarly(settings);
    this.#running = nodes;
    this.#workers = workersFor(threads, layout).map((worker, thread) => {
      const hosted = threads.flatMap((its, node) => (its === thread ? [node] : []));
      const keys = new Map(hosted.map((node) => [node, allKeys[node]]));
      worker.postMessage({ thread, wiring, settings, keys } satisfies ThreadData, []);
      let finished = 0;
      worker.on("message", ({ node, report }: NodeReport) => {
        if (report.type === "replica" || report.type === "clients") finished++;
        listener.reported(node, report);
      });
      const failed = (error: unknown): void =>
        listener.failed(nodeNameIn(this.#signals.servedBy(thread), layout), error);
      worker.on("error", failed);
      worker.on("exit", (code) => {
        this.#running -= hosted.length;
        if (finished < hosted.length) failed(new Error(`its thread ended early, with exit code ${code}`));
        listener.changed();
      });
      return worker;
    });
  }

  get running(): number {
    return this.#running;
  }

  get completed(): number {
    return this.#signals.completed;
  }

  enter(entered: Phase): void {
    tuneCompiler(this.#compilesEarly && entered > phase.boot && entered < phase.stop);
    this.#signals.enter(entered);
  }

  impose(from: ReplicaId, links: readonly LinkCondition[]): void {
    this.#send(from, { type: "conditions", links });
    this.#send(this.#firstLoad, { type: "delays", from, links });
  }

  setHealthy(healthy: boolean): void {
    this.#send(this.#firstLoad, { type: "healthy", healthy });
  }

  handOver(lastWrites: string): void {
    this.#send(this.#firstLoad, { type: "handover", lastWrites });
  }

  ask(replica: ReplicaId, change: ConfChangeRequest, group: GroupId): void {
    this.#send(replica, { type: "members", change, group });
  }

  maintain(replica: ReplicaId, message: MaintenanceRequest): void {
    this.#send(replica, message);
  }

  move(node: number, order: MoveOrder): void {
    this.#send(node, { type: "move", order });
  }

  betray(node: number, treachery: Treachery): void {
    this.#send(node, { type: "betray", treachery });
  }

  requestStatus(): void {
    for (let replica = 0; replica < this.#firstLoad; replica++) this.#send(replica, { type: "status" });
  }

  tellAll(message: SliceMessage): void {
    for (const worker of this.#workers) worker.postMessage(message, []);
    for (const thread of this.#workers.keys()) this.#signals.messageSent(thread);
  }

  readonly machines: Machines = {
    pause: (replica) => this.#send(replica, { type: "pause" }),
    resume: (replica) => this.#send(replica, { type: "resume" }),
    kill: cannot,
    restart: cannot,
  };

  async terminate(): Promise<void> {
    tuneCompiler(false);
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }

  #send(node: number, message: ThreadControl): void {
    const thread = this.#threads[node]!;
    this.#workers[thread]!.postMessage({ node, message } satisfies AddressedMessage, []);
    this.#signals.messageSent(thread);
  }
}

const cannot = (): never => {
  throw new Error("a thread keeps no journal from which it could come back");
};
