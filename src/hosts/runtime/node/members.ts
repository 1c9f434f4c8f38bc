/** The first members of a live cluster, and the request that changes them. */
import { firstReplicas, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Members } from "../../../sdk/core/replies.ts";
import type { ReplicaSettings } from "./settings.ts";

/** An operator's request. */
export interface ConfChangeRequest {
  readonly client: number;
  readonly sequence: number;
  readonly members: ReplicaSet;
}

/** Returns the members of a new cluster. The last replicas are spares. */
export const membersAtFirst = ({ replicas, spares = 0 }: Pick<ReplicaSettings, "replicas" | "spares">): Members => ({
  members: firstReplicas(replicas - spares),
  changes: 0,
});
