/**
 * The connections of `paxbench members`: asks the replicas of one running group who the members are, and changes them.
 */
import { UsageError } from "../../../sdk/core/errors.ts";
import {
  firstReplicas,
  hasReplica,
  millisecond,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../../../sdk/core/ids.ts";
import { missingQuorum, quorumsOf } from "../../../cluster/faults/quorums.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import { loadProtocol } from "../../plugins/modules.ts";
import { Endpoint, type Address, type EndpointListener } from "../../transport/tcp/endpoint.ts";
import type { Members } from "../../../sdk/core/replies.ts";
import { LiveOperator } from "../coordinator/operator.ts";
import { Waiter } from "../coordinator/waiter.ts";
import type { ConfChangeRequest } from "../node/members.ts";
import { addressesOf, groupIn, operatorNode, type ClusterConfig } from "./config.ts";
import { decodeReport, encodeControl } from "./control.ts";

/** A reachable replica must report the members within this time. */
const statusTimeout: Micros = 10_000 * millisecond;
/** The operator turns to the next replica after this time. */
const requestTimeout: Micros = 2000 * millisecond;

/** One replica of a running cluster, as an operator sees it. */
export interface RunningReplica {
  readonly replica: ReplicaId;
  readonly address: string;
  readonly member: boolean;
  /** The reason why it cannot be reached, or null if it can. */
  readonly missed: string | null;
}

export class RunningMembers implements EndpointListener {
  readonly #config: ClusterConfig;
  readonly #group: GroupId;
  /** The node of each replica. */
  readonly #nodes: readonly NodeId[];
  readonly #endpoint: Endpoint;
  readonly #waiter = new Waiter();
  readonly #missed = new Map<ReplicaId, string>();
  /** The replicas that have reported the members, each with the peers that it reaches. */
  readonly #heard = new Map<ReplicaId, ReplicaSet>();
  /** The members according to the replica that knows of the most changes. */
  #members: Members | null = null;
  #operator: LiveOperator | null = null;

  constructor(config: ClusterConfig, group: GroupId = 0) {
    const { fingerprint, replicas, secure, secret } = config;
    this.#config = config;
    this.#group = group;
    this.#nodes = groupIn(config, group).nodes;
    this.#endpoint = new Endpoint(
      {
        self: operatorNode(config),
        addresses: addressesOf(config),
        replicas: replicas.length,
        fingerprint,
        secure,
        secret,
      },
      this,
    );
    this.#endpoint.dial(this.#nodes);
  }

  /**
   * Resolves when every replica has reported the members or is unreachable. Throws a `UsageError` if none is reachable.
   */
  async look(): Promise<readonly RunningReplica[]> {
    const { name } = this.#config;
    const replicas = this.#nodes.map((node) => this.#config.replicas[node]!);
    const allAnswered = (): boolean =>
      replicas.every((_, replica) => this.#heard.has(replica) || this.#missed.has(replica));
    await this.#waiter.until(allAnswered, statusTimeout);
    const seen = replicas.map(({ host, port }, replica) => ({
      replica,
      address: port === 0 ? host : `${host}:${port}`,
      member: this.#members !== null && hasReplica(this.#members.members, replica),
      missed: this.#heard.has(replica) ? null : (this.#missed.get(replica) ?? "it does not answer"),
    }));
    if (this.#members !== null) return seen;
    const list = seen.map(({ replica, address, missed }) => `replica ${replica} at ${address}: ${missed}`);
    throw new UsageError(`cluster ${name}: no replica is reached: ${list.join("; ")}`);
  }

  /** Returns why a change to these members has no reachable quorum, or null if it has one. Call `look` first. */
  async missingQuorum(members: ReplicaSet): Promise<string | null> {
    const { protocol, options, nodes: replicas } = groupIn(this.#config, this.#group);
    const quorums = quorumsOf(await loadProtocol(protocol), replicas.length, options);
    const reaches = replicas.map((_, replica) => this.#heard.get(replica) ?? null);
    return missingQuorum(quorums, this.#members!.members, members, reaches);
  }

  /** Resolves once these are the members. Call `look` first. */
  async change(members: ReplicaSet): Promise<void> {
    const everyone = [...this.#nodes.keys()];
    const operator = new LiveOperator(everyone, this.#members!, requestTimeout, {
      reachable: (replica) => this.#endpoint.linked(this.#nodes[replica]!),
      ask: (replica, change) => this.#send(replica, change),
      changeCompleted: () => this.#waiter.notify(),
    });
    this.#operator = operator;
    operator.want(members);
    while (!(await this.#waiter.until(() => !operator.busy, statusTimeout)));
  }

  close(): void {
    this.#operator?.stop();
    this.#endpoint.close();
  }

  // --- EndpointListener ---

  linked(node: NodeId, up: boolean): void {
    const replica = this.#nodes.indexOf(node);
    if (up) {
      this.#missed.delete(replica); // It may have been starting, and its answer is worth waiting for.
      return this.#send(replica, null);
    }
    this.#heard.delete(replica);
    this.#operator?.lost(replica);
  }

  received(node: NodeId, bytes: Uint8Array, start: number, end: number): void {
    const replica = this.#nodes.indexOf(node);
    const report = decodeReport(bytes.subarray(start, end));
    if (report.type === "answered") this.#operator?.replied(report);
    if (report.type !== "members" || (report.group ?? 0) !== this.#group) return;
    // A report that the replica sends by itself does not name its links.
    this.#heard.set(replica, report.reaches ?? this.#heard.get(replica) ?? firstReplicas(this.#nodes.length));
    if (report.changes >= (this.#members?.changes ?? 0)) this.#members = report;
    this.#operator?.membersChanged(report.members, report.changes);
    this.#waiter.notify();
  }

  missed(node: NodeId, _: Address, reason: string): void {
    this.#missed.set(this.#nodes.indexOf(node), reason);
    this.#waiter.notify();
  }

  logged(): void {
    // `missed` already records why a replica is unreachable.
  }

  // --- Helpers. ---

  #send(replica: ReplicaId, change: ConfChangeRequest | null): void {
    const bytes = encodeControl({ type: "members", change, group: this.#group });
    this.#endpoint.frames(this.#nodes[replica]!).push(bytes, bytes.length);
    this.#endpoint.flush();
  }
}
