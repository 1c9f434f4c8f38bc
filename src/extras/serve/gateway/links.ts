/**
 * A gateway's connections, one to each replica. It polls the replicas for their status, which also shows which of them
 * respond.
 */
import { EventEmitter } from "node:events";
import { DecodeError } from "../../../sdk/core/bytes.ts";
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { decodeMessage, encodeMessage } from "../../../hosts/runtime/node/gateway-codec.ts";
import type { FromGateway, ToGateway } from "../../../hosts/runtime/node/gateway-handler.ts";
import { addressesOf, gatewayNode, shapeOf, type ClusterConfig } from "../../../hosts/runtime/processes/config.ts";
import type { Address, EndpointListener } from "../../../hosts/transport/tcp/endpoint.ts";
import { stateShapeOf } from "./claims.ts";
import { liveEnv, type Cancel, type Connections, type GatewayEnv } from "./env.ts";

/** Each replica is polled at this interval, in ms. */
const pollInterval = 250;
/** A replica that has sent nothing for this many ms is skipped, even if it is connected. */
export const silentAfter = 1500;
/** After this many ms of silence the connection is reopened, because the machine may have vanished. */
const reconnectAfter = 10_000;

interface LinkEvents {
  /** If `up` is false, nothing that was sent to the replica will be answered. */
  linked: [replica: ReplicaId, up: boolean];
  received: [replica: ReplicaId, message: ToGateway];
}

export class Links extends EventEmitter<LinkEvents> implements EndpointListener {
  readonly config: ClusterConfig;
  readonly env: GatewayEnv;
  readonly layout: Layout;
  /** All nodes that hold replicas. Without partitions, replica n is on node n. */
  readonly replicas: readonly ReplicaId[];
  /** The address and the latest error of each replica that could not be dialed. */
  readonly dialErrors = new Map<ReplicaId, string>();
  readonly #endpoint: Connections;
  /** The time of each replica's latest message, in ms. */
  readonly #lastHeard: number[];
  readonly #linkedAt: number[];
  readonly #stopPolling: Cancel;
  #stateShape: ReturnType<typeof stateShapeOf> | undefined;
  #isFlushing = false;
  #polledAt = Infinity;

  constructor(config: ClusterConfig, env = liveEnv) {
    super();
    const { fingerprint, replicas, secure, secret } = config;
    this.config = config;
    this.env = env;
    this.layout = new Layout(shapeOf(config));
    this.replicas = [...replicas.keys()];
    this.#lastHeard = replicas.map(() => -Infinity);
    this.#linkedAt = replicas.map(() => 0);
    this.#endpoint = env.connect(
      {
        self: gatewayNode(config),
        addresses: addressesOf(config),
        replicas: replicas.length,
        fingerprint,
        secure,
        secret,
      },
      this,
    );
    this.#endpoint.dial(this.replicas);
    this.#stopPolling = env.every(pollInterval, () => this.#poll());
  }

  /** Returns how many nodes of this node's groups may lie, or undefined if their protocol trusts every replica. */
  traitorsAround(node: NodeId): number | undefined {
    return (this.layout.isManager(node) ? this.config.manager! : this.config).toleratedTraitors;
  }

  isLinked(replica: ReplicaId): boolean {
    return this.#endpoint.linked(replica);
  }

  /** Returns whether the replica has sent something recently, so it has started and is not paused. */
  isResponsive(replica: ReplicaId): boolean {
    return this.env.now() - this.#lastHeard[replica]! < silentAfter;
  }

  /** Resolves to true as soon as one of the nodes responds, and to false after `timeout` ms. */
  async untilResponsive(nodes: readonly NodeId[], timeout: number): Promise<boolean> {
    const isThere = (): boolean => nodes.some((node) => this.isResponsive(node));
    for (const end = this.env.now() + timeout; !isThere() && this.env.now() < end;) await this.env.sleep(10);
    return isThere();
  }

  /** Lists those of the nodes that do not respond, with the reasons. It is empty if all do. */
  unreached(nodes: readonly NodeId[]): string {
    return nodes
      .filter((node) => !this.isResponsive(node))
      .map(
        (node) =>
          `${this.layout.nameOf(node)} ${this.dialErrors.has(node) ? `at ${this.dialErrors.get(node)}` : "is silent"}`,
      )
      .join("; ");
  }

  /** The messages of one turn of the event loop are flushed together. Without a connection the message is lost. */
  send(replica: ReplicaId, message: FromGateway): void {
    const bytes = encodeMessage(message);
    this.#endpoint.frames(replica).push(bytes, bytes.length);
    if (this.#isFlushing) return;
    this.#isFlushing = true;
    this.env.soon(() => {
      this.#isFlushing = false;
      this.#endpoint.flush();
    });
  }

  close(): void {
    this.#stopPolling();
    this.#endpoint.flush();
    this.#endpoint.close();
  }

  // --- EndpointListener ---

  linked(replica: ReplicaId, up: boolean): void {
    this.#lastHeard[replica] = -Infinity;
    this.#linkedAt[replica] = this.env.now();
    if (up) this.dialErrors.delete(replica);
    if (up) this.send(replica, { type: "status" });
    this.emit("linked", replica, up);
  }

  received(replica: ReplicaId, bytes: Uint8Array, start: number, end: number): void {
    this.#lastHeard[replica] = this.env.now();
    // Changes are kept for long, so they are decoded from a copy that does not pin the socket's buffer.
    const message = decodeMessage(bytes.slice(start, end)) as ToGateway;
    if (this.traitorsAround(replica) === undefined) return void this.emit("received", replica, message);
    try {
      if (message.type === "state") (this.#stateShape ??= stateShapeOf(this.layout)).parse(message.state);
      this.emit("received", replica, message);
    } catch {
      // A traitor may send an object of any shape, and then loses only its connection.
      throw new DecodeError("an invalid message");
    }
  }

  missed(replica: ReplicaId, { host, port }: Address, reason: string): void {
    this.dialErrors.set(replica, `${port === 0 ? host : `${host}:${port}`}: ${reason}`);
  }

  logged(): void {
    // `missed` already records why a replica is unreachable.
  }

  #poll(): void {
    // If this process was suspended, it has asked for nothing, so the silence is not the replicas' fault.
    if (this.env.now() - this.#polledAt > silentAfter) this.#linkedAt.fill(this.env.now());
    this.#polledAt = this.env.now();
    for (const replica of this.replicas) {
      const silence = this.env.now() - Math.max(this.#lastHeard[replica]!, this.#linkedAt[replica]!);
      if (silence > reconnectAfter) this.#endpoint.abort(replica, "silent");
      this.send(replica, { type: "status" });
    }
  }
}
