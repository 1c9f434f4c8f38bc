/**
 * The contract of an adapter. It lets a replicated store that is not a protocol module get the same load, and be
 * checked from outside.
 */
import type { Operation, OperationResult } from "../../sdk/core/operation.ts";

/** An adapter module's default export, made by `defineExternal`. */
export interface ExternalSystem<C extends Connection = Connection> {
  /** Results are stored under this name. */
  readonly name: string;
  /** A description in one line. */
  readonly summary: string;
  /** How to start members on this machine, which get 25 s to become ready. Without it a run needs `--endpoints`. */
  readonly program?: MemberProgram;
  /** The operations that the system supports, by default all. A workload that needs another is refused. */
  readonly operations?: readonly Operation["type"][];
  /** The largest operation that a member takes with its default settings. */
  readonly largest?: OperationSize;
  /** This is true if the system supports `--read-by local`. Each answer must then have a `revision`. */
  readonly localReads?: boolean;
  /** Throws a `UsageError` for a version that the adapter cannot work with. */
  validate?(version: string): void;
  /**
   * Returns a connection to one member, which need not be up yet and may restart. It must keep all keys below `prefix`,
   * which is `paxbench/<random>/`. Throws a `UsageError` for an endpoint that it cannot use.
   */
  connect(endpoint: string, prefix: string): C;
  /**
   * Returns a digest of each member's own state, for the check `converged`. It is called again while the digests differ
   * or it throws.
   */
  digests?(members: readonly C[]): Promise<readonly string[]>;
  /**
   * Transfers leadership, for `--leader` and the step `transfer`. It is used only on members that paxbench has started.
   */
  moveLeader?(from: C, to: C): Promise<void>;
}

export interface MemberProgram {
  /** A name on the PATH, or a path. */
  readonly file: string;
  /** A hint on how to install it, such as "apt install …". */
  readonly install: string;
  /** The arguments that make it print its version. The first number such as 3.4.23 in the output counts. */
  readonly versionArgs: readonly string[];
  /** How many ports a member needs. */
  readonly ports: number;
  /** This is true if a member that `start` configures has each write on disk before it replies. */
  readonly syncs: boolean;
  /** Derives the program's environment from paxbench's. */
  environment?(own: Environment): Environment;
  /**
   * Returns a member's arguments and endpoint, and may write files into its folder. The program must stay in the
   * foreground, and find its data after a restart. `version` is the one that the program has printed.
   */
  start(
    self: LocalMember,
    all: readonly LocalMember[],
    version: string,
  ): { readonly args: readonly string[]; readonly endpoint: string };
}

export type Environment = Readonly<Record<string, string | undefined>>;

export interface LocalMember {
  /** Members are numbered from 0. */
  readonly number: number;
  /** The folder exists and is empty. */
  readonly folder: string;
  /** These ports are free on 127.0.0.1. */
  readonly ports: readonly number[];
}

export interface OperationSize {
  /** The size of all keys and values together. */
  readonly bytes: number;
  readonly keys: number;
}

export interface Connection {
  /** Throws while the member does not answer. It has one second to return. */
  status(): Promise<MemberStatus>;
  /**
   * Executes an operation atomically and linearizably. Many calls are in flight at once. Throws `NotTaken` if the
   * operation certainly had no effect, and a `UsageError` if the run cannot go on. After any other error the outcome of
   * a write is unknown.
   */
  execute(operation: Operation, attempt: Attempt): Promise<Answer>;
  /** Removes all keys below the prefix, after a run on `--endpoints`. */
  clear(): Promise<void>;
  /**
   * Returns why the member would refuse an operation of this size, or null. It replaces `largest` for a member with
   * unknown settings, and must change nothing.
   */
  refusal?(size: OperationSize): Promise<string | null>;
  /** A connection that holds sockets or timers must release them here. */
  close?(): void;
}

export interface Attempt {
  /** If this is true, the member should answer the read from its own state. */
  readonly local: boolean;
  /** This is aborted when the client no longer waits for the answer. */
  readonly signal: AbortSignal;
}

/**
 * `revision` is that of the whole store at the time of the answer, if the system has one. The check `reads` needs it.
 */
export type Answer = OperationResult & { readonly revision?: number };

export interface MemberStatus {
  readonly version: string;
  /** This is true if the member can serve clients. */
  readonly ready: boolean;
  /** Identifies the member's cluster, and the member in it. `--endpoints` must name distinct members of one cluster. */
  readonly identity?: { readonly cluster: string; readonly member: string };
  /** This is left out if the system has no leader, or does not report it. */
  readonly leads?: boolean;
  /** If two members claim to lead, the one with the higher term counts. */
  readonly term?: number;
  /** A system that stops serving all its users when it is full reports this. A run then ends well before that. */
  readonly space?: Space;
}

/** Sizes are in bytes. */
export interface Space {
  readonly used: number;
  readonly quota: number;
  /** Names what frees the space of removed keys. Messages print it after "which stay until". */
  readonly freedBy: string;
}

/** The member has not accepted the operation and never will, so the client tries another member. */
export class NotTaken extends Error {
  override readonly name = "NotTaken";
}

export const defineExternal = <C extends Connection>(system: ExternalSystem<C>): ExternalSystem<C> => system;
