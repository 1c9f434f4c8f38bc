/** The messages that control a node. The coordinator, an operator and a gateway use the same ones, in every transport. */
import type { Micros } from "../../../sdk/core/ids.ts";
import type { Treachery } from "../../../sdk/core/treachery.ts";
import type { MaintenanceRequest } from "../../../cluster/faults/maintenance.ts";
import type { MoveOrder } from "../../../cluster/group/range-map.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import type { LinkCondition } from "../../../cluster/network/condition.ts";
import type { ConfChangeRequest } from "./members.ts";

/** These end and begin the time slices of a paired run. */
export type SliceMessage =
  /** The node reports `frozen`, and then handles no input and no timer. */
  | { readonly type: "freeze" }
  /** The node goes on for a slice of about this `length`. See `NodeClock.skipped`. */
  | { readonly type: "thaw"; readonly skipped: Micros; readonly length: Micros };

export type ControlMessage =
  /** Sets the conditions of these outgoing links. All others stay as they are. */
  | { readonly type: "conditions"; readonly links: readonly LinkCondition[] }
  /** Tells a load the conditions of a node's links, whose delays apply to the clients beside that node. */
  | { readonly type: "delays"; readonly from: number; readonly links: readonly LinkCondition[] }
  /** Tells a load whether the cluster is free of faults from now on. */
  | { readonly type: "healthy"; readonly healthy: boolean }
  /** Gives the first load the encoded `WritesSummary` of another one that has drained, for the final sample. */
  | { readonly type: "handover"; readonly lastWrites: string }
  /** Asks the replica of `group`, by default the node's first, who the members are, and to change them unless `change` is null. */
  | { readonly type: "members"; readonly change: ConfChangeRequest | null; readonly group?: GroupId }
  /** Makes the node a traitor. Only a node that a run with traitors has started obeys. */
  | { readonly type: "betray"; readonly treachery: Treachery }
  /** Asks the node for its `ReplicaState`. */
  | { readonly type: "status" }
  /** Asks a node of the manager to move a range. */
  | { readonly type: "move"; readonly order: MoveOrder }
  | (MaintenanceRequest & { readonly group?: GroupId });
