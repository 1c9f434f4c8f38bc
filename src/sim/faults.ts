import { capabilitiesOf } from "../core/capabilities.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../core/ids.ts";
import { createRandom, type Random } from "../core/random.ts";
import type { FaultEvent } from "../faults/bands.ts";
import { Injector, type FaultHost } from "../faults/injector.ts";
import { Maintenance, maintenanceOf, type MaintenanceHost, type MaintenanceRequest } from "../faults/maintenance.ts";
import type { Fault, MachineFault, Unsynced } from "../faults/scenario.ts";
import type { Condition } from "../network/condition.ts";
import type { Actor } from "./event-queue.ts";
import { RareMessages, type Interruption } from "./interruption.ts";
import { nodeEvent } from "./node-events.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { SimulationOutcome } from "./simulation.ts";
import type { World } from "./world.ts";

/** Injects a scenario's faults into nodes and links, and reports to each node what its connections would show it. */
export class SimulatedFaults implements Actor, FaultHost, MaintenanceHost {
  readonly maintenance: Maintenance;
  readonly #world: World;
  readonly #random: Random;
  readonly #injector: Injector;
  readonly #events: FaultEvent[] = [];
  /** The nodes that refused to restart, each with its reason. */
  readonly #lost = new Map<ReplicaId, string>();
  /** When the measured window opens. */
  #opens: Micros = 0;
  /** When the pause of each paused node ends. */
  readonly #paused = new Map<ReplicaId, Micros>();

  constructor(world: World) {
    this.#world = world;
    const { seed, protocol, protocolOptions, replicas, requestTimeout } = world.settings;
    this.maintenance = new Maintenance(this, maintenanceOf(protocol, replicas, protocolOptions, requestTimeout));
    this.#random = createRandom(seed, "faults");
    this.#injector = new Injector(this, capabilitiesOf(protocol).excludes);
  }

  /** Schedules the steps, whose times count from the opening of the measured window. */
  begin(opens: Micros): void {
    const { queue, settings } = this.#world;
    this.#opens = opens;
    for (const { at, fault } of settings.scenario?.steps ?? []) queue.push(opens + at, this, 0, 0, 0, fault);
    if (settings.interruption !== undefined) this.#interruptRareMessages(settings.interruption);
  }

  /** Returns the faults and their effects, with times from the opening of the measured window. */
  get outcome(): Pick<
    SimulationOutcome,
    "faults" | "excluded" | "faultEvents" | "catchUps" | "changes" | "maintenance" | "lost"
  > {
    const { injected: faults, excluded } = this.#injector;
    const lost = Array.from(this.#lost, ([replica, reason]) => ({ replica, reason }));
    const counted = <T extends { readonly from: Micros; readonly to: Micros }>(all: readonly T[] = []): T[] =>
      all.map((each) => ({ ...each, from: each.from - this.#opens, to: each.to - this.#opens }));
    const catchUps = counted(this.#world.catchUps?.all);
    const changes = counted(this.#world.changes?.all);
    const maintenance = counted(this.maintenance.all);
    return { faults, excluded, faultEvents: this.#events, catchUps, changes, maintenance, lost };
  }

  /** Samples how far the first group's replicas have executed, to see when one has caught up. */
  sampleProgress(now: Micros): void {
    const { catchUps, nodes, leader } = this.#world;
    if (catchUps === null) return;
    catchUps.leader = leader;
    for (const { id, byGroup } of nodes.slice(0, this.replicas)) {
      const { engine } = byGroup[0]!;
      if (engine !== null) catchUps.executed(id, engine.executedCommands, now);
    }
    for (const [replica, until] of this.#paused) {
      if (until > now) continue;
      this.#paused.delete(replica);
      catchUps.back(replica, now);
    }
  }

  handle(_kind: number, _a: number, _b: number, payload: unknown): void {
    this.#injector.inject(payload as Fault);
  }

  /** Heals what the scenario has left broken, because the load is over. */
  end(): void {
    this.maintenance.end();
    this.#injector.end();
  }

  // --- MaintenanceHost ---

  get now(): Micros {
    return this.#world.queue.now;
  }

  isRunning(replica: ReplicaId): boolean {
    return this.isUp(replica);
  }

  order(replica: ReplicaId, order: MaintenanceRequest): void {
    const successor = order.type === "transfer" ? order.to : 0;
    this.#world.queue.push(this.now, this.#node(replica), nodeEvent[order.type], successor);
  }

  // --- FaultHost ---

  get replicas(): number {
    return this.#world.settings.replicas;
  }

  get leader(): ReplicaId {
    return this.#world.leader ?? this.#world.settings.initialLeader;
  }

  get asked(): ReplicaId {
    return this.#world.asked ?? this.leader;
  }

  get healthy(): boolean {
    return this.#healthyFrom() <= this.#world.queue.now; // A pause may outlast the run.
  }

  isUp(replica: ReplicaId): boolean {
    return this.#node(replica).up;
  }

  crash(replica: ReplicaId, fate?: Unsynced): void {
    const { nodes, network, load, operator } = this.#world;
    const node = this.#node(replica);
    node.crash(({ journal, group }) => {
      const lost = fate === undefined ? journal.unsynced : this.#lostInPowerCut(journal.atRisk, fate);
      if (lost > journal.unsynced) group.checks.recordsLost();
      return lost;
    });
    this.maintenance.crashed(replica);
    this.#world.catchUps?.down(replica, this.#world.queue.now);
    for (const peer of this.#world.layout.peersOf(replica)) {
      if (peer === replica) continue;
      // What the node has sent is on the wire and still arrives, but what was sent to it is lost.
      network.breakSession(peer, replica);
      this.#reportLink(peer, replica, false);
    }
    load.linked(replica, false);
    operator.lost(replica);
    if (this.#world.layout.manager === null) return;
    for (const other of nodes) other.toAgent(this.now, (agent) => agent.disconnected(replica));
  }

  wipe(replica: ReplicaId): void {
    this.#node(replica).wipe();
  }

  damage(replica: ReplicaId): void {
    this.#node(replica).damage(this.#random);
  }

  restart(replica: ReplicaId): void {
    const { catchUps, queue, load } = this.#world;
    const reason = this.#node(replica).refusal;
    if (reason !== null) return void this.#lost.set(replica, reason);
    this.#node(replica).start();
    const { engine } = this.#node(replica).byGroup[0]!;
    if (engine === null) return; // It became leader at once, and `crashNewLeader` has crashed it again.
    this.sampleProgress(queue.now);
    catchUps?.restarted(replica, engine.executedCommands, queue.now);
    for (const peer of this.#world.layout.peersOf(replica)) if (peer !== replica) this.#reportLink(peer, replica, true);
    load.linked(replica, true);
  }

  injectAt(replica: ReplicaId, fault: MachineFault): void {
    const node = this.#node(replica);
    switch (fault.type) {
      case "crashBeforeSync":
        return node.crashBeforeSync(() => {
          this.crash(replica);
          this.injected();
        });
      case "pause":
        this.#paused.set(replica, Math.max(this.#world.queue.now + fault.for, this.#paused.get(replica) ?? 0));
        return node.pause(fault.for);
      case "slow":
        return node.slow(fault.each);
      case "slowDisk":
        node.disk.sync = fault.sync;
        return;
      case "clock":
        return node.setClock(fault.rate, fault.jump);
    }
  }

  crashNewLeader(): void {
    const nodes = this.#world.nodes.slice(0, this.replicas);
    for (const [replica, node] of nodes.entries()) {
      node.crashOnceLeading(() => {
        for (const other of nodes) other.crashOnceLeading(null);
        this.crash(replica);
        this.injected();
      });
    }
  }

  get wantedMembers(): ReplicaSet {
    return this.#world.operator.wanted;
  }

  changeMembers(members: ReplicaSet): void {
    this.#world.operator.want(members);
  }

  move(range: number, to: number): void {
    this.#world.operator.move(range, to);
  }

  healMachines(): void {
    for (const node of this.#world.nodes) node.heal();
  }

  impair(from: ReplicaId, to: ReplicaId, change: Partial<Condition>): void {
    const { network, catchUps, queue } = this.#world;
    network.impair(from, to, change);
    if (change.cut === true) catchUps?.cut(from, to, queue.now);
  }

  /** If the link was cut, both ends see it go down and up again, which tells them that messages were lost. */
  healLink(from: ReplicaId, to: ReplicaId): void {
    const { network, catchUps, queue } = this.#world;
    const wasCut = network.isCut(from, to);
    network.heal(from, to);
    this.sampleProgress(queue.now);
    catchUps?.healed(from, to, queue.now);
    if (!wasCut) return;
    for (const [end, peer] of [
      [from, to],
      [to, from],
    ] as const) {
      this.#reportLink(end, peer, false);
      this.#reportLink(end, peer, true);
    }
  }

  injecting(fault: Fault): void {
    this.#events.push({ at: this.#world.queue.now - this.#opens, fault });
    this.#world.hooks.trace?.injected(this.#world.queue.now, fault);
  }

  injected(): void {
    this.#world.recovery.changed(this.#healthyFrom());
  }

  // --- Helpers. ---

  #lostInPowerCut(atRisk: number, fate: Unsynced): number {
    if (fate === "torn") return atRisk - this.#random.below(atRisk + 1);
    return fate === "lost" ? atRisk : 0;
  }

  #interruptRareMessages(interruption: Interruption): void {
    const { queue, network, nodes, hooks } = this.#world;
    const rare = new RareMessages(interruption);
    for (const [receiver, node] of nodes.slice(0, this.replicas).entries()) {
      node.interrupts = (sender, type) => {
        const replica = interruption.victim === "sender" ? sender : receiver;
        if (!this.isUp(replica) || !rare.isDue(queue.now - this.#opens, sender, receiver, type)) return false;
        hooks.coverage?.reached("crash between messages of a rare type");
        // What a crashed sender still had in its socket is lost with it.
        network.breakSession(sender, receiver);
        this.#injector.inject({ type: "crash", replica });
        queue.push(queue.now + interruption.down, this, 0, 0, 0, { type: "restart", replica } satisfies Fault);
        return true;
      };
    }
  }

  #reportLink(replica: ReplicaId, peer: ReplicaId, up: boolean): void {
    const { queue, network, nodes } = this.#world;
    queue.push(queue.now + network.path(peer, replica).trip, nodes[replica]!, nodeEvent.link, peer, up ? 1 : 0);
  }

  /** Returns when the last fault ends by itself, or Infinity if one lasts until it is healed. */
  #healthyFrom(): Micros {
    const { queue, network, nodes } = this.#world;
    return network.isHealthy ? Math.max(queue.now, ...nodes.map((node) => node.healthyFrom)) : Infinity;
  }

  #node(replica: ReplicaId): SimulatedNode {
    return this.#world.nodes[replica]!;
  }
}
