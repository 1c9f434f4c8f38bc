/** Gives a simulated node the `GatewayHandler` of a live one. */
import { noReplicas, type Micros } from "../../../sdk/core/ids.ts";
import type { Reply } from "../../../sdk/core/replies.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import { GatewayHandler, type GatewayMessage } from "../../../hosts/runtime/node/gateway-handler.ts";
import type { GroupReplicaState, ReplicaState } from "../../../hosts/runtime/node/request-stats.ts";
import { eventFor, nodeEvent } from "../../../hosts/sim/node-events.ts";
import type { SimulatedNode } from "../../../hosts/sim/simulated-node.ts";
import type { SimulatedReplica } from "../../../hosts/sim/simulated-replica.ts";
import type { GatewayPort, World } from "../../../hosts/sim/world.ts";

/** The gateway's end of a connection, as the node sees it. */
export interface Peer {
  readonly length: number;
  push(bytes: Uint8Array): void;
  closed(): void;
}

/** A port lasts for one incarnation of its node. */
export class Port implements GatewayPort {
  readonly #world: World;
  readonly #node: SimulatedNode;
  readonly #handler: GatewayHandler;
  readonly #peers: Peer[] = [];

  /** The node must be up. */
  static of(world: World, node: SimulatedNode): Port {
    return node.port instanceof Port ? node.port : (node.port = new Port(world, node));
  }

  private constructor(world: World, node: SimulatedNode) {
    this.#world = world;
    this.#node = node;
    this.#handler = new GatewayHandler(this, {
      engines: world.layout.isManager(node.id) ? [] : node.replicas.map(({ engine }) => engine!),
      engineOf: (group) => this.#replicaOf(group).engine!,
      move: (order) => node.agent?.move(order),
      state: () => this.#state(),
      handled: () => {},
    });
  }

  /** Returns the gateway's number at this node. */
  accept(peer: Peer): number {
    return this.#peers.push(peer) - 1;
  }

  /** The message arrives `at` that time. Null is the end of the connection. */
  deliver(at: Micros, gateway: number, message: GatewayMessage | null): void {
    const { group } = this.#replicaOf(message?.type === "request" ? message.group : undefined);
    this.#world.queue.push(at, this.#node, eventFor(group.id, nodeEvent.gateway), 0, 0, () => {
      if (this.#node.port !== this) return;
      if (message === null) this.#handler.left(gateway);
      else this.#handler.take(gateway, message);
    });
  }

  // --- GatewayLinks ---

  get now(): Micros {
    return this.#node.clock.read(this.#world.queue.now);
  }

  frames(gateway: number): Peer {
    return this.#peers[gateway]!;
  }

  // --- GatewayPort ---

  respond(group: GroupId, reply: Reply): void {
    this.#handler.respond(group, reply);
  }

  stepped(): void {
    this.#handler.endTurn();
  }

  crashed(): void {
    for (const peer of this.#peers) peer.closed();
  }

  // --- Helpers. ---

  #replicaOf(group: GroupId | undefined): SimulatedReplica {
    return group === undefined ? this.#node.replicas[0]! : this.#node.byGroup[group]!;
  }

  /** Has the members and the map, by which gateways route. The other fields are for the dashboard. */
  #state(): ReplicaState {
    const { id, replicas, agent } = this.#node;
    const { layout } = this.#world;
    return {
      ...stateOf(replicas[0]!),
      ...(layout.manager !== null && {
        groups: replicas.map((replica) => ({ ...stateOf(replica), group: replica.group.id, ranges: [] })),
      }),
      ...(layout.isManager(id) && { map: agent!.map }),
      reaches: noReplicas,
      handled: 0,
      rate: 0,
      latency: null,
    };
  }
}

const stateOf = ({ members, changes, group, engine }: SimulatedReplica): GroupReplicaState => ({
  members: changes > 0 ? members : group.spec.members,
  changes,
  status: {},
  executedCommands: engine!.executedCommands,
  led: null,
});
