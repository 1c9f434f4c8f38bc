/** The status that a replica reports to the live view and to gateways, and the request counts that go into it. */
import { second, type Micros, type ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Status } from "../../../sdk/core/protocol.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { RangeMap } from "../../../cluster/group/range-map.ts";
import type { GroupId } from "../../../cluster/group/spec.ts";
import { bucketsOf, createHistogram, type Buckets } from "../../../cluster/measure/histograms.ts";
import { record } from "../../../cluster/measure/latency.ts";
import type { Members } from "../../../sdk/core/replies.ts";

/** The state of one replica. */
export interface GroupReplicaState extends Members {
  readonly status: Status;
  readonly executedCommands: number;
  /** The ballot or term that this incarnation led last, or null. */
  readonly led: number | null;
}

/** The state of a node, with that of its first replica. */
export interface ReplicaState extends GroupReplicaState {
  /** With partitions, this has each replica of the node, the ranges that it serves, and the epoch that it knows of each range. */
  readonly groups?: readonly (GroupReplicaState & {
    readonly group: GroupId;
    readonly ranges: readonly RangeId[];
    readonly epochs?: readonly number[];
  })[];
  /** A node of the manager adds the latest map that it has seen. */
  readonly map?: RangeMap;
  /** The replicas that its messages reach. */
  readonly reaches: ReplicaSet;
  /** The requests that arrived at this replica and were answered, since the first status request. */
  readonly handled: number;
  /** The requests per second, and their time from arrival to reply, in the last complete second. */
  readonly rate: number;
  readonly latency: Buckets | null;
}

/** Counts a replica's requests. It is created on the first status request, so other runs do not pay for it. */
export class RequestStats {
  readonly #latency = createHistogram();
  #handled = 0;
  #since: Micros;
  #last: Pick<ReplicaState, "rate" | "latency"> = { rate: 0, latency: null };

  constructor(now: Micros) {
    this.#since = now;
  }

  handled(latency: Micros, requests: number): void {
    this.#handled += requests;
    record(this.#latency, latency, requests);
  }

  take(now: Micros): Pick<ReplicaState, "handled" | "rate" | "latency"> {
    if (now - this.#since >= second) {
      const count = this.#latency.totalCount;
      const latency = count === 0 ? null : bucketsOf(this.#latency);
      this.#last = { rate: (count * second) / (now - this.#since), latency };
      this.#latency.reset();
      this.#since = now;
    }
    return { handled: this.#handled, ...this.#last };
  }
}
