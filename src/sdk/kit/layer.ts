/**
 * The contract of a layer, which extends a protocol with a leader without changing its code. That protocol, the *base*,
 * must use `LeaderServices`, as MultiPaxos, Raft and Omni-Paxos do, and have no layer yet. A command passes a layer in this order:
 *
 *     onRequest(command)     at the replica that received it; the default is log.submit(command)
 *     onPropose(command)     at the leader, just before the command enters the log
 *     answers(command)       at each replica, just before the command is executed
 *     onExecuted(command)    at each replica, just after that
 *
 * If a layer has `onPropose` or `onLead`, the commands of a leader are executed in the order of its proposals, whatever the
 * base. If one is lost in a change of leader, so are all that follow it. No command of an earlier leader is executed after
 * one of a later leader. This costs 12 bytes in each entry of the log, and a no-op for each new leader.
 *
 * Changes of members and no-ops bypass these four methods. docs/guides/extend-a-protocol.md builds a layer step by step.
 */
import type { Ballot } from "../core/ballot.ts";
import type { Codec } from "../core/codec.ts";
import type { Command } from "../core/command.ts";
import type { ReplicaId, ReplicaSet } from "../core/ids.ts";
import type { Options } from "../core/option.ts";
import type { Effects, Env, Protocol, Replica, Status, Tagged } from "../core/protocol.ts";
import type { ReadPath } from "../core/read-kind.ts";

/** The part of one replica that a layer adds. It gets only its own messages, records and timers. All methods are optional. */
export interface Layer<M = never, R = never, T extends string = never> extends Partial<
  Pick<Replica<M, R, T>, "start" | "onMulticast" | "onMessage" | "onTimer" | "onLink" | "assertInvariants">
> {
  /** Gets each of the layer's records after a restart, oldest first. A layer with records needs this and `compacted`. */
  restore?(record: R): void;
  /** Returns the records that restore the layer's present state. The host may call it between any two steps. */
  compacted?(): Iterable<R>;
  /** Takes a command from this replica's clients, or one that a peer forwarded. Pass it to `log.submit`, now or later. */
  onRequest?(command: Command): void;
  /** Takes a read that asks to bypass the log. Pass it to `log.read`, now or later. */
  onRead?(command: Command, path: ReadPath): void;
  /**
   * This replica leads `ballot`, and has executed every command of earlier leaders that will ever be executed. If a layer
   * has this method, the leader proposes no command until the layer calls `log.resume`.
   */
  onLead?(ballot: Ballot): void;
  /**
   * The leadership that `onLead` announced has ended. `onLead` may announce the same ballot again, because a leader that
   * installs a snapshot starts anew.
   */
  onStepDown?(): void;
  /** The leader is about to append the command to its log. The layer sees each command alone, also if several share an entry. */
  onPropose?(command: Command): void;
  /** Returns true if this replica should reply to the command's clients. The replica whose `onRequest` first got it always does. */
  answers?(command: Command): boolean;
  /** This is also called while a replica restores its journal, but not for the commands that a snapshot covers. */
  onExecuted?(command: Command): void;
  /** Returns fields to add to the status of the base. */
  status?(): Status;
}

/** A layer reads and calls its base through this. `submit`, `read` and `resume` take effect at the end of the step. */
export interface BaseLog {
  /** Returns the highest ballot or term that this replica has joined. A later leader has a higher one. */
  ballot(): Ballot;
  /** Returns the leader of that ballot, which may be this replica, or null if none is known. */
  leader(): ReplicaId | null;
  /** Returns how many entries of the log this replica has executed, including the one of `onExecuted`. */
  executed(): number;
  /** Returns the replicas that vote. If members can change, a layer's own quorums must follow them. */
  voters(): ReplicaSet;
  /**
   * Has the base propose the command, forward it to the leader, queue it or reject it. A command of `onMulticast` needs `adopt` first.
   *
   * Submit each command only once in the whole cluster, or it may be executed twice. A command that the base has forwarded
   * arrives in the leader's `onRequest`, which passes it on as usual. To repeat an overdue command, submit its copy from
   * `Env.copyPending`.
   */
  submit(command: Command): void;
  /** Has the base serve a read of `onRead`. */
  read(command: Command, path: ReadPath): void;
  /** Ends the wait that `onLead` began. The leader proposes these commands before any other. */
  resume(first?: readonly Command[]): void;
}

/** The base decides, executes and takes snapshots, so a layer has all effects but those. */
export type LayerEffects<M = never, R = never, T extends string = never> = Omit<
  Required<Effects<M, R, T>>,
  "commit" | "execute" | "snapshot" | "install" | "answer"
>;

type Own = "name" | "title" | "summary" | "papers" | "learn" | "closedForm" | "alwaysFast" | "probes";
type Added = "validate" | "recordsVersion";
type Inherited =
  | "reads"
  | "changesMembers"
  | "excludes"
  | "quorumSize"
  | "needsAll"
  | "failureDetection"
  | "transfersLeadership";

/**
 * The second argument of `addLayer`. Its fields mean what those of `Protocol` do, and `O` are the layer's own options.
 *
 * - Messages, records, timers and options are added to those of the base, and need other names than these.
 *   `validate` is called after that of the base, and `recordsVersion` counts for the layer's records alone.
 * - The fields in `Inherited` are those of the base unless the layer has its own. But with `learn`, a client may accept a
 *   result before it is committed, so the defaults refuse reads that bypass the log, and changes of members.
 * - A layer has only the `closedForm` and the `probes` that it states itself. `paxbench rank` needs a `closedForm`, which may be
 *   that of the base if the layer leaves latencies as they are.
 */
export interface LayerDefinition<M extends Tagged, R extends Tagged, T extends string, O, BaseOptions> extends Pick<
  Protocol<M, R, T, O & BaseOptions>,
  Own | Added | Inherited
> {
  /** This must be a `union`. */
  readonly messages?: Codec<M>;
  /** This must be a `union`. */
  readonly records?: Codec<R>;
  readonly timers?: readonly T[];
  readonly options?: Options<O>;
  /** Set this if the layer never looks at the keys of commands. Otherwise each batch carries all its keys. See `Protocol.ignoresKeys`. */
  readonly ignoresKeys?: boolean;
  /** Creates the layer of one incarnation. It must not use `log` before `restore` or `start`. */
  create(env: Env, effects: LayerEffects<M, R, T>, options: O & BaseOptions, log: BaseLog): Layer<M, R, T>;
}
