/** Tracks how each traitor of a cluster misbehaves. A replica that has once been a traitor is never checked again. */
import { membersOf, noReplicas, replicaSetOf, type ReplicaId } from "../../sdk/core/ids.ts";
import { noTreachery, type Treachery } from "../../sdk/core/treachery.ts";
import type { NodeId } from "../group/spec.ts";
import type { TraitorFault } from "./scenario.ts";

/** Returns the peers that a step means if it names none: for a twin the upper half of the others, and otherwise all. */
export const defaultPeers = (type: TraitorFault["type"], replica: ReplicaId, replicas: number): ReplicaId[] => {
  const others = Array.from({ length: replicas }, (_, peer) => peer).filter((peer) => peer !== replica);
  return type === "twin" ? others.slice(others.length >> 1) : others;
};

export class Traitors {
  readonly #byNode = new Map<NodeId, Treachery>();
  readonly #changed: (node: NodeId, treachery: Treachery) => void;

  constructor(changed: (node: NodeId, treachery: Treachery) => void) {
    this.#changed = changed;
  }

  /** Returns undefined if the node has never been a traitor. */
  of(node: NodeId): Treachery | undefined {
    return this.#byNode.get(node);
  }

  /** This is true while some traitor misbehaves. */
  get areActive(): boolean {
    return this.#byNode.values().some((treachery) => treachery !== noTreachery);
  }

  /** Applies a step whose words are resolved to numbers. `nodes` are those of its group. */
  apply(fault: TraitorFault, nodes: readonly NodeId[]): void {
    const node = nodes[fault.replica as ReplicaId]!;
    this.#set(node, { ...(this.of(node) ?? noTreachery), ...changeBy(fault) });
    this.#pairTwins(nodes);
  }

  /** Ends the misbehaviour of these nodes, which must be whole groups. */
  heal(nodes: readonly NodeId[]): void {
    for (const node of nodes) if ((this.of(node) ?? noTreachery) !== noTreachery) this.#set(node, noTreachery);
  }

  #pairTwins(nodes: readonly NodeId[]): void {
    const twinned = replicaSetOf([...nodes.keys()].filter((replica) => this.#hasTwin(nodes[replica]!)));
    for (const replica of membersOf(twinned)) {
      const treachery = this.of(nodes[replica]!)!;
      if (treachery.twinned !== twinned) this.#set(nodes[replica]!, { ...treachery, twinned });
    }
  }

  #hasTwin(node: NodeId): boolean {
    return (this.of(node)?.twin ?? null) !== null;
  }

  #set(node: NodeId, treachery: Treachery): void {
    this.#byNode.set(node, treachery);
    this.#changed(node, treachery);
  }
}

/** A step replaces the earlier one of its type. */
const changeBy = (fault: TraitorFault): Partial<Treachery> => {
  const peers = "peers" in fault ? replicaSetOf(fault.peers as ReplicaId[]) : noReplicas;
  switch (fault.type) {
    case "twin":
      return { twin: peers };
    case "silent":
      return { silentTo: peers };
    case "corrupt":
      return { corruptsTo: peers, corrupts: fault.share };
    case "lie":
      return { lies: fault.share };
  }
};
