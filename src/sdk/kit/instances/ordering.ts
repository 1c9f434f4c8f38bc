/** Lets a protocol replace the dependency graph of an `InstanceSpace` with an execution order of its own. */
import { invariant } from "../../core/assert.ts";
import type { ReplicaId } from "../../core/ids.ts";
import type { Instance } from "./instance.ts";
import type { InstanceLog } from "./log.ts";

/** The log as an `Ordering` sees it. */
export interface OrderedLog {
  /** Instances 1 … committed[q] of each replica q are committed here. */
  readonly committed: readonly number[];
  /** Returns undefined if the instance is unknown, or has been compacted away. */
  at(leader: ReplicaId, number: number): Instance | undefined;
  all(): Iterable<Instance>;
  /** Executes a committed instance, which may be a no-op. */
  execute(instance: Instance): void;
}

/** Decides when committed instances are executed. All replicas must execute conflicting commands in the same order. */
export interface Ordering {
  /** Is called when an instance becomes known, gets another command, or gets a higher seq, also during a restart. */
  add(instance: Instance): void;
  /** Is called when an instance is committed, after `add` if both apply. */
  committed(instance: Instance): void;
  /** Executes a committed instance at once. An earlier incarnation has executed it, and so whatever had to come before it. */
  replay(instance: Instance): void;
  /** Suspends execution, while the journal is read or a snapshot is awaited. */
  hold(): void;
  readonly isHeld: boolean;
  /** Resumes execution. A snapshot may have removed unexecuted instances from the log in the meantime. */
  resume(): void;
  /** The keys of instances that execution waits for. They are fetched or recovered, even if no message has named them. */
  readonly blockers: readonly number[];
  /** Returns what a snapshot must preserve about the instances that it replaces. */
  executedByKey(): number[];
  /** Merges a result of `executedByKey`, from another replica or from before a restart. */
  addExecutedByKey(numbers: readonly number[]): void;
}

export const orderedLogOf = (log: InstanceLog, apply: (instance: Instance) => void): OrderedLog => ({
  committed: log.committed,
  at: (leader, number) => log.at(leader, number),
  all: () => log.all(),
  execute(instance) {
    invariant(instance.status === "committed", "only committed instances are executed, each once");
    instance.status = "executed";
    log.countExecuted(instance.leader);
    apply(instance);
  },
});
