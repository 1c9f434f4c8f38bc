/** Records every event of a run as plain data with readable text, from which the space-time diagram is drawn. */
import type { CheckName, Violation } from "../../check/violation.ts";
import { nodeOfAgent } from "../../cluster/client/agent.ts";
import { indexesWithTransactions } from "../../cluster/client/transactions/clients.ts";
import { Reader } from "../../sdk/core/bytes.ts";
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { commandName, type CommandId } from "../../sdk/core/command.ts";
import { decode } from "../../sdk/core/codec.ts";
import type { Micros, ReplicaId } from "../../sdk/core/ids.ts";
import type { KeyResult, Operation, OperationResult } from "../../sdk/core/operation.ts";
import type { Attributes, Note, Protocol, Tagged } from "../../sdk/core/protocol.ts";
import { firstAgent, type RangeId } from "../../sdk/core/ranges.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import { readFrame } from "../../cluster/engine/frames.ts";
import type { Fault, Scope } from "../../cluster/faults/scenario.ts";
import { Layout, type Partitioning } from "../../cluster/group/layout.ts";
import { decodeMap, mapKey } from "../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { contentOf, mapText, operationText, requestText, resultText, type Naming } from "./trace-text.ts";

/** A column of the diagram. The replicas of one group after the other are 0 … n-1, and client c is n+c. */
export type Lane = number;

/** Faults have no lane, because one may affect several replicas. */
const noLane: Lane = -1;

/**
 * One event of a run. An input begins a step of its replica, and all that the step causes comes before the next input.
 * `message` is the index of the `sent` event. A message without a delivery was lost, and one with two was duplicated.
 * If a walk has let the replica's clock drift, `gain` says how far it is ahead of `at`.
 */
export type TraceEvent = { readonly at: Micros; readonly lane: Lane; readonly gain?: Micros } & (
  | { readonly type: "started" | "synced" | "installed" }
  | { readonly type: "delivered"; readonly message: number }
  | { readonly type: "timer"; readonly name: string }
  | { readonly type: "link"; readonly peer: ReplicaId; readonly up: boolean }
  | { readonly type: "peerDown"; readonly peer: ReplicaId }
  /** `due` is when the message arrives, unless a fault intervenes. */
  | {
      readonly type: "sent";
      readonly to: Lane;
      readonly due: Micros;
      readonly name: string;
      readonly content: string;
      readonly vote?: TracedVote;
    }
  | { readonly type: "persisted"; readonly name: string; readonly content: string }
  | {
      readonly type: "decided";
      readonly position: number;
      readonly command: string;
      readonly attributes: Attributes | null;
    }
  /** `key` is null for a scan. */
  | { readonly type: "executed"; readonly request: string; readonly key: string | null; readonly readOnly: boolean }
  | { readonly type: "noted"; readonly note: Note; readonly value: number | null }
  /** The replica has stopped or begun to serve a range. */
  | { readonly type: "released" | "received"; readonly range: RangeId }
  /** `lost` counts the records that were not durable. */
  | { readonly type: "crashed"; readonly lost: number }
  | { readonly type: "called"; readonly request: string; readonly operation: string }
  | { readonly type: "returned"; readonly result: string }
  /** Words such as `leader` are resolved to numbers. */
  | { readonly type: "fault"; readonly fault: Fault }
  | { readonly type: "violated"; readonly check: CheckName; readonly detail: string }
);

/** A replica's message to a client that learns from votes. `result` is null if it has none. */
export interface TracedVote {
  readonly request: string;
  readonly fields: string;
  readonly result: string | null;
}

export interface Place {
  readonly group: GroupId;
  readonly replica: ReplicaId;
  readonly node: NodeId;
}

/** A run as plain data. */
export interface TracedRun {
  /** The replicas of all groups together. */
  readonly replicas: number;
  /** With partitions, this has the group and the node of each replica. The manager is the last group. */
  readonly places?: readonly Place[];
  readonly clients: number;
  readonly events: readonly TraceEvent[];
  /** This is set if clients choose a result among the replies of several replicas. */
  readonly clientsLearn?: true;
  /** A run of `exec:` has only its messages, in real time. This names its clients and services, with "" for an unused lane. */
  readonly clientNames?: readonly string[];
}

export class Trace {
  readonly events: TraceEvent[] = [];
  readonly #protocol: Protocol;
  readonly #layout: Layout;
  readonly #places: readonly Place[];
  /** The index of the latest `sent` event of each frame, request and reply. */
  readonly #frames = new Map<Slice, number>();
  readonly #requests = new Map<string, number>();
  readonly #replies = new Map<string, number[]>();
  /** How many violations of each checker are in the trace. */
  readonly #reported = new Map<readonly Violation[], number>();
  readonly #operations = new Map<string, Operation>();
  readonly #gains = new Map<Lane, Micros>();
  /** With transactions, the number of sessions that begin operations. Higher numbers act for them. */
  #sessions = Infinity;

  /** `replicas` is the size of each partition. */
  constructor(protocol: Protocol, replicas: number, partitioning?: Partitioning) {
    this.#protocol = protocol;
    this.#layout = new Layout({ replicas, initialLeader: 0, partitioning });
    this.#places = this.#layout.groups.flatMap(({ nodes }, group) =>
      nodes.map((node, replica) => ({ group, replica, node })),
    );
  }

  /** Returns the lane of the group's replica on that node. */
  laneOf(group: GroupId, node: NodeId): Lane {
    return this.#places.findIndex((place) => place.group === group && place.node === node);
  }

  runOf(clients: number): TracedRun {
    const places = this.#places;
    return {
      replicas: places.length,
      ...(this.#layout.manager === null ? {} : { places }),
      clients,
      events: this.events,
      ...(capabilitiesOf(this.#protocol).multicast && { clientsLearn: true }),
    };
  }

  // --- Clients with transactions, whose operations take several requests. ---

  withTransactions(sessions: number): void {
    this.#sessions = sessions;
  }

  began(at: Micros, index: number, operation: Operation): void {
    const lane = this.#places.length + index;
    this.#push({ at, lane, type: "called", request: `c${index}`, operation: operationText(operation) });
  }

  died(at: Micros, index: number): void {
    this.#push({ at, lane: this.#places.length + index, type: "returned", result: "the client dies" });
  }

  // --- Between replicas. ---

  sent(at: Micros, lane: Lane, to: Lane, due: Micros, frame: Slice): void {
    this.#frames.set(frame, this.events.length);
    this.#push({
      at,
      lane,
      type: "sent",
      to,
      due,
      ...this.#words(lane, () => readFrame(this.#protocol, new Reader(frame.bytes, frame.start, frame.end))),
    });
  }

  delivered(at: Micros, lane: Lane, frame: Slice): void {
    this.#push({ at, lane, type: "delivered", message: this.#frames.get(frame)! });
  }

  // --- Between replicas and clients or agents. `client` is the number that a request carries. ---

  requested(at: Micros, to: Lane, due: Micros, request: Request): void {
    const { client, sequence, operation } = request;
    const [lane, name] = [this.#laneOfClient(client), this.#nameAt(to)(client, sequence)];
    const text =
      this.#isForMap(to, operation) && operation.type === "cas"
        ? `cas ${this.#mapText(operation.value)}`
        : requestText(request);
    const key = this.#keyOf(to, client, sequence);
    // Requests for the map go beside a client's operation, and are none themselves.
    if (!this.#operations.has(key) && client < firstAgent && !this.#isManager(to) && this.#sessions === Infinity)
      this.#push({ at, lane, type: "called", request: name, operation: text });
    this.#operations.set(key, operation);
    this.#requests.set(`${key}>${to}`, this.events.length);
    if (client < firstAgent) this.#sent(at, lane, to, due, "request", `${name} ${text}`);
    else this.#sent(at, lane, to, due, "agent", text);
  }

  received(at: Micros, lane: Lane, { client, sequence }: Request): void {
    const message = this.#requests.get(`${this.#keyOf(lane, client, sequence)}>${lane}`)!;
    this.#push({ at, lane, type: "delivered", message });
  }

  /** A reply leaves for `client`. A null `result` is a rejection. */
  answered(
    at: Micros,
    lane: Lane,
    client: number,
    sequence: number,
    due: Micros,
    result: OperationResult | null,
    header?: ResponseHeader,
  ): void {
    const key = this.#keyOf(lane, client, sequence);
    const operation = this.#operations.get(key)!;
    const isMap = this.#isForMap(lane, operation) && operation.type === "get" && result !== null;
    const text = isMap ? `→ ${this.#mapText((result as KeyResult).value)}` : resultText(operation, result);
    const to = this.#laneOfClient(client);
    // A replica may send several replies before the first arrives.
    this.#replies.set(`${key}<${lane}`, [...(this.#replies.get(`${key}<${lane}`) ?? []), this.events.length]);
    if (client >= firstAgent) return this.#sent(at, lane, to, due, "to agent", text);
    const name = this.#nameAt(lane)(client, sequence);
    const vote = header?.vote;
    if (vote === undefined)
      return this.#sent(at, lane, to, due, result === null ? "reject" : "reply", `${name} ${text}`);
    const words = this.#words(lane, () => decode(this.#protocol.messages, vote));
    const content = [name, ...(result === null ? [] : [text]), words.content].join(" ");
    const traced = { request: name, fields: words.content, result: result === null ? null : text };
    this.#push({ at, lane, type: "sent", to, due, name: words.name, content, vote: traced });
  }

  replied(at: Micros, from: Lane, client: number, sequence: number): void {
    const message = this.#replies.get(`${this.#keyOf(from, client, sequence)}<${from}`)!.shift()!;
    this.#push({ at, lane: this.#laneOfClient(client), type: "delivered", message });
  }

  /** The client with this index has accepted a reply as the result of its operation. */
  returned(at: Micros, index: number, operation: Operation, result: OperationResult): void {
    this.#push({ at, lane: this.#places.length + index, type: "returned", result: resultText(operation, result) });
  }

  // --- At a replica. ---

  started(at: Micros, lane: Lane): void {
    this.#push({ at, lane, type: "started" });
  }

  crashed(at: Micros, lane: Lane, lost: number): void {
    this.#push({ at, lane, type: "crashed", lost });
  }

  timer(at: Micros, lane: Lane, timer: number): void {
    this.#push({ at, lane, type: "timer", name: this.#protocol.timers[timer]! });
  }

  drifted(lane: Lane, gain: Micros): void {
    this.#gains.set(lane, (this.#gains.get(lane) ?? 0) + gain);
  }

  synced(at: Micros, lane: Lane): void {
    this.#push({ at, lane, type: "synced" });
  }

  link(at: Micros, lane: Lane, peer: ReplicaId, up: boolean): void {
    this.#push({ at, lane, type: "link", peer, up });
  }

  peerDown(at: Micros, lane: Lane, peer: ReplicaId): void {
    this.#push({ at, lane, type: "peerDown", peer });
  }

  persisted(at: Micros, lane: Lane, bytes: Uint8Array): void {
    this.#push({
      at,
      lane,
      type: "persisted",
      ...this.#words(lane, () => this.#protocol.records.read(new Reader(bytes))),
    });
  }

  decided(at: Micros, lane: Lane, position: number, command: CommandId, attributes: Attributes | null): void {
    this.#push({
      at,
      lane,
      type: "decided",
      position,
      command: commandName(command),
      attributes: attributes && { seq: attributes.seq, deps: [...attributes.deps] },
    });
  }

  /** A shard numbers its clients without their `range`. */
  executed(
    at: Micros,
    lane: Lane,
    key: string | null,
    readOnly: boolean,
    client: number,
    sequence: number,
    range?: RangeId,
  ): void {
    const request = this.#nameAt(lane)(range === undefined ? client : client * this.#layout.ranges + range, sequence);
    this.#push({ at, lane, type: "executed", request, key, readOnly });
  }

  handedOver(at: Micros, lane: Lane, type: "released" | "received", range: RangeId): void {
    this.#push({ at, lane, type, range });
  }

  installed(at: Micros, lane: Lane): void {
    this.#push({ at, lane, type: "installed" });
  }

  noted(at: Micros, lane: Lane, note: Note, value: number | null): void {
    this.#push({ at, lane, type: "noted", note, value });
  }

  // --- Faults and violations. ---

  injected(at: Micros, fault: Fault): void {
    this.#push({ at, lane: noLane, type: "fault", fault });
  }

  /** Records that the link between two nodes was cut or healed, if they hold replicas of the same group. */
  linkFault(at: Micros, a: NodeId, b: NodeId, up: boolean): void {
    const layout = this.#layout;
    const [from, to] = [layout.peersOf(a).indexOf(a), layout.peersOf(a).indexOf(b)];
    const partition = layout.groupsOn(a)[0]!;
    const scope: Scope = layout.isManager(a) ? { manager: true } : layout.manager === null ? {} : { partition };
    if (to >= 0) this.injected(at, { ...(up ? { type: "heal" } : { type: "cut", from, to }), ...scope });
  }

  violated(at: Micros, lane: Lane, check: CheckName, detail: string): void {
    this.#push({ at, lane, type: "violated", check, detail });
  }

  /** Records those of a checker's `violations` that are new. They follow from the replica's latest event. */
  newViolations(at: Micros, lane: Lane, violations: readonly Violation[]): void {
    for (const { check, detail } of violations.slice(this.#reported.get(violations) ?? 0))
      this.violated(at, lane, check, detail);
    this.#reported.set(violations, violations.length);
  }

  /** Does the same after a client has accepted a reply. */
  clientViolations(at: Micros, client: number, violations: readonly Violation[]): void {
    this.newViolations(at, this.#places.length + client, violations);
  }

  /** Inserts a violation that was found after the run, at the reply that a process of the history got at that time. */
  refuted(at: Micros, process: number, check: CheckName, detail: string): void {
    const lane = this.#places.length + (process % indexesWithTransactions(this.#sessions));
    const next = this.events.findIndex((event) => event.at > at);
    const index = next === -1 ? this.events.length : next;
    this.events.splice(index, 0, { at, lane, type: "violated", check, detail });
    for (const [later, event] of this.events.entries())
      if (event.type === "delivered" && event.message >= index)
        this.events[later] = { ...event, message: event.message + 1 };
  }

  // --- Helpers. ---

  /** An agent shares the lane of the first replica on its node, and the closer that of the first client. */
  #laneOfClient(client: number): Lane {
    if (client < firstAgent) return this.#places.length + (Math.floor(client / this.#layout.ranges) % this.#sessions);
    return this.#places.findIndex(({ node }) => node === nodeOfAgent(client));
  }

  #isManager(lane: Lane): boolean {
    return this.#places[lane]!.group === this.#layout.manager;
  }

  #isForMap(lane: Lane, operation: Operation): boolean {
    return this.#isManager(lane) && operation.type !== "txn" && operation.key === mapKey;
  }

  #mapText(stored: Uint8Array | null): string {
    return mapText(decodeMap(stored, this.#layout.ranges));
  }

  /** A client's request is the same at every partition, but an agent has a session with each group. */
  #keyOf(lane: Lane, client: number, sequence: number): string {
    return `${client}.${sequence}@${client >= firstAgent || this.#isManager(lane) ? this.#places[lane]!.group : ""}`;
  }

  /** With partitions, `2.5/r1` is request 5 of client 2 to range 1. The session that resolves its transactions is `2'`. */
  #nameAt(lane: Lane): Naming {
    const { manager, ranges } = this.#layout;
    return (client, sequence) => {
      if (manager === null) return `${this.#sessionName(client)}.${sequence}`;
      if (client >= firstAgent) return "agent";
      return `${this.#sessionName(Math.floor(client / ranges))}.${sequence}/${this.#isManager(lane) ? "m" : `r${client % ranges}`}`;
    };
  }

  #sessionName(index: number): string {
    const sessions = this.#sessions;
    if (index < sessions || index > 2 * sessions) return String(index);
    return index === 2 * sessions ? "closer" : `${index - sessions}'`;
  }

  /** A broken protocol may write what cannot be decoded, and tracing must not change the run by throwing. */
  #words(lane: Lane, read: () => Tagged): { readonly name: string; readonly content: string } {
    try {
      const tagged = read();
      return { name: tagged.type, content: contentOf(tagged, this.#nameAt(lane)) };
    } catch (error) {
      return { name: "unreadable", content: String(error) };
    }
  }

  #sent(at: Micros, lane: Lane, to: Lane, due: Micros, name: string, content: string): void {
    this.#push({ at, lane, type: "sent", to, due, name, content });
  }

  #push(event: TraceEvent): void {
    const gain = this.#gains.get(event.lane) ?? 0;
    this.events.push(gain === 0 ? event : { ...event, gain });
  }
}
