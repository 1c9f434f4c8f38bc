/** Works out how long each fault lasted, so that figures can shade that time. */
import { firstReplicas, membersOf, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { NodeId } from "../group/spec.ts";
import { isOf } from "./kinds.ts";
import type { Fault } from "./scenario.ts";

/** A fault that was injected. Words such as `leader` are resolved to numbers. */
export interface FaultEvent {
  readonly at: Micros;
  readonly fault: Fault;
  /** The step came when the warm-up began. */
  readonly inWarmup?: true;
  /** The replica that `crashNewLeader` or `crashBeforeSync` has crashed, or null if its moment never came. */
  readonly victim?: ReplicaId | null;
}

/** A fault and how long it lasts. */
export interface Band {
  readonly fault: Fault;
  /** The index of the fault among the events. */
  readonly event: number;
  readonly from: Micros;
  /** This equals `from` for a fault that takes no time. */
  readonly until: Micros;
}

/** Returns the nodes of the group that a fault is for. */
export type NodesOf = (fault: Fault) => readonly NodeId[];

/**
 * Returns one band for each event. A fault of links or machines lasts until it is healed, and a crash until all its
 * replicas have restarted. A fault that never ends lasts until `end`.
 */
export const bandsOf = (
  events: readonly FaultEvent[],
  replicas: number,
  end: Micros,
  nodesOf: NodesOf = () => membersOf(firstReplicas(replicas)),
): Band[] =>
  events.map(({ at, fault }, event) => {
    const own = nodesOf(fault);
    const later = events.slice(event + 1).filter((other) => nodesOf(other.fault).some((node) => own.includes(node)));
    return { fault, event, from: at, until: endOf(fault, at, later, nodesOf, end) };
  });

const endOf = (fault: Fault, at: Micros, later: readonly FaultEvent[], nodesOf: NodesOf, end: Micros): Micros => {
  if (fault.type === "crash" || fault.type === "crashBeforeSync") {
    const restarts = (other: Fault, node: NodeId): boolean =>
      other.type === "restart" && named(other.replica, nodesOf(other)).includes(node);
    const back = named(fault.replica, nodesOf(fault)).map(
      (node) => later.find((other) => restarts(other.fault, node))?.at ?? end,
    );
    return Math.max(at, ...back);
  }
  // The events do not say which replica crashed, so the band ends with any restart, or with a heal if no leader came.
  if (fault.type === "crashNewLeader")
    return later.find((other) => other.fault.type === "restart" || heals(other.fault, fault))?.at ?? end;
  if (fault.type === "damage") return end;
  if (fault.type === "partition")
    return later.find((other) => other.fault.type === "partition" || heals(other.fault, fault))?.at ?? end;
  if (!isOf(fault.type, "link", "machine", "traitor")) return at;
  const healed = later.find((other) => heals(other.fault, fault))?.at ?? end;
  return fault.type === "pause" ? Math.min(at + fault.for, healed) : healed;
};

/** A spare has no entry in the nodes of a run without partitions, and is on the node with its number. */
const named = (replica: unknown, nodes: readonly NodeId[]): readonly NodeId[] =>
  typeof replica === "number" ? [nodes[replica] ?? replica] : nodes;

/** A heal that names a link ends the faults of that link, and any other heal ends all. */
const heals = (heal: Fault, fault: Fault): boolean =>
  heal.type === "heal" &&
  (heal.from === undefined || ("from" in fault && heal.from === fault.from && heal.to === fault.to));
