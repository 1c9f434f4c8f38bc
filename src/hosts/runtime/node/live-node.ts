/**
 * A node that holds replicas in real time, at most one of each group. It owns what they share: the runtime with its clock
 * and links, the timers, the journal, the meters and the agent. A request that names no group is for its first replica.
 */
import { RangeTable } from "../../../cluster/engine/range-table.ts";
import { agentInterval } from "../../../cluster/client/agent.ts";
import { Learner } from "../../../cluster/client/learner.ts";
import { DecodeError } from "../../../sdk/core/bytes.ts";
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { replicaSetOf, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { firstAgent } from "../../../sdk/core/ranges.ts";
import type { MaintenanceRequest } from "../../../cluster/faults/maintenance.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { MoveOrder } from "../../../cluster/group/range-map.ts";
import { replicaOn, type GroupId, type NodeId } from "../../../cluster/group/spec.ts";
import { createServiceMachine } from "../../../cluster/machines/service/machine.ts";
import { Recorder } from "../../../cluster/measure/recorder.ts";
import { recordingOf } from "../../../cluster/measure/recording.ts";
import type { OpenedJournal } from "../../storage/journal.ts";
import { NodeJournal } from "../../storage/node-journal.ts";
import { agentPrefix, groupOfFrame } from "../../transport/group-prefix.ts";
import type { Reply } from "../../../sdk/core/replies.ts";
import { firstOperator } from "../client-numbers.ts";
import { GatewayHandler, type GatewayMessage } from "./gateway-handler.ts";
import { LiveAgent } from "./live-agent.ts";
import { LiveReplica, type ReplicaOwner } from "./live-replica.ts";
import type { ConfChangeRequest } from "./members.ts";
import { memoryShortage } from "./memory.ts";
import { phase, type Phase } from "./phase.ts";
import { ReplicaMeter } from "./replica-meter.ts";
import { RequestStats, type GroupReplicaState, type ReplicaState } from "./request-stats.ts";
import type { NodeRole, NodeRuntime } from "./runtime.ts";
import { nearestTo, type ReplicaSettings, type Shared } from "./settings.ts";
import { Snapshots } from "./snapshots.ts";
import { Timers } from "./timers.ts";

export class LiveNode implements NodeRole, ReplicaOwner {
  readonly runtime: NodeRuntime;
  readonly id: NodeId;
  readonly settings: ReplicaSettings;
  readonly layout: Layout;
  /** The timers of all replicas. Each replica has a range of their numbers, and the agent the last one. */
  readonly timers: Timers;
  readonly journal: NodeJournal | null;
  readonly work: ReplicaMeter;
  recorder: Recorder;
  /** This is null until the first status request. */
  stats: RequestStats | null = null;
  /** The replica of each group, or undefined if the group has none on this node. */
  readonly byGroup: readonly (LiveReplica | undefined)[];
  readonly #replicas: readonly LiveReplica[];
  readonly #first: LiveReplica;
  /** This is null if the protocol takes no snapshots. */
  readonly #snapshots: Snapshots | null;
  readonly #timerOwners: LiveReplica[] = [];
  readonly #witnesses: readonly ReplicaSet[];
  readonly #learners: readonly (Learner | null)[];
  /** This is null without partitions, and before the start. */
  #agent: LiveAgent | null = null;
  /** This is null until a gateway connects. */
  #gateways: GatewayHandler | null = null;
  #started = false;
  #settling = false;

  /** `protocols` has that of the partitions, and then the manager's. A node without a `journal` keeps no records. */
  constructor(
    runtime: NodeRuntime,
    id: NodeId,
    settings: ReplicaSettings,
    protocols: readonly Protocol[],
    journal: OpenedJournal | null = null,
  ) {
    const layout = (this.layout = new Layout(settings));
    const specs = layout.groups.map((placement, group) => ({
      ...placement,
      machine: settings.createMachine ?? createServiceMachine,
      ...(group === layout.manager
        ? { protocol: protocols[1]!, options: settings.manager!.options }
        : { protocol: protocols[0]!, options: settings.protocolOptions }),
    }));
    const own = layout.groupsOn(id).map((group) => specs[group]!);
    this.runtime = runtime;
    this.id = id;
    this.settings = settings;
    this.journal = journal && new NodeJournal(journal, layout.manager !== null);
    this.#witnesses = specs.map(({ protocol, nodes, options }) =>
      capabilitiesOf(protocol).witnesses(nodes.length, options),
    );
    this.#learners = specs.map(({ protocol, nodes, options }) => Learner.of(protocol, nodes.length, options));
    this.timers = new Timers(own.reduce((sum, { protocol }) => sum + protocol.timers.length, 1));
    this.recorder = new Recorder();
    this.work = new ReplicaMeter(layout.nodes, runtime, () => this.#first.engine.executedCommands);
    this.byGroup = specs.map((spec, group) => {
      if (replicaOn(spec, id) < 0) return undefined;
      const replica = new LiveReplica(this, spec, group, this.#timerOwners.length);
      this.#timerOwners.push(...spec.protocol.timers.map(() => replica));
      return replica;
    });
    this.#replicas = this.byGroup.filter((replica) => replica !== undefined);
    this.#first = this.#replicas[0]!;
    this.#snapshots = capabilitiesOf(own[0]!.protocol).snapshots ? new Snapshots(this.journal, this.#replicas) : null;
  }

  /** Restores and starts all replicas. It must precede every input. */
  start(): void {
    this.#started = true;
    const { journal, runtime } = this;
    for (const { engine, group } of this.#replicas) engine.restore(journal?.takeRecords(group) ?? [], runtime.now);
    if (journal !== null) this.#compact(journal);
    for (const { engine } of this.#replicas) engine.start(runtime.now);
    if (this.layout.manager !== null) this.#startAgent();
  }

  /** The journal's first `records` records of this incarnation are durable. */
  durable(records: number): void {
    this.journal!.distribute(records, this.#advance);
  }

  /** Begins a run on a cluster that also serves other clients. What happened before is neither measured nor checked. */
  attach({ firstClient }: Shared): void {
    this.recorder = new Recorder();
    this.#settling = false;
    for (const replica of this.#replicas) replica.attach(firstClient);
  }

  /** Throws a `DecodeError` if the node has no replica of the group. */
  replicaOf(group: GroupId): LiveReplica {
    const replica = this.byGroup[group];
    if (replica === undefined) throw new DecodeError(`a frame for group ${group}, which has no replica here`);
    return replica;
  }

  /** See `Replica.onPeerDown`. */
  peerDown(node: NodeId): void {
    for (const replica of this.#replicas) replica.peerDown(node);
  }

  // --- NodeRole ---

  get inputs(): number {
    return this.work.inputs;
  }

  enter(entered: Phase): void {
    const { now } = this.runtime;
    switch (entered) {
      case phase.start:
        if (!this.#started) this.start();
        return this.runtime.report({ type: "started" });
      case phase.prepare:
        // The clients of this run did not exist before.
        for (const replica of this.#replicas) replica.repeatNotices();
        return;
      case phase.warmUp: // See `Recorder.open`.
      case phase.measure:
        if (entered === phase.measure) this.work.open();
        // Results show the work for clients, which the manager does not do.
        return this.layout.isManager(this.id) ? undefined : this.recorder.open(now);
      case phase.drain:
        this.work.close();
        return this.layout.isManager(this.id) ? undefined : this.recorder.close(now);
      case phase.settle:
        this.#settling = true;
        return;
      case phase.stop:
        return this.#finish();
    }
  }

  receive(from: NodeId, bytes: Uint8Array, start: number, end: number): void {
    const { manager, groups } = this.layout;
    if (manager === null) return this.#first.receive(from, bytes, start, end);
    if (start < end && bytes[start] === agentPrefix) return this.#agent!.receive(from, bytes, start + 1, end);
    this.replicaOf(groupOfFrame(bytes, start, end, groups.length)).receive(from, bytes, start + 1, end);
  }

  timer(timer: number): void {
    if (timer < this.#timerOwners.length) this.#timerOwners[timer]!.timer(timer);
    else this.#tickAgent();
  }

  linked(node: NodeId, up: boolean): void {
    for (const replica of this.#replicas) replica.linked(node, up);
    if (!up) this.#agent?.agent.disconnected(node);
  }

  move(order: MoveOrder): void {
    if (this.layout.isManager(this.id)) this.#agent?.agent.move(order);
  }

  onMembersRequest(change: ConfChangeRequest | null, group?: GroupId): void {
    const replica = this.#addressed(group);
    const { engine } = replica;
    replica.reportMembers(this.#reachablePeers());
    if (change !== null) engine.change(change.client, change.sequence, change.members, this.runtime.now);
  }

  maintain(request: MaintenanceRequest): void {
    const replica = this.#addressed(request.group);
    if (request.type === "snapshot") this.#snapshots?.request(replica);
    else if (request.type === "transfer") replica.engine.transfer(request.to, this.runtime.now);
    else replica.engine.proposeEmpty(this.runtime.now);
  }

  onStatusRequest(): void {
    this.runtime.report({ type: "state", state: this.#state() });
  }

  onGatewayMessage(gateway: number, message: GatewayMessage | null): void {
    this.#gateways ??= new GatewayHandler(this.runtime, {
      engines: this.layout.isManager(this.id) ? [] : this.#replicas.map(({ engine }) => engine),
      engineOf: (group) => this.#addressed(group).engine,
      move: (order) => this.move(order),
      state: () => this.#state(),
      memoryShortage,
      handled: (latency) => this.stats?.handled(latency, 1),
    });
    if (message === null) this.#gateways.left(gateway);
    else this.#gateways.take(gateway, message);
  }

  endTurn(): void {
    do {
      for (const { engine } of this.#replicas) engine.propose();
      this.#gateways?.endTurn();
      this.#snapshots?.takeIfDue();
      this.journal?.flush();
    } while (this.#agent?.deliverOwn() === true);
    this.work.endTurn();
    if (this.#settling) for (const replica of this.#replicas) replica.reportState();
  }

  // --- ReplicaOwner ---

  respondOutsideRun(group: GroupId, reply: Reply): void {
    if (reply.client >= firstAgent) return this.#agent?.respond(group, reply);
    if (this.#gateways?.respond(group, reply) === true) return;
    if (reply.client >= firstOperator) this.runtime.report({ type: "answered", ...reply });
  }

  // --- Helpers. ---

  #addressed(group: GroupId | undefined): LiveReplica {
    return group === undefined ? this.#first : this.replicaOf(group);
  }

  readonly #advance = (group: GroupId, records: number): void =>
    this.byGroup[group]!.engine.durable(records, this.runtime.now);

  /** Compacts the journal at the start, if the protocol provides the records for that. */
  #compact(journal: NodeJournal): void {
    // The records would take twice the memory of the stores, so they are not made only to be dropped.
    const bytes = this.#replicas.reduce((sum, { engine }) => sum + (engine.machine.snapshotBytes?.() ?? 0), 0);
    if (!journal.isWorthCompacting(bytes)) return;
    const records = new Map<GroupId, Iterable<Uint8Array>>();
    for (const replica of this.#replicas) {
      const compacted = replica.compacted();
      if (compacted === null) return;
      records.set(replica.group, compacted);
    }
    journal.compact(records);
  }

  #startAgent(): void {
    const { layout, id: node, runtime, settings } = this;
    const about = {
      layout,
      node,
      address: settings.address ?? layout.nameOf(node),
      witnesses: this.#witnesses,
      learners: this.#learners,
    };
    const sites = nearestTo(layout.sites[node]!, settings);
    this.#agent = new LiveAgent(
      runtime,
      { ...about, sites, partBytes: settings.partitioning!.partBytes },
      (group, request) => this.replicaOf(group).engine.request(request, runtime.now),
    );
    this.#tickAgent();
  }

  #tickAgent(): void {
    const { agent } = this.#agent!;
    agent.tick(this.byGroup[this.layout.manager!]?.engine.machine);
    if (!agent.isDone) this.timers.set(this.#timerOwners.length, this.runtime.now + agentInterval);
  }

  /** Returns the replicas of the node's groups that its messages reach. */
  #reachablePeers(): ReplicaSet {
    const { runtime, id, layout } = this;
    const isReached = (node: NodeId): boolean => node !== id && runtime.reaches(node) && runtime.isCut?.(node) !== true;
    return replicaSetOf(layout.peersOf(id).flatMap((node, replica) => (isReached(node) ? [replica] : [])));
  }

  #state(): ReplicaState {
    const { now } = this.runtime;
    const { layout, id } = this;
    const isManager = layout.isManager(id);
    const groupStateOf = (group: GroupId) => {
      const replica = this.replicaOf(group);
      const all = Array.from({ length: isManager ? 0 : layout.ranges }, (_, range) => range);
      const { machine } = replica.engine;
      const epochs = machine instanceof RangeTable ? all.map((range) => machine.epochOf(range)) : [];
      return { ...stateOf(replica), group, ranges: all.filter((range) => replica.engine.machineOf(range)), epochs };
    };
    return {
      ...stateOf(this.#first),
      ...(layout.manager !== null && { groups: layout.groupsOn(id).map(groupStateOf) }),
      ...(isManager && this.#agent !== null && { map: this.#agent.agent.map }),
      reaches: this.#reachablePeers(),
      ...(this.stats ??= new RequestStats(now)).take(now),
    };
  }

  #finish(): void {
    this.#settling = false;
    for (const replica of this.#replicas) replica.flushReports();
    this.recorder.counts.longestStall = 0; // A stall is a gap between replies, and only clients receive those.
    const recording = recordingOf(this.recorder);
    this.runtime.report({ type: "replica", recording, work: this.work.window });
  }
}

const stateOf = ({ members, engine, led }: LiveReplica): GroupReplicaState => ({
  ...members,
  status: engine.status(),
  executedCommands: engine.executedCommands,
  led,
});
