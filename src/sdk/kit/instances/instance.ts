/** An instance of the log, and helpers for instance keys and dependency vectors. */
import type { Ballot } from "../../core/ballot.ts";
import { byteSizeOf, type Command } from "../../core/command.ts";
import { noReplicas, type Micros, type ReplicaId, type ReplicaSet } from "../../core/ids.ts";
import { isClientCommand } from "./commands.ts";
import type { Row } from "./key-table.ts";
import type { Vote } from "./messages.ts";

/** A group of ready instances whose dependencies lead to the same instance that is not ready; see execution.ts. */
export interface Waiting {
  /** The key of that instance. It is null once the instance is ready, and the members must be searched again. */
  blocker: number | null;
  readonly members: Instance[];
}

export type InstanceStatus = "preAccepted" | "accepted" | "committed" | "executed";

const noRows: readonly Row[] = [];

/** One cell of the two-dimensional log (§4.1), as this replica knows it. */
export class Instance {
  // The fields use `declare` so that V8 can infer their types. A defined field would hold `undefined` first.
  declare readonly leader: ReplicaId;
  declare readonly number: number;
  declare status: InstanceStatus;
  declare command: Command;
  declare seq: number;
  declare deps: readonly number[];
  /**
   * The highest ballot joined. It must be separate from `votedBallot`: see P. Sutra, "On the correctness of Egalitarian
   * Paxos" (2019).
   */
  declare ballot: Ballot;
  /** The ballot in which this replica pre-accepted or accepted the command and its attributes. */
  declare votedBallot: Ballot;
  /** The fast quorum named in the command leader's PreAccept. It is empty if no PreAccept arrived. */
  declare quorum: ReplicaSet;
  /** Whether this replica led the instance before a restart, and may have lost the record of its fast-path commit. */
  declare forgetful: boolean;
  /** The rows of the command's keys in the `KeyTable`. */
  declare rows: readonly Row[];
  /**
   * The time after which execution counts as late; see pending.ts. It
   * is set only for this replica's own instances that could not be executed when they were committed.
   */
  declare executeBy: Micros | null;
  // The remaining fields belong to the search in execution.ts.
  declare ready: boolean;
  /** This is true once another instance has waited for the commit of this one. */
  declare isAwaited: boolean;
  /** This is true while the instance is committed, and waits until all earlier ones of its leader are known. */
  declare isBehindGap: boolean;
  declare search: number;
  declare index: number;
  declare lowlink: number;
  declare onStack: boolean;
  declare waiting: Waiting | null;

  constructor({ leader, number, ballot, command, seq, deps }: Vote, status: InstanceStatus) {
    this.leader = leader;
    this.number = number;
    this.status = status;
    this.command = command;
    this.seq = seq;
    this.deps = deps;
    this.ballot = this.votedBallot = ballot;
    this.quorum = noReplicas;
    this.rows = noRows;
    this.executeBy = this.waiting = null;
    this.forgetful = this.ready = this.isAwaited = this.isBehindGap = this.onStack = false;
    this.search = this.index = this.lowlink = 0;
  }

  /** Replaces the vote with one from a later phase or ballot. */
  update({ ballot, command, seq, deps }: Vote, status: InstanceStatus): void {
    this.status = status;
    this.command = command;
    this.seq = seq;
    this.deps = deps;
    this.ballot = Math.max(this.ballot, ballot) as Ballot;
    this.votedBallot = ballot;
  }

  get isCommitted(): boolean {
    return this.status === "committed" || this.status === "executed";
  }

  get key(): number {
    return instanceKey(this.leader, this.number);
  }
}

export const isCommitted = (instance: Instance | undefined): instance is Instance =>
  instance !== undefined && instance.isCommitted;

/**
 * Estimates the memory that an instance takes. Only clients' commands count: a restart creates many no-ops, and clients
 * must not be rejected because of them.
 */
export const byteSizeOfInstance = (instance: Instance | undefined): number => {
  if (instance === undefined || !isClientCommand(instance.command)) return 0;
  // Each key adds one entry to `rows`.
  return byteSizeOf(instance.command) + 8 * instance.command.keys.length + 300;
};

/** Packs an instance's leader and number into one number, for use as a map key. */
export const instanceKey = (leader: ReplicaId, number: number): number => number * 32 + leader;

export const instanceOfKey = (key: number): { leader: ReplicaId; number: number } => ({
  leader: key % 32,
  number: Math.floor(key / 32),
});

/** Formats an instance as the paper does: L.i. */
export const instanceName = (key: number): string => {
  const { leader, number } = instanceOfKey(key);
  return `${leader}.${number}`;
};

export const zeros = (length: number): number[] => {
  // oxlint-disable-next-line unicorn/no-new-array -- this runs for each command, and a growing array reserves 17 slots
  const numbers = new Array<number>(length);
  for (let i = 0; i < length; i++) numbers[i] = 0;
  return numbers;
};

export const sameDeps = (a: readonly number[], b: readonly number[]): boolean => {
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
};

/** Returns the union of two sets of dependencies, which is their element-wise maximum. */
export const unionOfDeps = (a: readonly number[], b: readonly number[]): number[] => {
  const union = zeros(a.length);
  for (let q = 0; q < a.length; q++) union[q] = Math.max(a[q]!, b[q]!);
  return union;
};
