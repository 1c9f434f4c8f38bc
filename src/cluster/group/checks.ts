/** The checkers of one group, and the verdict that they give together. Every host checks its groups through this. */
import { Agreement } from "../../check/agreement.ts";
import { checkConvergence, isCompared } from "../../check/convergence.ts";
import { JournalLoss } from "../../check/journal-loss.ts";
import { Leaders } from "../../check/leaders.ts";
import { ReadChecker } from "../../check/reads.ts";
import type { CheckName, Evidence, Examined, Violation } from "../../check/violation.ts";
import { hasReplica, membersOf, noReplicas, withReplica, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import type { Layout } from "./layout.ts";
import { Ledgers, type PartitionOf } from "./ledgers.ts";

export interface CheckSettings {
  readonly byzantine?: boolean;
  readonly replicas: number;
  /** These replicas execute nothing, so the ledger keeps nothing for them. */
  readonly witnesses: ReplicaSet;
  /** This is true if a replica may execute everything again from the start. The checkers then keep all that they see. */
  readonly restarts: boolean;
  readonly readBy?: ReadKind | undefined;
  /** This is false if the replicas need not come to the same state. The default is true. */
  readonly converges?: boolean;
  readonly partition?: PartitionOf | undefined;
  /** If this is true, a dropped message of a correct replica leaves `invariants` undecided. By default it is a violation. */
  readonly allowsDrops?: boolean | undefined;
}

export interface ReplicaState {
  readonly digest: string;
  /** This is left out where the replicas may end with different counts. */
  readonly executedCommands?: number | undefined;
}

/** A group after the load has ended. */
export interface GroupState {
  /** The state of each member that is up and is no witness. */
  readonly states: ReadonlyMap<ReplicaId, ReplicaState>;
  /** Those of them whose executions the ledger has followed. The default is all. */
  readonly followed?: readonly ReplicaId[];
  /** Returns a replica's status line, for the message about a divergence. */
  readonly statusOf?: (replica: ReplicaId) => string;
}

export interface Ending extends GroupState {
  /** How many replicas keep the state. One state alone proves no convergence unless this is 1. */
  readonly copies: number;
  /** The requests that failed or are still open. */
  readonly unanswered: number;
  /** This is false if a state is missing or may still change, so that a difference proves nothing. The default is true. */
  readonly isFinal?: boolean;
}

/** Describes the traitors of a group, and the messages that its correct replicas have dropped. */
export type Treason = Pick<GroupChecks, "traitors" | "droppedMessages" | "unexplainedDrop">;

/** Returns a copy that is plain data. */
export const treasonOf = ({ traitors, droppedMessages, unexplainedDrop }: Treason): Treason => ({
  traitors,
  droppedMessages,
  unexplainedDrop,
});

export class GroupChecks {
  readonly agreement: Agreement;
  readonly leaders = new Leaders();
  readonly ledgers: Ledgers;
  readonly reads: ReadChecker;
  /** Collects the violations that replicas, or the clients of another process, have found by themselves. */
  readonly reported: Violation[] = [];
  /** This counts the reads that the clients of other processes have examined. */
  reportedReads = 0;
  /** This counts the steps after which the host has asserted a replica's invariants. */
  assertedSteps = 0;
  /** No checker looks at these replicas any more. */
  traitors = noReplicas;
  /** The messages that correct replicas have dropped. */
  droppedMessages = 0;
  /** Describes the first of them that no traitor has sent. */
  unexplainedDrop: string | null = null;
  readonly #allowsDrops: boolean;
  readonly #checkers: readonly { readonly violations: readonly Violation[] }[];
  readonly #journalLoss: JournalLoss;
  readonly #converges: boolean;
  #beforeCommand: readonly Violation[] = [];

  constructor({
    replicas,
    witnesses,
    restarts,
    readBy,
    converges = true,
    partition,
    allowsDrops = false,
    byzantine,
  }: CheckSettings) {
    this.#allowsDrops = allowsDrops;
    this.agreement = new Agreement(replicas, { restarts, byzantine });
    this.ledgers = new Ledgers(replicas, restarts, partition);
    this.reads = new ReadChecker(readBy);
    this.#checkers = [{ violations: this.reported }, this.agreement, this.leaders, this.ledgers, this.reads];
    this.#journalLoss = new JournalLoss(...this.#checkers);
    this.#converges = converges;
    for (const witness of membersOf(witnesses)) this.ledgers.markDown(witness);
  }

  /** The violation that the others most likely follow from, if there is any so far. */
  get firstViolation(): Violation | undefined {
    for (const { violations } of this.#checkers) if (violations.length > 0) return violations[0];
    return undefined;
  }

  /** The host must report nothing more of this replica, and leave it out of `GroupState`. */
  betrayed(replica: ReplicaId): void {
    this.traitors = withReplica(this.traitors, replica);
    this.ledgers.markDown(replica);
  }

  /** A correct replica has dropped these messages of `from`. If that is correct too, one of the two has a bug. */
  dropped(replica: ReplicaId, from: ReplicaId, reason: string, messages = 1): void {
    this.droppedMessages += messages;
    if (hasReplica(this.traitors, from) || this.unexplainedDrop !== null) return;
    this.unexplainedDrop = `replica ${replica} dropped a message of replica ${from}, which is no traitor: ${reason}`;
    if (!this.#allowsDrops) this.reported.push({ check: "invariants", detail: this.unexplainedDrop });
  }

  /** Notes that a power cut took records which a replica had treated as durable. */
  recordsLost(): void {
    this.#journalLoss.record();
  }

  get hasLostRecords(): boolean {
    return this.#journalLoss.hasOccurred;
  }

  divergences({ states, statusOf }: GroupState): Violation[] {
    return this.#converges ? checkConvergence(digestsOf(states), statusOf) : [];
  }

  /** Returns the requests that took effect somewhere, or were acknowledged, and that a replica has not executed. */
  missingRequests({ states, followed }: GroupState): Violation[] {
    return this.ledgers.checkDurability(followed ?? [...states.keys()]);
  }

  /**
   * Returns whether all replicas have executed everything. Equal digests do not show that, because the last command may
   * change nothing.
   */
  isSettled(group: GroupState): boolean {
    const counts = new Set(Array.from(group.states.values(), ({ executedCommands }) => executedCommands));
    return counts.size <= 1 && this.divergences(group).length === 0 && this.missingRequests(group).length === 0;
  }

  /**
   * The host calls this before it gives an unsettled group one more command. A replica that then lacks only that has not caught up.
   * Returns the replica to ask. A follower that lags is not asked, because its own proposal might repair it when no other request would.
   */
  beforeCommand(group: GroupState): ReplicaId | undefined {
    this.#beforeCommand = [...this.divergences(group), ...this.missingRequests(group)];
    const { latest } = this.leaders;
    if (latest !== undefined && group.states.has(latest)) return latest;
    const { executions } = this.ledgers;
    return [...group.states.keys()].sort((a, b) => executions[b]! - executions[a]!)[0];
  }

  verdict(ending: Ending): Evidence {
    const { states, followed = [...states.keys()], copies, unanswered, isFinal = true } = ending;
    const divergences = isFinal ? this.divergences(ending) : [];
    // A request is not lost just because a replica lags, or because the group has stopped deciding.
    const isCaughtUp = isFinal && unanswered === 0 && divergences.length === 0;
    const missing = isCaughtUp ? this.missingRequests(ending) : [];
    const staysBehind = isCaughtUp && missing.length === 0 && this.#beforeCommand.length > 0 && !this.isSettled(ending);
    const { agreement, leaders, assertedSteps } = this;
    const { executions } = this.ledgers;
    const [total, most] = [executions.reduce((sum, count) => sum + count, 0), Math.max(...executions)];
    const examined = {
      reads: this.reads.examined + this.reportedReads,
      // The first execution of a request only defines the order that the others are compared with.
      ledger: copies === 1 ? total : total - most,
      exactlyOnce: total,
      ...(agreement.examined > 0 && { agreement: agreement.examined }),
      ...(leaders.examined > 0 && { leaders: leaders.examined }),
      ...(assertedSteps > 0 && this.unexplainedDrop === null && { invariants: assertedSteps }),
      ...(isFinal && isCompared(digestsOf(states), copies) && { converged: states.size }),
      ...(isCaughtUp && followed.length > 0 && { durable: most }),
    };
    return {
      violations: [
        ...this.#checkers.flatMap(({ violations }) => violations),
        ...divergences,
        ...(staysBehind ? this.#beforeCommand : missing),
      ],
      examined,
    };
  }

  /** Replaces all that was found after `recordsLost` by one violation that names the cause. */
  blameLostRecords(verdict: Evidence, { states, followed, unanswered }: Ending, durability: "none" | "wal"): Evidence {
    // While requests are open, a replica may still execute more.
    const replicas = unanswered > 0 ? [] : (followed ?? [...states.keys()]);
    return this.#journalLoss.attribute(verdict, this.ledgers, replicas, durability);
  }
}

/** A plug-in gets this warning in place of a violation, because nothing is lost. */
export const withoutNoOp = [
  "the replicas agreed only after one more request",
  "let a new leader propose a no-op, so that it commits the entries of earlier terms, and repair a replica that lags even if no request comes",
] as const;

const groupChecks = [
  "agreement",
  "leaders",
  "invariants",
  "converged",
  "durable",
  "ledger",
  "exactlyOnce",
  "reads",
] as const;

/** Returns the checks of a group that could not be made. */
export const undecidedIn = (examined: Examined): CheckName[] => groupChecks.filter((check) => !(check in examined));

/** Adds up the evidence of a cluster. A check counts only if it could be made in every group. */
export const clusterVerdict = (layout: Layout, groups: readonly Evidence[]): Evidence => ({
  violations: groups.flatMap(({ violations }, group) => violations.map((each) => layout.inGroup(each, group))),
  examined: Object.fromEntries(
    groupChecks
      .filter((check) => groups.every(({ examined }) => check in examined))
      .map((check) => [check, groups.reduce((sum, { examined }) => sum + examined[check]!, 0)]),
  ),
});

const digestsOf = (states: GroupState["states"]): Map<ReplicaId, string> =>
  new Map(Array.from(states, ([replica, { digest }]) => [replica, digest]));
