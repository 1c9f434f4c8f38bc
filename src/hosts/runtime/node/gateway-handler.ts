/** A replica's side of the connections to the gateways of `paxbench serve`, which send it requests and queries. */
import { second, type Micros } from "../../../sdk/core/ids.ts";
import type { Engine } from "../../../cluster/engine/engine.ts";
import type { StateMachine } from "../../../cluster/engine/machine.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { Request } from "../../../sdk/core/request.ts";
import type { MoveOrder } from "../../../cluster/group/range-map.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { Answer, Query as EtcdQuery } from "../../../cluster/machines/etcd/state.ts";
import { etcdOf, serviceOf } from "../../../cluster/machines/service/machine.ts";
import type { Found, Query } from "../../../cluster/machines/service/state.ts";
import type { Reply } from "../../../sdk/core/replies.ts";
import type { ControlMessage } from "./control.ts";
import { encodeMessage } from "./gateway-codec.ts";
import type { ReplicaState } from "./request-stats.ts";
import type { Shortage } from "./memory.ts";
import { TakenBackups, type BackupReply, type BackupQuestion } from "./taken-backups.ts";

/** A replica that has not reached a query's revision says so after this time. */
export const queryTimeout: Micros = second;

export interface Question {
  readonly query: Query;
  /** The range whose store is asked. The default is 0. A node that does not have it says so at once. */
  readonly range?: RangeId;
  /** The query is answered once the replica has this revision. */
  readonly atLeast: number;
  /** It also waits for this many phases of transactions. See `Latest`. */
  readonly phases?: number;
  /**
   * This is true if the query is all that a client's request needs from the replica, so that it counts as a request.
   */
  readonly counts: boolean;
}

/** A query of etcd's keys. It is answered once the replica has both the position and the revision. */
export interface EtcdQuestion {
  readonly etcd: EtcdQuery;
  readonly position: number;
  readonly revision: number;
}

export type FromGateway =
  | { readonly type: "request"; readonly group?: GroupId; readonly request: Request }
  | ({ readonly type: "question"; readonly id: number } & (Question | EtcdQuestion | BackupQuestion))
  | Extract<ControlMessage, { type: "conditions" | "members" | "move" | "status" }>;

/** The runtime applies link conditions itself, and passes the rest on. */
export type GatewayMessage = Exclude<FromGateway, { type: "conditions" }>;

export type ToGateway =
  | ({ readonly type: "reply"; readonly group: GroupId } & Reply)
  /** `found` is null if the replica has not reached the revision. */
  | { readonly type: "found"; readonly id: number; readonly found: Found | Answer | BackupReply | null }
  | { readonly type: "state"; readonly state: ReplicaState };

type Waiting = (Question | EtcdQuestion) & { readonly gateway: number; readonly id: number; readonly since: Micros };

/** This is the part of a `NodeRuntime` that the handler needs, which `fuzz` provides too. */
interface GatewayLinks {
  readonly now: Micros;
  /** `length` counts the bytes that the gateway has not taken yet. */
  frames(gateway: number): { readonly length: number; push(bytes: Uint8Array, length: number): void };
}

interface GatewayHost {
  /** The engines of the node's replicas. */
  readonly engines: readonly Engine[];
  /** The default is the node's first group. Throws a `DecodeError` if the node has no replica of the group. */
  engineOf(group?: GroupId): Engine;
  move(order: MoveOrder): void;
  state(): ReplicaState;
  handled(latency: Micros): void;
  /** Returns null if there is memory for a backup of this size. A simulated host always has it. */
  readonly memoryShortage?: (bytes: number) => Shortage | null;
}

export class GatewayHandler {
  readonly #runtime: GatewayLinks;
  readonly #host: GatewayHost;
  /** The node number of each client's gateway. */
  readonly #gatewayOf = new Map<number, number>();
  readonly #present = new Set<number>();
  readonly #backups: TakenBackups;
  #waiting: Waiting[] = [];

  constructor(runtime: GatewayLinks, host: GatewayHost) {
    this.#runtime = runtime;
    this.#host = host;
    this.#backups = new TakenBackups(host.memoryShortage);
  }

  take(gateway: number, message: GatewayMessage): void {
    const { now } = this.#runtime;
    switch (message.type) {
      case "request":
        this.#gatewayOf.set(message.request.client, gateway);
        return this.#host.engineOf(message.group).request(message.request, now);
      case "members": {
        if (message.change === null) return; // Every status names the members.
        const { client, sequence, members } = message.change;
        this.#gatewayOf.set(client, gateway);
        return this.#host.engineOf(message.group).change(client, sequence, members, now);
      }
      case "move":
        return this.#host.move(message.order);
      case "question":
        if ("mark" in message) {
          const found = this.#backups.answer(gateway, this.#host.engineOf(), message);
          return this.#send(gateway, { type: "found", id: message.id, found });
        }
        this.#waiting.push({ ...message, gateway, since: now });
        return;
      case "status":
        this.#present.add(gateway);
        return this.#send(gateway, { type: "state", state: this.#host.state() });
    }
  }

  /** Returns whether the client has sent a request to this replica. If it has not, the reply goes to all gateways. */
  respond(group: GroupId, reply: Reply): boolean {
    const gateway = this.#gatewayOf.get(reply.client);
    for (const each of gateway === undefined ? this.#present : [gateway])
      this.#send(each, { type: "reply", group, ...reply });
    return gateway !== undefined;
  }

  /** Drops all that is kept for a gateway, because another one may get its number. */
  left(gateway: number): void {
    this.#present.delete(gateway);
    this.#backups.drop(gateway);
    for (const [client, its] of this.#gatewayOf) if (its === gateway) this.#gatewayOf.delete(client);
    this.#waiting = this.#waiting.filter((waiting) => waiting.gateway !== gateway);
  }

  /**
   * Answers the queries that are ready or overdue. They need no timer, because gateways poll several times a second.
   */
  endTurn(): void {
    if (this.#waiting.length === 0) return;
    const { now } = this.#runtime;
    let visited = 0;
    const hasTimeFor = (machine: StateMachine, question: Waiting): boolean => {
      const visits = "etcd" in question ? etcdOf(machine).visitsOf(question.etcd) : 0;
      if (visits > shortScan && visited >= maxVisitsPerTurn) return false;
      visited += visits;
      return true;
    };
    this.#waiting = this.#waiting.filter((question) => {
      const { gateway, id, since } = question;
      const machine = this.#machineOf("etcd" in question ? 0 : (question.range ?? 0));
      const isReady = machine !== undefined && hasReached(machine, question);
      if (!isReady && machine !== undefined && now - since < queryTimeout) return true;
      // Answers may be long, so a gateway that does not read them gets none and asks another replica.
      const hasRoom = isReady && this.#runtime.frames(gateway).length < maxUnsent;
      const found = hasRoom && hasTimeFor(machine, question) ? answerOf(machine, question) : null;
      this.#send(gateway, { type: "found", id, found });
      if (found !== null && "counts" in question && question.counts) this.#host.handled(now - since);
      return false;
    });
  }

  /**
   * Returns the node's latest copy of the range. A replica that is no member of its group never learns that the range has moved
   * away, so its old copy may stay beside the owner's.
   */
  #machineOf(range: RangeId): StateMachine | undefined {
    let latest: StateMachine | undefined;
    for (const engine of this.#host.engines) {
      const machine = engine.machineOf(range);
      if (machine === undefined) continue;
      if (latest === undefined || progressOf(machine) > progressOf(latest)) latest = machine;
    }
    return latest;
  }

  #send(gateway: number, message: ToGateway): void {
    const bytes = encodeMessage(message);
    this.#runtime.frames(gateway).push(bytes, bytes.length);
  }
}

/** All copies of a range are states of one history, in which neither number ever falls. */
const progressOf = (machine: StateMachine): number => serviceOf(machine).revision + serviceOf(machine).phases;

const hasReached = (machine: StateMachine, question: Question | EtcdQuestion): boolean => {
  if ("etcd" in question) {
    const { position, revision } = etcdOf(machine).status;
    return position >= question.position && revision >= question.revision;
  }
  const { revision, phases } = serviceOf(machine);
  return revision >= question.atLeast && phases >= (question.phases ?? 0);
};

const answerOf = (machine: StateMachine, question: Question | EtcdQuestion): Found | Answer =>
  "etcd" in question ? etcdOf(machine).answer(question.etcd) : serviceOf(machine).find(question.query);

/** A gateway gets no further answers while this many bytes wait for it. */
const maxUnsent = 16 * 2 ** 20;
/** Once a turn has visited the second number of keys, it declines scans above the first, so that the protocol goes on. */
const [shortScan, maxVisitsPerTurn] = [500, 250_000];
