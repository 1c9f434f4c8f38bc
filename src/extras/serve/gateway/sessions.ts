/**
 * Submits operations to the replicas with the same client as a run uses. Each open operation has a session, which tries
 * one replica after another and makes the operation take effect once. In a Byzantine group it asks all replicas, and needs f+1 equal replies. Their timers do not keep the process alive.
 */
import { Client, noWorkload, type ClientHost } from "../../../cluster/client/client.ts";
import { askOrder, Route } from "../../../cluster/client/route.ts";
import { Directory, RoutedClient, type View } from "../../../cluster/client/routed-client.ts";
import { Session as Numbering, type ReadObserver } from "../../../cluster/client/session.ts";
import { expiryIn, firstSequenceOf, isRenewal, release, valueBytesOf } from "../../../cluster/engine/generations.ts";
import { millisecond, second, type Micros, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import { isReadOnly, type KeyResult, type Operation, type OperationResult } from "../../../sdk/core/operation.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import type { Request } from "../../../sdk/core/request.ts";
import type { RangeMap } from "../../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import { isBackupCall } from "../../../cluster/machines/service/backup-calls.ts";
import { firstGatewayClient, randomClientOffset } from "../../../hosts/runtime/client-numbers.ts";
import type { ReplicaState } from "../../../hosts/runtime/node/request-stats.ts";
import { nearestTo } from "../../../hosts/runtime/node/settings.ts";
import type { Members, Reply } from "../../../sdk/core/replies.ts";
import { Agreeing } from "./agreeing.ts";
import type { Cancel } from "./env.ts";
import type { Links } from "./links.ts";
import { generationLength, Renewals } from "./renewals.ts";

/** A session tries the next replica after this time without a reply. */
const attemptTimeout: Micros = second;
/** Renewals and releases are retried for this many ms. */
const upkeepTimeout = 60_000;
/** Replicas are told at once to release a reply of more bytes than this. A shorter one stays until its session is used again or expires. */
const maxKeptBytes = 4096;

/** A range, or for the manager the number of ranges. */
type ShardId = number;

/** A session's latest request to the log of one shard. */
interface Numbered {
  /** The sequence number that the client has given it, and the one that replicas see, which includes a generation. */
  readonly own: number;
  sent: number;
  /** The request, if it does no harm when it takes effect twice. */
  readonly repeatable: Request | null;
}

export interface Answered<Result = KeyResult> {
  readonly result: Result;
  /** The replica that has answered, by its number in its group, and that group. */
  readonly replica: ReplicaId;
  readonly group: GroupId;
}

interface Session {
  readonly client: Client;
  readonly latest: Map<ShardId, Numbered>;
  cancelTimer?: Cancel;
  /** The latest request to a Byzantine group, and the replies to it. */
  asked?: Pick<Request, "client" | "sequence"> & { readonly group: GroupId; readonly replies: Agreeing };
  settle?: (answered: Answered<OperationResult> | null) => void;
}

const isAsked = (
  { asked }: Session,
  { client, sequence }: Pick<Request, "client" | "sequence">,
  group: GroupId,
): boolean => asked?.client === client && asked.sequence === sequence && asked.group === group;

const isRepeatable = (operation: Operation): boolean => isReadOnly(operation) || isRenewal(operation);

export class Sessions implements ClientHost {
  /** The latest map that the manager has sent or reported. It is null before the first, and without partitions. */
  map: RangeMap | null = null;
  readonly readObservers: readonly ReadObserver[];
  readonly #links: Links;
  /** The latest members that each group has reported. */
  readonly #members: Members[];
  /**
   * Client numbers are random, because replicas remember the sessions of other gateways and of earlier incarnations of
   * this one.
   */
  readonly #firstClient: number;
  readonly #sessions: Session[] = [];
  /** The route to each group, and the idle sessions. Both are indexed by home, the replica that a session tries first. */
  readonly #routes: readonly (readonly Route[])[];
  readonly #idle: readonly Session[][];
  readonly #idleOfManager: Session[] = [];
  /** This is null without partitions. */
  readonly #directory: Directory | null;
  readonly #maps: Agreeing;
  readonly #generationLength: number;
  readonly #renewals = new Map<ShardId, Renewals>();
  #answering = { replica: 0, group: 0 };

  /** `witnesses` are those of a partition. `generation` is the length of one, in ms. */
  constructor(links: Links, witnesses: ReplicaSet, readBy: ReadKind, generation = generationLength) {
    const { layout, config } = links;
    const { groups, ranges, manager } = layout;
    const homes = groups[0]!.nodes;
    const observer = { by: readBy, hasReads: false, join: () => 0, began: () => {}, answered: () => {} };
    this.readObservers = Array.from({ length: ranges }, () => observer);
    this.#links = links;
    this.#generationLength = generation;
    this.#members = groups.map(({ members }) => ({ members, changes: 0 }));
    this.#firstClient = Math.ceil((firstGatewayClient + randomClientOffset(links.env.below)) / ranges) * ranges;
    this.#directory = config.partitioning === undefined ? null : new Directory(config.partitioning.splits);
    this.#routes = homes.map((_, home) =>
      groups.map(({ nodes, members }, group) => {
        const order = nearestTo(home % nodes.length, { replicas: nodes.length, topology: null });
        return new Route(askOrder(order, group === manager ? config.manager!.witnesses : witnesses), members);
      }),
    );
    this.#maps = new Agreeing(config.manager?.toleratedTraitors ?? 0);
    this.#idle = homes.map(() => []);
    links.on("linked", (node, up) => {
      if (!up)
        for (const { client } of this.#sessions) client.disconnected(this.#replicaOn(node, client.group), this.#now);
    });
    links.on("received", (node, message) => {
      if (message.type === "state") this.#learn(node, message.state);
      if (message.type !== "reply") return;
      const { client, result, group } = message;
      const replica = this.#replicaOn(node, group);
      const index = Math.floor((client - this.#firstClient) / ranges);
      const session = this.#sessions[index];
      if (session === undefined || replica < 0) return;
      if (
        links.traitorsAround(node) !== undefined &&
        !(isAsked(session, message, group) && session.asked!.replies.add(node, result))
      )
        return;
      this.#answering = { replica, group };
      this.#onReply(index, message);
    });
  }

  /**
   * Submits an operation on one key of a range. Resolves to null if there is no reply by `deadline`, in ms, or if it has expired. The operation may
   * then have taken effect, or may do so later.
   */
  async submit(operation: Operation, home: ReplicaId, deadline: number, range: RangeId = 0): Promise<Answered | null> {
    const renewals = this.#renewalsOf(range, home);
    if (renewals.isOverdue && !isRepeatable(operation) && !(await renewals.untilRenewed(deadline))) return null;
    const idle = this.#idle[home]!;
    const session = idle.pop() ?? this.#newSession((number, index) => this.#clientOf(number, home, index));
    return this.#run(session, idle, operation, deadline, range);
  }

  /** Is like `submit`, for a read of the manager's own keys. */
  submitToManager<Result = KeyResult>(operation: Operation, deadline: number): Promise<Answered<Result> | null> {
    const manager = this.#links.layout.manager!;
    const route = this.#routes[0]![manager]!;
    const session =
      this.#idleOfManager.pop() ??
      this.#newSession((number, index) => {
        const client = new Client(number, route, noWorkload, attemptTimeout, this, index);
        client.group = manager;
        // The manager is read through its log, because its protocol may lack the partitions' kind of read.
        client.session = new Numbering(number);
        return client;
      });
    return this.#run(session, this.#idleOfManager, operation, deadline);
  }

  /** Returns the group that serves the range, as far as is known. */
  ownerOf(range: RangeId): GroupId {
    return this.map?.ranges[range]!.owner ?? range;
  }

  membersOf(group: GroupId): ReplicaSet {
    return this.#members[group]!.members;
  }

  // --- ClientHost ---

  reachable(replica: ReplicaId, _index: number, group: GroupId): boolean {
    return this.#links.isResponsive(this.#nodeOf(replica, group));
  }

  send(to: ReplicaId, own: Request, index: number, group: GroupId): void {
    const links = this.#links;
    const session = this.#sessions[index]!;
    const request = own.read === undefined ? this.#withGeneration(own, session, group) : own;
    const traitors = links.traitorsAround(this.#nodeOf(to, group));
    if (traitors === undefined) return links.send(this.#nodeOf(to, group), { type: "request", group, request });
    const { client, sequence } = request;
    if (!isAsked(session, request, group)) session.asked = { client, sequence, group, replies: new Agreeing(traitors) };
    for (const node of links.layout.groups[group]!.nodes) links.send(node, { type: "request", group, request });
  }

  setTimer(delay: Micros, index: number): void {
    const session = this.#sessions[index]!;
    session.cancelTimer?.();
    session.cancelTimer = this.#links.env.after(delay / millisecond, () => session.client.timer(this.#now));
  }

  clearTimer(index: number): void {
    this.#sessions[index]!.cancelTimer?.();
  }

  completed(
    _: Request,
    result: OperationResult,
    _latency: Micros,
    _shared: boolean,
    _sent: Micros,
    index: number,
  ): void {
    this.#sessions[index]!.settle!(expiryIn(result) === null ? { result, ...this.#answering } : null);
  }

  failed(): void {
    // A client fails only after `giveUp`, and these clients are abandoned instead.
  }

  // --- Generations. ---

  /** A shard is renewed from its first use on. A manager that does not order commands could not agree on generations. */
  #renewalsOf(shard: ShardId, home: ReplicaId = 0): Renewals {
    const known = this.#renewals.get(shard);
    if (known !== undefined) return known;
    const { env, layout, config } = this.#links;
    const renewals = new Renewals(env, this.#generationLength);
    this.#renewals.set(shard, renewals);
    const isManager = shard === layout.ranges;
    const submit = (renewal: Operation): Promise<Answered | null> => {
      const deadline = env.now() + upkeepTimeout;
      return isManager ? this.submitToManager(renewal, deadline) : this.submit(renewal, home, deadline, shard);
    };
    if (!isManager || config.manager!.orders !== false) env.soon(() => void renewals.run(submit));
    return renewals;
  }

  #shardOf(client: number, group: GroupId): ShardId {
    const { ranges, manager } = this.#links.layout;
    return group === manager ? ranges : client % ranges;
  }

  /** All attempts at a request get the same number. */
  #withGeneration(request: Request, { latest }: Session, group: GroupId): Request {
    const { client, sequence: own, operation } = request;
    const shard = this.#shardOf(client, group);
    const before = latest.get(shard);
    if (before?.own !== own) {
      const sent = Math.max((before?.sent ?? -1) + 1, firstSequenceOf(this.#renewalsOf(shard).generation));
      latest.set(shard, { own, sent, repeatable: isRepeatable(operation) ? request : null });
    }
    const sequence = latest.get(shard)!.sent;
    return isRenewal(operation) || isBackupCall(operation)
      ? { client, sequence, operation, exclusive: true }
      : { ...request, sequence };
  }

  #onReply(index: number, { client: number, sequence, result }: Reply): void {
    const { replica, group } = this.#answering;
    const { client, latest } = this.#sessions[index]!;
    const shard = this.#shardOf(number, group);
    // A read that bypasses the log has no generation.
    if (sequence < 0) return client.reply(sequence, result, this.#now, undefined, group, shard);
    const request = latest.get(shard);
    if (request?.sent !== sequence) return;
    const generation = result && expiryIn(result);
    if (generation !== null) this.#renewalsOf(shard).reached(generation);
    if (generation === null || request.repeatable === null)
      return client.reply(request.own, result, this.#now, undefined, group, shard);
    request.sent = Math.max(sequence + 1, firstSequenceOf(generation));
    this.send(replica, request.repeatable, index, group);
  }

  // --- Helpers. ---

  get #now(): Micros {
    return Math.round(this.#links.env.now() * millisecond);
  }

  /** Queries do not go through sessions, so a gateway that only watches learns of moves from these reports. */
  #learn(node: NodeId, state: ReplicaState): void {
    const { map } = state;
    if (
      map !== undefined &&
      this.#links.layout.isManager(node) &&
      map.version > (this.map?.version ?? -1) &&
      this.#maps.add(node, map)
    )
      this.map = map;
    for (const { group, members, changes } of state.groups ?? [{ ...state, group: 0 }]) {
      if (changes <= this.#members[group]!.changes) continue;
      this.#members[group] = { members, changes };
      for (const routes of this.#routes) routes[group]!.membersChanged(members, changes);
      for (const { client } of this.#sessions) client.membersChanged(this.#now);
    }
  }

  #run<Result>(
    session: Session,
    idle: Session[],
    operation: Operation,
    deadline: number,
    range: RangeId = 0,
  ): Promise<Answered<Result> | null> {
    return new Promise((resolve) => {
      const { env } = this.#links;
      const { client } = session;
      const cancel = env.after(deadline - env.now(), () => {
        client.abandon(this.#now);
        session.settle!(null);
      });
      session.settle = (answered) => {
        cancel();
        const keptBytes = answered === null || client.session.sequence < 0 ? 0 : valueBytesOf(answered.result);
        if (keptBytes <= maxKeptBytes || idle === this.#idleOfManager) idle.push(session);
        else void this.#run(session, idle, release, env.now() + upkeepTimeout, range);
        resolve(answered as Answered<Result> | null);
      };
      if (client instanceof RoutedClient) client.submitTo(range, operation, this.#now);
      else client.submit(operation, this.#now);
    });
  }

  #newSession(create: (number: number, index: number) => Client): Session {
    const index = this.#sessions.length;
    this.#sessions.push({
      client: create(this.#firstClient + index * this.#links.layout.ranges, index),
      latest: new Map(),
    });
    return this.#sessions[index]!;
  }

  #clientOf(number: number, home: ReplicaId, index: number): Client {
    const routes = this.#routes[home]!;
    if (this.#directory === null) return new Client(number, routes[0]!, noWorkload, attemptTimeout, this, index);
    const view: View = { directory: this.#directory, routes, known: this };
    return new RoutedClient(number, view, noWorkload, attemptTimeout, this, index);
  }

  #nodeOf(replica: ReplicaId, group: GroupId): NodeId {
    return this.#links.layout.groups[group]!.nodes[replica]!;
  }

  #replicaOn(node: NodeId, group: GroupId): ReplicaId {
    return this.#links.layout.groups[group]!.nodes.indexOf(node);
  }
}
