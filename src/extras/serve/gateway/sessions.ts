/**
 * Submits operations to the replicas with the same client as a run uses. Each open operation has a session, which tries
 * one replica after another and makes the operation take effect once. In a Byzantine group it asks all replicas, and needs f+1 equal replies. Their timers do not keep the process alive.
 */
import { Client, noWorkload, type ClientHost } from "../../../cluster/client/client.ts";
import { askOrder, Route } from "../../../cluster/client/route.ts";
import { Directory, RoutedClient, type View } from "../../../cluster/client/routed-client.ts";
import { Session as Numbering, type ReadObserver } from "../../../cluster/client/session.ts";
import { millisecond, second, type Micros, type ReplicaId, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { KeyResult, Operation, OperationResult } from "../../../sdk/core/operation.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import type { Request } from "../../../sdk/core/request.ts";
import type { RangeMap } from "../../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import { firstGatewayClient, randomClientOffset } from "../../../hosts/runtime/client-numbers.ts";
import type { ReplicaState } from "../../../hosts/runtime/node/request-stats.ts";
import { nearestTo } from "../../../hosts/runtime/node/settings.ts";
import type { Members } from "../../../sdk/core/replies.ts";
import { Agreeing } from "./agreeing.ts";
import type { Cancel } from "./env.ts";
import type { Links } from "./links.ts";

/** A session tries the next replica after this time without a reply. */
const attemptTimeout: Micros = second;

export interface Answered<Result = KeyResult> {
  readonly result: Result;
  /** The replica that has answered, by its number in its group, and that group. */
  readonly replica: ReplicaId;
  readonly group: GroupId;
}

interface Session {
  readonly client: Client;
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
  #answering = { replica: 0, group: 0 };

  /** `witnesses` are those of a partition. */
  constructor(links: Links, witnesses: ReplicaSet, readBy: ReadKind) {
    const { layout, config } = links;
    const { groups, ranges, manager } = layout;
    const homes = groups[0]!.nodes;
    const observer = { by: readBy, hasReads: false, join: () => 0, began: () => {}, answered: () => {} };
    this.readObservers = Array.from({ length: ranges }, () => observer);
    this.#links = links;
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
      if (!up) for (const { client } of this.#sessions) client.disconnected(this.#replicaOn(node, client.group));
    });
    links.on("received", (node, message) => {
      if (message.type === "state") this.#learn(node, message.state);
      if (message.type !== "reply") return;
      const { client, sequence, result, group } = message;
      const replica = this.#replicaOn(node, group);
      const session = this.#sessions[Math.floor((client - this.#firstClient) / ranges)];
      if (session === undefined || replica < 0) return;
      if (
        links.traitorsAround(node) !== undefined &&
        !(isAsked(session, message, group) && session.asked!.replies.add(node, result))
      )
        return;
      this.#answering = { replica, group };
      session.client.reply(sequence, result, this.#now, undefined, group, client % ranges);
    });
  }

  /**
   * Submits an operation on one key of a range. Resolves to null if there is no reply by `deadline`, in ms. The operation may
   * then have taken effect, or may do so later.
   */
  submit(operation: Operation, home: ReplicaId, deadline: number, range: RangeId = 0): Promise<Answered | null> {
    const idle = this.#idle[home]!;
    const session = idle.pop() ?? this.#newSession((number, index) => this.#clientOf(number, home, index));
    const { client } = session;
    return this.#run(session, idle, deadline, () =>
      client instanceof RoutedClient ? client.submitTo(range, operation, this.#now) : client.submit(operation, this.#now),
    );
  }

  /** Is like `submit`, for the manager's own keys. */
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
    return this.#run(session, this.#idleOfManager, deadline, () => session.client.submit(operation, this.#now));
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

  send(to: ReplicaId, request: Request, index: number, group: GroupId): void {
    const links = this.#links;
    const traitors = links.traitorsAround(this.#nodeOf(to, group));
    if (traitors === undefined) return links.send(this.#nodeOf(to, group), { type: "request", group, request });
    const session = this.#sessions[index]!;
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
    this.#sessions[index]!.settle!({ result, ...this.#answering });
  }

  failed(): void {
    // A client fails only after `giveUp`, and these clients are abandoned instead.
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
      for (const { client } of this.#sessions) client.membersChanged();
    }
  }

  #run<Result>(
    session: Session,
    idle: Session[],
    deadline: number,
    begin: () => void,
  ): Promise<Answered<Result> | null> {
    return new Promise((resolve) => {
      const { env } = this.#links;
      const cancel = env.after(deadline - env.now(), () => {
        session.client.abandon(this.#now);
        session.settle!(null);
      });
      session.settle = (answered) => {
        cancel();
        idle.push(session);
        resolve(answered as Answered<Result> | null);
      };
      begin();
    });
  }

  #newSession(create: (number: number, index: number) => Client): Session {
    const index = this.#sessions.length;
    this.#sessions.push({ client: create(this.#firstClient + index * this.#links.layout.ranges, index) });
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
