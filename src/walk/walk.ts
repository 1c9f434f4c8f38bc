/**
 * A walk is a run without a network, a disk or time of its own: messages stay in flight, records unsynced and timers
 * pending until a `Step` says otherwise. The checkers are those of the simulator.
 */
import type { RecordedHistory } from "../check/recorded-history.ts";
import type { Violation } from "../check/violation.ts";
import type { Client } from "../client/client.ts";
import { Writer } from "../core/bytes.ts";
import {
  hasReplica,
  membersOf,
  millisecond,
  noReplicas,
  replicaSetOf,
  sizeOf,
  withReplica,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../core/ids.ts";
import type { ReadKind } from "../core/read-kind.ts";
import type { Slice } from "../core/slice.ts";
import type { Workload } from "../core/workload.ts";
import { isForwarding } from "../engine/frames.ts";
import { Layout, type Partitioning } from "../group/layout.ts";
import type { GroupId, NodeId } from "../group/spec.ts";
import { CheckedGroups, type CheckedGroup, type Programs } from "../sim/checked-group.ts";
import type { Coverage } from "../sim/coverage.ts";
import type { Trace } from "../sim/trace.ts";
import { WalkedLoad } from "./load.ts";
import { WalkedNode } from "./node.ts";
import { WalkedOperator } from "./operator.ts";
import type { Step } from "./step.ts";
import { quorumOf } from "./tolerance.ts";

export interface WalkSettings extends Programs {
  readonly partitioning?: Partitioning | undefined;
  readonly workload: Workload;
  readonly workloadOptions: object;
  readonly replicas: number;
  /** This many replicas, the last ones, are no members at first. */
  readonly spares?: number | undefined;
  readonly clients: number;
  readonly readBy?: ReadKind | undefined;
  /** Requests reach the engine encoded, and up to this many share a command. Without it each is decoded and alone. */
  readonly batch?: number | undefined;
  readonly seed: number;
  readonly coverage?: Coverage | undefined;
}

/** A message in flight. */
export interface Flight {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly group: GroupId;
  readonly frame: Slice;
  /** `Draw` holds the message back until that step. */
  waitsUntil: number;
}

/** Every step advances all clocks by this much. */
const pace: Micros = 5 * millisecond;

/** The delay of a message once all faults are healed. */
export const trip: Micros = millisecond;

export class Walk {
  readonly settings: WalkSettings;
  readonly trace: Trace | undefined;
  readonly layout: Layout;
  readonly checked: CheckedGroups;
  readonly groups: readonly CheckedGroup[];
  readonly nodes: readonly WalkedNode[];
  readonly load: WalkedLoad;
  readonly clients: readonly Client[];
  readonly operator: WalkedOperator;
  /** All frames are written here, and stay unchanged while they are in flight. */
  readonly frames = new Writer();
  /** The oldest comes first. */
  readonly flights: Flight[] = [];
  now: Micros = 0;
  /** The messages sent so far. */
  sent = 0;
  /** The leaders of the first group, in the order of their elections. */
  readonly elected: ReplicaId[] = [];
  /** How often the first group has decided a position above all earlier ones. */
  decisions = 0;
  #highestPosition = -1;
  /** The nodes that have crashed for good. */
  lost = noReplicas;
  /** The broken links, by `linkOf`. */
  readonly #broken = new Set<number>();

  constructor(settings: WalkSettings, history: RecordedHistory, trace?: Trace) {
    const layout = (this.layout = new Layout({ ...settings, spares: settings.spares ?? 0, initialLeader: 0 }));
    this.settings = settings;
    this.trace = trace;
    this.checked = new CheckedGroups(layout, settings, { restarts: true, readBy: settings.readBy }, trace);
    this.groups = this.checked.all;
    this.operator = new WalkedOperator(layout.groups[0]!.members);
    this.load = new WalkedLoad(this, history);
    this.clients = this.load.clients;
    this.nodes = Array.from({ length: layout.nodes }, (_, id) => new WalkedNode(this, id));
    for (const node of this.nodes) node.start(false);
  }

  /** The first violation so far, if there is any. */
  get violation(): Violation | undefined {
    for (const { id, checks } of this.groups) {
      const { firstViolation } = checks;
      if (firstViolation !== undefined) return this.layout.inGroup(firstViolation, id);
    }
    return undefined;
  }

  isBroken(a: NodeId, b: NodeId): boolean {
    return this.#broken.has(linkOf(a, b));
  }

  /** Makes a step. Returns false, and takes no time, if the step is impossible now. */
  do(step: Step): boolean {
    this.now += pace;
    const isDone = this.apply(step);
    if (!isDone) this.now -= pace;
    return isDone;
  }

  /** Makes a step without advancing the clocks. */
  apply(step: Step): boolean {
    switch (step.type) {
      case "message":
      case "loss":
        return this.#flight(step);
      case "request":
        return this.#request([step.client, ...(step.others ?? [])], step.replica, step.held);
      case "wait":
        this.now += step.time;
        return true;
      case "change":
        return (
          step.members.every((member) => member in this.nodes) && this.#change(step.replica, replicaSetOf(step.members))
        );
      case "timer":
        return this.#fire(step.replica);
      case "sync":
        return this.#sync(step.replica, step.records);
      case "crash":
        return step.forGood === true
          ? this.#crashForGood(step.replica, step.records)
          : this.#crash(step.replica, step.records);
      case "compact":
        return this.nodes[step.replica]?.compact() === true;
      case "restart":
        return this.#restart(step.replica, step.compacts);
      case "link":
        return this.#link(...step.between, step.up);
      case "partition":
        return this.#partition(step.groups);
      case "transfer":
        return this.#transfer(step.replica, step.to);
    }
  }

  /** Hands a message to its receiver, unless that is down. The caller has taken it out of `flights`. */
  deliver({ from, to, group, frame }: Flight): void {
    if (!this.#isUp(to)) return;
    this.trace?.delivered(this.now, to, frame);
    this.nodes[to]!.step(group, (replica) => replica.receive(from, frame));
  }

  // --- Called by replicas. ---

  send(from: NodeId, to: NodeId, group: GroupId, frame: Slice): void {
    this.sent++;
    this.trace?.sent(this.now, from, to, this.now + trip, frame);
    if (!this.isBroken(from, to)) this.flights.push({ from, to, group, frame, waitsUntil: 0 });
  }

  decided(position: number): void {
    if (position <= this.#highestPosition) return;
    this.#highestPosition = position;
    this.decisions++;
  }

  // --- Steps. ---

  #flight(step: Extract<Step, { type: "message" | "loss" }>): boolean {
    const { type, from, to, place } = step;
    let left = place;
    const at = this.flights.findIndex((flight) => flight.from === from && flight.to === to && left-- === 0);
    if (at < 0) return false;
    const flight = this.flights[at]!;
    const { bytes, start } = flight.frame;
    // The contract promises that a forwarded command arrives at most once.
    const stays = step.type === "message" && step.again === true && !isForwarding(bytes[start]);
    if (stays) this.settings.coverage?.reached("message duplicated");
    else this.flights.splice(at, 1);
    if (type === "message") this.deliver(flight);
    return true;
  }

  /** A request for a group that the node does not hold goes to one of that group's nodes instead. */
  #request(clients: readonly number[], to: NodeId, held = false): boolean {
    if (!clients.every((client) => client in this.clients) || !this.#isUp(to)) return false;
    const attempts = clients.flatMap((client) => this.load.attempt(client));
    for (const attempt of attempts) {
      this.trace?.requested(this.now, to, this.now, attempt.request);
      this.trace?.received(this.now, to, attempt.request);
    }
    for (const { id, spec } of this.groups) {
      const node = spec.nodes.includes(to) ? to : spec.nodes[to % spec.nodes.length]!;
      const requests = attempts.filter(({ group }) => group === id).map(({ request }) => request);
      if (requests.length > 0) this.nodes[node]!.step(id, (replica) => replica.request(requests, held));
    }
    return true;
  }

  #change(to: NodeId, members: ReplicaSet): boolean {
    if (!this.#isUp(to) || members === noReplicas) return false;
    if (members !== this.operator.pending && (members & this.lost) !== 0) return false;
    const sequence = this.operator.request(members);
    this.trace?.injected(this.now, { type: "members", members: membersOf(members) });
    return this.nodes[to]!.step(0, (replica) => replica.change(sequence, members));
  }

  #fire(id: NodeId): boolean {
    const wait = this.nodes[id]?.wait ?? Infinity;
    if (wait === Infinity) return false;
    // Leases rely on clocks, so time passes for all nodes instead of one clock jumping.
    if (this.settings.readBy === "lease") this.now += wait;
    this.nodes[id]!.fire();
    return true;
  }

  #sync(id: NodeId, records: number): boolean {
    if (!this.#isUp(id) || this.nodes[id]!.unsynced === 0) return false;
    this.nodes[id]!.sync(records);
    return true;
  }

  /** Messages from the node may still arrive, but messages to it are lost. */
  #crash(id: NodeId, records: number): boolean {
    if (!this.#isUp(id)) return false;
    this.nodes[id]!.crash(records);
    this.#lose(({ to }) => to === id);
    this.#reportToPeers(id, false);
    return true;
  }

  /** This is impossible if any group could be left without a quorum. */
  #crashForGood(id: NodeId, records: number): boolean {
    const lost = withReplica(this.lost, id);
    const keepsQuorums = ({ id: group, spec }: CheckedGroup): boolean =>
      [...(group === 0 ? this.operator.configurations : [spec.members])].every((members) => {
        const alive = membersOf(members).filter((member) => !hasReplica(lost, spec.nodes[member]!));
        return alive.length >= quorumOf(spec.protocol, spec.options, sizeOf(members));
      });
    if (!(id in this.nodes) || lost === this.lost || !this.groups.every(keepsQuorums)) return false;
    this.#crash(id, records);
    this.lost = lost;
    return true;
  }

  #transfer(id: NodeId, to: ReplicaId): boolean {
    if (!this.#isUp(id) || !(to in this.nodes) || hasReplica(this.groups[0]!.witnesses, to)) return false;
    this.trace?.injected(this.now, { type: "transfer", replica: to });
    return this.nodes[id]!.step(0, (replica) => replica.transfer(to));
  }

  #partition(sides: readonly (readonly NodeId[])[]): boolean {
    const sideOf = (node: NodeId): number => sides.findIndex((side) => side.includes(node));
    let hasChanged = false;
    for (const a of this.nodes.keys())
      for (let b = 0; b < a; b++) hasChanged = this.#link(a, b, sideOf(a) === sideOf(b)) || hasChanged;
    return hasChanged;
  }

  #restart(id: NodeId, compacts: boolean): boolean {
    const node = this.nodes[id];
    if (node === undefined || node.up || hasReplica(this.lost, id)) return false;
    node.start(compacts);
    for (const peer of this.nodes.keys())
      if (peer !== id && (this.isBroken(id, peer) || hasReplica(this.lost, peer))) this.#reportLink(id, peer, false);
    this.#reportToPeers(id, true);
    return true;
  }

  #link(a: NodeId, b: NodeId, up: boolean): boolean {
    if (Math.max(a, b) >= this.nodes.length || this.isBroken(a, b) !== up) return false;
    if (up) this.#broken.delete(linkOf(a, b));
    else this.#broken.add(linkOf(a, b));
    this.trace?.injected(this.now, up ? { type: "heal" } : { type: "cut", from: a, to: b });
    this.#lose(({ from, to }) => (from === a && to === b) || (from === b && to === a));
    // While one end is down there is no connection to report on, and `#restart` reports its state afterwards.
    if (!this.#isUp(a) || !this.#isUp(b)) return true;
    this.#reportLink(a, b, up);
    this.#reportLink(b, a, up);
    return true;
  }

  // --- Helpers. ---

  #isUp(id: NodeId): boolean {
    return this.nodes[id]?.up === true;
  }

  #reportLink(id: NodeId, peer: NodeId, up: boolean): void {
    this.nodes[id]!.stepAll((replica) => replica.link(peer, up));
  }

  #reportToPeers(id: NodeId, up: boolean): void {
    for (const peer of this.nodes.keys()) if (peer !== id && !this.isBroken(id, peer)) this.#reportLink(peer, id, up);
  }

  #lose(isLost: (flight: Flight) => boolean): void {
    const left = this.flights.filter((flight) => !isLost(flight));
    this.flights.length = 0;
    this.flights.push(...left);
  }
}

/** Returns one number for both directions of a link. */
const linkOf = (a: NodeId, b: NodeId): number => Math.min(a, b) * 32 + Math.max(a, b);
