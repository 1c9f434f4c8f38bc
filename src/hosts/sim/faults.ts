import type { Operator } from "../../cluster/client/operator.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../sdk/core/random.ts";
import type { Treachery } from "../../sdk/core/treachery.ts";
import type { FaultEvent } from "../../cluster/faults/bands.ts";
import {
  firstOn,
  GroupSteps,
  noteLink,
  openChangesOf,
  stepsOutcomeOf,
  type GroupStepsHost,
  type StepsOutcome,
} from "../../cluster/faults/group-steps.ts";
import { Injector, type FaultHost } from "../../cluster/faults/injector.ts";
import { lastFaultOf, type Overload } from "../../cluster/faults/liveness.ts";
import { maintenanceOf, type MaintenanceRequest } from "../../cluster/faults/maintenance.ts";
import { Moves, orderInterval, type MovesHost } from "../../cluster/faults/moves.ts";
import { quorumsOf } from "../../cluster/faults/quorums.ts";
import { RangeLiveness, type RangesOutcome } from "../../cluster/faults/range-liveness.ts";
import type { Fault, MachineFault, Unsynced } from "../../cluster/faults/scenario.ts";
import type { Layout } from "../../cluster/group/layout.ts";
import type { MoveOrder } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import type { Condition } from "../../cluster/network/condition.ts";
import { oneWay } from "../../cluster/network/topology.ts";
import type { Actor } from "./event-queue.ts";
import { RareMessages, type Interruption } from "./interruption.ts";
import { eventFor, nodeEvent } from "./node-events.ts";
import { behaviourOf } from "./revisions.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { SimulationOutcome } from "./simulation.ts";
import type { World } from "./world.ts";

/** Injects a scenario's faults into nodes and links, and reports to each node what its connections would show it. */
export class SimulatedFaults implements Actor, FaultHost, GroupStepsHost, MovesHost {
  readonly layout: Layout;
  readonly groups: readonly GroupSteps[];
  readonly moves: Moves;
  readonly ranges = new RangeLiveness(this);
  readonly #world: World;
  readonly #random: Random;
  readonly #injector: Injector;
  readonly #events: FaultEvent[] = [];
  /** The nodes that refused to restart, each with its reason. */
  readonly #lost = new Map<NodeId, string>();
  /** When the measured window opens. */
  #opens: Micros = 0;
  /** When the pause of each paused node ends. */
  readonly #paused = new Map<NodeId, Micros>();
  #repeatsOrders = false;
  /** The scenario's restarts that are still to come. */
  readonly #restarts: Extract<Fault, { type: "restart" }>[];

  constructor(world: World) {
    this.#world = world;
    const { seed, protocol, scenario, measured = true, requestTimeout } = world.settings;
    this.layout = world.layout;
    this.groups = world.groups.map(
      ({ id, spec }) =>
        new GroupSteps(id, this, {
          quorums: quorumsOf(spec.protocol, spec.nodes.length, spec.options),
          maintenance: maintenanceOf(spec.protocol, spec.nodes.length, spec.options, requestTimeout),
          measured: measured && scenario !== null,
        }),
    );
    this.moves = new Moves(this);
    this.#restarts = (scenario?.steps ?? []).flatMap(({ fault }) => (fault.type === "restart" ? [fault] : []));
    this.#random = createRandom(seed, "faults");
    this.#injector = new Injector(this, capabilitiesOf(protocol).excludes);
  }

  beginWarmup(at: Micros): void {
    const { queue, settings } = this.#world;
    this.#opens = at;
    for (const { inWarmup, fault } of settings.scenario?.steps ?? [])
      if (inWarmup) queue.push(at, { handle: () => this.#injectInWarmup(fault) }, 0);
  }

  /** Schedules the other steps, whose times count from the opening of the measured window. */
  begin(opens: Micros): void {
    const { queue, settings } = this.#world;
    this.#opens = opens;
    for (const { at, inWarmup, fault } of settings.scenario?.steps ?? [])
      if (!inWarmup) queue.push(opens + at, this, 0, 0, 0, fault);
    if (settings.interruption !== undefined) this.#interruptRareMessages(settings.interruption);
    else if (this.#world.hooks.arriving !== undefined) this.#injectOnArrivals();
  }

  /** Returns the faults and their effects, with times from the opening of the measured window. */
  outcome(
    overload: Overload,
  ): StepsOutcome &
    RangesOutcome &
    Pick<SimulationOutcome, "faults" | "excluded" | "faultEvents" | "lost" | "openChanges"> {
    const { injected: faults, excluded } = this.#injector;
    const opens = this.#opens;
    const end = {
      loadEnd: opens + this.#world.settings.duration,
      lastFault: opens + lastFaultOf(this.#events),
      interrupted: false,
      overload,
    };
    return {
      faults,
      excluded,
      faultEvents: this.#events,
      ...stepsOutcomeOf(this.groups, opens),
      lost: Array.from(this.#lost, ([replica, reason]) => ({ replica, reason })),
      ...this.ranges.check(this.#world.load.generator.givenUp, end, opens),
      openChanges: openChangesOf(this.groups, end, opens),
    };
  }

  /** Samples how far the replicas have executed, to see when one has caught up. */
  sampleProgress(now: Micros): void {
    if (this.groups[0]!.catchUps === null) return;
    for (const { id, replicas } of this.#world.nodes) {
      const { engine, self } = replicas[0]!;
      if (engine !== null) firstOn(this, id).steps.catchUps!.executed(self, engine.executedCommands, now);
    }
    for (const [node, until] of this.#paused) {
      if (until > now) continue;
      this.#paused.delete(node);
      const { steps, replica } = firstOn(this, node);
      steps.catchUps!.back(replica, now);
    }
  }

  handle(_kind: number, _a: number, _b: number, payload: unknown): void {
    this.#injector.inject(payload as Fault);
    const done = this.#restarts.findIndex((restart) => restart === payload);
    if (done < 0) return;
    this.#restarts.splice(done, 1);
    this.dropUnreadJournals();
  }

  /** Only a restart reads a journal, and the bytes of large values would soon fill the memory. */
  dropUnreadJournals(): void {
    const { nodes, settings, hooks, layout } = this.#world;
    // These restart replicas without a step.
    if (settings.interruption !== undefined || hooks.arriving !== undefined) return;
    for (const { id, replicas } of nodes) {
      // With partitions, a replica's number is not that of its node.
      if (this.#restarts.some(({ replica }) => replica === id || replica === "all" || layout.manager !== null))
        continue;
      for (const { journal } of replicas) journal.dropBytes();
    }
  }

  /** Heals what the scenario has left broken, because the load is over. */
  end(now: Micros): void {
    for (const steps of this.groups) steps.end(now);
    const before = this.#events.length;
    this.#injector.end();
    // The clock stands at the latest event, which in a quiet cluster came long before the load ended.
    for (const event of this.#events.slice(before)) Object.assign(event, { at: now - this.#opens });
  }

  // --- GroupStepsHost and MovesHost ---

  get now(): Micros {
    return this.#world.queue.now;
  }

  isRunning(node: NodeId): boolean {
    return this.isUp(node);
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#world.network.isCut(from, to);
  }

  order(node: NodeId, group: GroupId, order: MaintenanceRequest): void {
    const successor = order.type === "transfer" ? order.to : 0;
    this.#world.queue.push(this.now, this.#node(node), eventFor(group, nodeEvent[order.type]), successor);
  }

  orderMove(to: NodeId, order: MoveOrder): void {
    const node = this.#node(to);
    node.toAgent(this.now + oneWay(this.#world.settings.topology, 0, node.site), (agent) => agent.move(order));
  }

  operatorOf(group: GroupId): Operator {
    return this.#world.operators[group]!.operator;
  }

  // --- FaultHost ---

  get healthy(): boolean {
    return this.#healthyFrom() <= this.#world.queue.now; // A pause may outlast the run.
  }

  isUp(id: NodeId): boolean {
    return this.#node(id).up;
  }

  crash(id: NodeId, fate?: Unsynced): void {
    const { nodes, network, load } = this.#world;
    const node = this.#node(id);
    node.crash(({ journal, group }) => {
      const lost = fate === undefined ? journal.unsynced : this.#lostInPowerCut(journal.atRisk, fate);
      if (lost > journal.unsynced) group.checks.recordsLost();
      return lost;
    });
    for (const { group, self } of node.replicas) this.groups[group.id]!.crashed(self);
    for (const peer of this.#world.layout.peersOf(id)) {
      if (peer === id) continue;
      // What the node has sent is on the wire and still arrives, but what was sent to it is lost.
      network.breakSession(peer, id);
      this.#reportLink(peer, id, false);
    }
    load.linked(id, false);
    // As in a live run, the operators know of a crash at once.
    if (behaviourOf(this.#world.settings).noticesCrashes)
      for (const { group, self } of node.replicas) this.operatorOf(group.id).lost(self);
    if (this.#world.layout.manager === null) return;
    for (const other of nodes) other.toAgent(this.now, (agent) => agent.disconnected(id));
  }

  wipe(id: NodeId): void {
    this.#node(id).wipe();
  }

  damage(id: NodeId): void {
    this.#node(id).damage(this.#random);
  }

  restart(id: NodeId): void {
    const { queue, load } = this.#world;
    const reason = this.#node(id).refusal;
    if (reason !== null) return void this.#lost.set(id, reason);
    this.#node(id).start();
    const { engine, self } = this.#node(id).replicas[0]!;
    if (engine === null) return; // It became leader at once, and `crashNewLeader` has crashed it again.
    this.sampleProgress(queue.now);
    firstOn(this, id).steps.catchUps?.restarted(self, engine.executedCommands, queue.now);
    for (const peer of this.#world.layout.peersOf(id)) if (peer !== id) this.#reportLink(peer, id, true);
    load.linked(id, true);
  }

  injectAt(id: NodeId, fault: MachineFault): void {
    const node = this.#node(id);
    switch (fault.type) {
      case "crashBeforeSync":
        return node.crashBeforeSync(this.#armCrash().bind(null, id));
      case "pause":
        this.#paused.set(id, Math.max(this.#world.queue.now + fault.for, this.#paused.get(id) ?? 0));
        return node.pause(fault.for);
      case "slow":
        return node.slow(fault.each);
      case "slowDisk":
        node.disk.sync = fault.sync;
        return;
      case "clock":
        return node.setClock(fault.rate, fault.jump);
      default:
        return fault satisfies never;
    }
  }

  crashNewLeader(group: GroupId): void {
    const nodes = this.groups[group]!.nodes.map((node) => this.#node(node));
    const crash = this.#armCrash();
    for (const node of nodes) {
      node.crashOnceLeading(() => {
        for (const other of nodes) other.crashOnceLeading(null);
        crash(node.id);
      }, group);
    }
  }

  betray(id: NodeId, treachery: Treachery): void {
    this.#node(id).betray(treachery);
  }

  move(range: number, to: GroupId): void {
    this.moves.want(range, to);
    if (!this.#repeatsOrders) this.#awaitRepeat();
  }

  healMachines(nodes: readonly NodeId[]): void {
    for (const node of nodes) this.#node(node).heal();
  }

  impair(from: NodeId, to: NodeId, change: Partial<Condition>): void {
    this.#world.network.impair(from, to, change);
    if (change.cut === true) noteLink(this, from, to, "cut");
  }

  /** If the link was cut, both ends see it go down and up again, which tells them that messages were lost. */
  healLink(from: NodeId, to: NodeId): void {
    const { network, queue } = this.#world;
    const wasCut = network.isCut(from, to);
    network.heal(from, to);
    if (!this.layout.peersOf(from).includes(to)) return;
    this.sampleProgress(queue.now);
    noteLink(this, from, to, "healed");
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
    this.#events.push({ at: Math.max(0, this.now - this.#opens), fault });
    this.#world.hooks.trace?.injected(this.#world.queue.now, fault);
  }

  injected(): void {
    this.#world.recovery.changed(this.#injector.traitors.areActive ? Infinity : this.#healthyFrom());
  }

  // --- Helpers. ---

  #injectInWarmup(fault: Fault): void {
    const before = this.#events.length;
    this.#injector.inject(fault);
    for (const event of this.#events.slice(before)) Object.assign(event, { inWarmup: true });
  }

  /** Returns the crash for which the latest step waits. It notes its victim in that step's event. */
  #armCrash(): (id: NodeId) => void {
    const event = this.#events.at(-1)!;
    Object.assign(event, { victim: null });
    return (id) => {
      Object.assign(event, { victim: firstOn(this, id).replica });
      this.crash(id);
      this.injected();
    };
  }

  #awaitRepeat(): void {
    this.#repeatsOrders = this.moves.open.length > 0;
    const handle = (): void => {
      this.moves.repeat();
      this.#awaitRepeat();
    };
    if (this.#repeatsOrders) this.#world.queue.push(this.now + orderInterval, { handle }, 0);
  }

  #lostInPowerCut(atRisk: number, fate: Unsynced): number {
    if (fate === "torn") return atRisk - this.#random.below(atRisk + 1);
    return fate === "lost" ? atRisk : 0;
  }

  #interruptRareMessages(interruption: Interruption): void {
    const { queue, network, nodes, hooks } = this.#world;
    const rare = new RareMessages(interruption);
    for (const [receiver, node] of nodes.slice(0, this.#world.settings.replicas).entries()) {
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

  #injectOnArrivals(): void {
    const { queue, nodes, hooks } = this.#world;
    for (const node of nodes) {
      node.interrupts = (sender) => {
        for (const { at, fault } of hooks.arriving!(queue.now, sender, node.id)) {
          if (at > queue.now) queue.push(at, this, 0, 0, 0, fault);
          else this.#injector.inject(fault);
        }
        return !node.up || this.isCut(sender, node.id);
      };
    }
  }

  #reportLink(id: NodeId, peer: NodeId, up: boolean): void {
    const { queue, network, nodes } = this.#world;
    queue.push(queue.now + network.path(peer, id).trip, nodes[id]!, nodeEvent.link, peer, up ? 1 : 0);
  }

  /** Returns when the last fault ends by itself, or Infinity if one lasts until it is healed. */
  #healthyFrom(): Micros {
    const { queue, network, nodes } = this.#world;
    return network.isHealthy ? Math.max(queue.now, ...nodes.map((node) => node.healthyFrom)) : Infinity;
  }

  #node(id: NodeId): SimulatedNode {
    return this.#world.nodes[id]!;
  }
}
