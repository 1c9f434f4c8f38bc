/** The surroundings of one incarnation of a gateway in a simulation: its clocks, its random numbers and its connections. */
import { millisecond, type Micros } from "../../../sdk/core/ids.ts";
import { createRandom, type Random } from "../../../sdk/core/random.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { oneWay } from "../../../cluster/network/topology.ts";
import { decodeMessage } from "../../../hosts/runtime/node/gateway-codec.ts";
import type { GatewayMessage } from "../../../hosts/runtime/node/gateway-handler.ts";
import type { World } from "../../../hosts/sim/world.ts";
import type { EndpointListener } from "../../../hosts/transport/tcp/endpoint.ts";
import type { Connections, GatewayEnv } from "../../serve/gateway/env.ts";
import type { GatewayFault, GatewaysCase } from "./case.ts";
import { VirtualClock } from "./clock.ts";
import { Port } from "./port.ts";

/** A gateway dials the nodes that it lacks at intervals of this many ms. */
const redialInterval = 200;
const firstDay = Date.UTC(2030, 0);

interface Connection {
  /** Sending null closes the connection once the earlier messages have arrived. */
  send(message: GatewayMessage | null): void;
}

export class SimulatedEnv extends VirtualClock implements GatewayEnv, Connections {
  /** This is called after each request that the gateway sends, so that a fault can fall between two. */
  onRequest: (() => void) | null = null;
  readonly #world: World;
  readonly #index: number;
  readonly #settings: GatewaysCase;
  readonly #random: Random;
  readonly #connections = new Map<NodeId, Connection>();
  readonly #stalledUntil: Micros[] = [];
  #backlogUntil: Micros = 0;
  #disconnectedUntil: Micros = 0;
  #listener!: EndpointListener;

  constructor(world: World, index: number, settings: GatewaysCase, fired: () => void) {
    super(world.queue, fired);
    this.#world = world;
    this.#index = index;
    this.#settings = settings;
    this.#random = createRandom(world.settings.seed, `gateway ${index} from ${world.queue.now}`);
  }

  inject(type: Exclude<GatewayFault["type"], "crash">, until: Micros): void {
    switch (type) {
      case "disconnect":
        this.#disconnectedUntil = until;
        for (const node of this.#connections.keys()) this.abort(node);
        return;
      case "stall":
        for (const { id } of this.#world.nodes) if (this.#random.below(2) === 0) this.#stalledUntil[id] = until;
        return;
      case "backlog":
        this.#backlogUntil = Math.max(this.#backlogUntil, until);
    }
  }

  /** Holds back the messages on all connections for this long. */
  stall(time: Micros): void {
    for (const { id } of this.#world.nodes) this.#stalledUntil[id] = this.#world.queue.now + time;
  }

  // --- GatewayEnv ---

  timeOfDay(): number {
    return firstDay + Math.floor(this.now() + (this.#index * this.#settings.skew) / millisecond);
  }

  readonly below = (limit: number): number => Math.floor(this.#random.unit() * limit);

  connect(_: unknown, listener: EndpointListener): Connections {
    this.#listener = listener;
    return this;
  }

  // --- Connections ---

  dial(nodes: readonly NodeId[]): void {
    const attempt = (): void => {
      if (this.#world.queue.now < this.#disconnectedUntil) return;
      for (const node of nodes) if (!this.linked(node) && this.#world.nodes[node]!.up) this.#open(node);
    };
    this.soon(attempt);
    this.every(redialInterval, attempt);
  }

  linked(node: NodeId): boolean {
    return this.#connections.has(node);
  }

  frames(node: NodeId): ReturnType<Connections["frames"]> {
    return {
      push: (bytes) => {
        const message = decodeMessage(bytes) as GatewayMessage;
        this.#connections.get(node)?.send(message);
        if (message.type === "request") this.onRequest?.();
      },
    };
  }

  flush(): void {
    // Each message leaves at once.
  }

  abort(node: NodeId): void {
    this.#connections.get(node)?.send(null);
    if (this.#connections.delete(node)) this.#listener.linked(node, false);
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.send(null);
    this.#connections.clear();
  }

  // --- Helpers. ---

  #open(node: NodeId): void {
    const { queue, nodes } = this.#world;
    const port = Port.of(this.#world, nodes[node]!);
    const [outward, inward] = [this.#pathTo(node), this.#pathTo(node)];
    const isBacklogged = (): boolean => queue.now < this.#backlogUntil;
    const onArrival = (action: () => void): void =>
      void this.after((inward() - queue.now) / millisecond, () => {
        if (this.#connections.get(node) === connection) action();
      });
    const number = port.accept({
      get length() {
        return isBacklogged() ? Infinity : 0;
      },
      push: (bytes) => onArrival(() => this.#listener.received(node, bytes, 0, bytes.length)),
      closed: () => onArrival(() => this.abort(node)),
    });
    const connection: Connection = { send: (message) => port.deliver(outward(), number, message) };
    this.#connections.set(node, connection);
    this.#listener.linked(node, true);
  }

  /** Returns a function that gives the arrival of the next message in one direction. As in TCP, none overtakes another. */
  #pathTo(node: NodeId): () => Micros {
    const { queue, nodes, settings } = this.#world;
    const site = this.#index % settings.replicas;
    const trip = 100 + this.#settings.distance + oneWay(settings.topology, site, nodes[node]!.site);
    let last = 0;
    return () => {
      const leaves = Math.max(queue.now, this.#stalledUntil[node] ?? 0);
      return (last = Math.max(last, leaves + trip + this.#random.below(1 + settings.jitter)));
    };
  }
}
