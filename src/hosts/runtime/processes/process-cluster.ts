/**
 * A cluster whose nodes the run starts as processes on this machine, so that it can also kill, pause and restart them.
 */
import { hasTraitors, type Unsynced } from "../../../cluster/faults/scenario.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { Child } from "../../supervisor/child.ts";
import { Supervisor } from "../../supervisor/supervisor.ts";
import type { ClusterListener, Machines } from "../coordinator/cluster.ts";
import { phase } from "../node/phase.ts";
import type { RunSettings } from "../node/settings.ts";
import { disksOf, type Disks } from "./disks.ts";
import { failedIo, refusedToStart, type ClusterConfig } from "./config.ts";
import type { KeptNodes } from "./kept-nodes.ts";
import { startNode, type Launch } from "./node-process.ts";
import { RemoteCluster } from "./remote-cluster.ts";

/** A node gets this many ms to connect, plus some for each node, because they all share the machine. */
const startLimit = 30_000;
const startLimitEach = 3000;

export class ProcessCluster extends RemoteCluster implements Machines {
  readonly #replicas: number;
  readonly #tuning: boolean;
  readonly #waitsForCompiler: boolean;
  readonly #supervisor: Supervisor;
  /** If this is set, the processes outlive a run that has finished. */
  readonly #kept: KeptNodes | undefined;
  /** The nodes that were killed or have stopped by themselves, and have not connected again. */
  readonly #killed = new Set<number>();
  readonly #linked = new Set<number>();
  /** The nodes that were restarted and not killed since. If one of them ends, it could not start or go on. */
  readonly #restarted = new Set<number>();
  /** This is null if the scenario has no disk faults, or there are no journals. */
  readonly #disks: Disks | null;
  /** The groups that lost durable records in a power cut. Any of their replicas may then find an invariant broken. */
  readonly #lostRecords = new Set<GroupId>();
  #ending = false;

  constructor(
    settings: RunSettings,
    config: ClusterConfig,
    launches: readonly Launch[],
    listener: ClusterListener,
    kept?: KeptNodes,
  ) {
    super(settings, config, listener, startLimit + launches.length * startLimitEach);
    this.#replicas = config.replicas.length;
    this.#tuning = settings.tuning !== false;
    this.#waitsForCompiler = settings.untilSteady !== false;
    this.#kept = kept;
    this.#disks = disksOf(settings, config);
    const mayBetray = hasTraitors(settings.faults?.steps);
    this.#supervisor = new Supervisor(launches.keys(), (node) => this.#start(node, { ...launches[node]!, mayBetray }));
  }

  override get running(): number {
    if (this.#kept !== undefined) return super.running;
    return [...this.#supervisor.children.values()].filter((child) => !child.hasEnded).length;
  }

  get pids(): number[] {
    return [...this.#supervisor.children.values()].flatMap(({ process: { pid } }) => pid ?? []);
  }

  override async terminate(): Promise<void> {
    this.#ending = true;
    await super.terminate();
    if (this.#kept !== undefined && this.running === 0) this.#kept.release(this.#waitsForCompiler);
    else await this.#supervisor.end();
  }

  // --- Machines ---

  override get machines(): Machines {
    return this;
  }

  /** This also works on a node that is still restarting. */
  kill(replica: ReplicaId, unsynced?: Unsynced): void {
    this.#killed.add(replica);
    this.#restarted.delete(replica);
    this.#supervisor.kill(replica);
    const disks = this.#disks;
    if (disks === null || unsynced === undefined || unsynced === "kept") return;
    this.#onceKilled(replica, () => {
      const groups = disks.cutPower(replica, unsynced === "torn");
      if (this.#ending) return;
      for (const group of groups) {
        this.#lostRecords.add(group);
        this.listener.recordsLost(group);
      }
    });
  }

  damage(replica: ReplicaId): void {
    this.#onceKilled(replica, () => this.#disks?.damage(replica));
  }

  restart(replica: ReplicaId): void {
    this.#supervisor.restart(replica, () => this.#restarted.add(replica));
  }

  pause(replica: ReplicaId): void {
    this.#supervisor.pause(replica);
  }

  resume(replica: ReplicaId): void {
    this.#supervisor.resume(replica);
  }

  // --- EndpointListener ---

  override linked(node: number, up: boolean): void {
    if (up) this.#linked.add(node);
    else this.#linked.delete(node);
    if (up && this.#killed.delete(node)) this.listener.restarted(node);
    super.linked(node, up);
  }

  // --- Helpers. ---

  #onceKilled(replica: ReplicaId, then: () => void): void {
    this.#supervisor.children.get(replica)!.onceEnded(then);
  }

  protected override finished(node: number): void {
    if (this.#kept !== undefined) super.finished(node);
    else this.#supervisor.children.get(node)!.process.disconnect();
  }

  protected override unlinked(node: number): void {
    if (this.#killed.has(node)) this.listener.killed(node);
  }

  /** Treats a node that cannot go on as killed. All its reports have arrived once its connection is closed. */
  #lose(replica: ReplicaId, lastOutput: string, brokenGroups: readonly GroupId[] = []): void {
    const reason = lastOutput.replace("paxbench: ", "");
    this.logged(`replica ${replica}: ${reason}: the run goes on, and does not check it`);
    this.#killed.add(replica);
    this.listener.lost(replica, reason, brokenGroups);
    if (!this.#linked.has(replica)) this.listener.killed(replica);
  }

  #start(node: number, launch: Launch): Child {
    const { name } = launch;
    const end = (code: number | null, signal: string | null, tail: readonly string[]): void => {
      // Its successor may have been started already, and the sets below would then describe that one.
      if (child.wasKilled) return this.listener.changed();
      const restarted = this.#restarted.has(node) && !this.#ending;
      const wanted = this.#ending || this.#killed.has(node) || (this.phase === phase.stop && code === 0);
      // A node ignores the terminal's hangup once it has loaded, so this one had not yet done anything.
      if (signal === "SIGHUP" && (restarted || !wanted)) this.#supervisor.restart(node);
      // It may have connected already, because a node listens before it opens its journal.
      else if (restarted && (code === refusedToStart || this.#killed.has(node)))
        this.#lose(node, `does not start: ${tail[0] ?? name}`);
      else if (this.#lostRecords.size > 0 && code !== null && !wanted && node < this.#replicas)
        this.#lose(node, `stopped: ${tail[0] ?? name}`, [...this.#lostRecords]);
      else if (code === failedIo && !wanted && node < this.#replicas && this.phase > phase.start)
        this.#lose(node, tail[0] ?? name);
      else if (signal === "SIGINT" && !wanted)
        setTimeout(() => this.#ending || this.listener.failed(name, ended(code, signal, tail)), interruptedWithin);
      else if (!wanted) this.listener.failed(name, ended(code, signal, tail));
      this.listener.changed();
    };
    const child = this.#kept?.start(node, launch, end, this.#tuning) ?? startNode(launch, end, this.#tuning);
    child.process.on("error", (error) => this.listener.failed(name, error));
    return child;
  }
}

/** An interrupt from the terminal also reaches the nodes, and may end them this many ms before the run notices it. */
const interruptedWithin = 500;

const ended = (code: number | null, signal: string | null, tail: readonly string[]): Error => {
  const how =
    signal === null ? `its process ended early, with exit code ${code}` : `its process was ended by ${signal}`;
  const error = new Error(`${how}${tail.length > 0 ? `: ${tail[0]}` : ""}`);
  if (tail.length > 0) error.stack = tail.join("\n");
  return error;
};
