/**
 * Hosts the agent of one start of a simulated node. Its inputs go through the node's inbox, so it pauses and crashes with
 * the node. It uses the node's links as a client does, except that cuts affect it.
 */
import { Agent, agentInterval, type AgentHost } from "../../cluster/client/agent.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import type { RangeMap } from "../../cluster/group/range-map.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import { nearestFirst } from "../../cluster/network/topology.ts";
import { learnerOf } from "./checked-group.ts";
import { eventFor, nodeEvent } from "./node-events.ts";
import type { SimulatedNode } from "./simulated-node.ts";
import type { World } from "./world.ts";

export type AgentInput = (agent: Agent) => void;

export class SimulatedAgent implements AgentHost {
  readonly agent: Agent;
  readonly #world: World;
  readonly #node: SimulatedNode;

  constructor(world: World, node: SimulatedNode) {
    const { layout, groups, settings } = world;
    this.#world = world;
    this.#node = node;
    this.agent = new Agent(
      {
        layout,
        node: node.id,
        start: node.incarnation,
        address: settings.topology.sites[node.site]!,
        sites: nearestFirst(settings.topology, settings.replicas, node.site),
        witnesses: groups.map(({ witnesses }) => witnesses),
        learners: groups.map(learnerOf),
        partBytes: settings.partitioning!.partBytes,
        minParts: settings.partitioning!.minParts,
      },
      this,
    );
    this.#awaitTick();
  }

  // --- AgentHost ---

  get now(): Micros {
    return this.#world.queue.now;
  }

  reachable(node: NodeId): boolean {
    // When the cluster starts, the later nodes are not up yet.
    return this.#world.nodes[node]!.up || this.now === 0;
  }

  send(to: NodeId, group: GroupId, request: Request): void {
    const { queue, nodes, network, hooks } = this.#world;
    const arrival = network.carry(this.#node.id, to, this.now, request);
    hooks.trace?.requested(this.now, hooks.trace.laneOf(group, to), arrival, request);
    if (!network.isCut(this.#node.id, to))
      queue.push(arrival, nodes[to]!, eventFor(group, nodeEvent.request), 0, 0, request);
  }

  mapChanged(map: RangeMap): void {
    this.#world.moves.mapChanged(map);
    this.#world.hooks.coverage?.mapChanged(map);
  }

  #awaitTick(): void {
    this.#node.toAgent(this.now + agentInterval, (agent) => {
      if (agent !== this.agent) return;
      const { manager } = this.#world.layout;
      agent.tick(this.#node.byGroup[manager!]?.engine!.machine);
      if (!agent.isDone) this.#awaitTick();
    });
  }
}
