/** The ways in which a read can be served, and the header that lets a checker verify the response. */

/** The kinds of read that a protocol implements in `onRead`. */
export type ReadPath = "index" | "lease" | "quorum";

/**
 * How a read is served. A `log` read is ordered like a write. A `ReadPath` bypasses the log and is still linearizable.
 * A `local` read is served by the replica that the client asks, once that has executed as much as the client has seen,
 * which is sequentially consistent. A `snapshot` read is served by that replica too, from the versions of one time.
 */
export type ReadKind = "log" | ReadPath | "local" | "snapshot";

export const readKinds: readonly ReadKind[] = ["log", "index", "lease", "quorum", "local", "snapshot"];

/** Describes the state from which a response was served. */
export interface ResponseHeader {
  /** The number of commands that the replica had executed. */
  readonly position: number;
  /** For a local read, a hash of the origins of those commands. Otherwise it is 0. */
  readonly mark: number;
  /**
   * The number of writes, modulo 2³², of each key that the operation names or that a scan found. It is empty if a
   * session repeats an earlier response.
   */
  readonly versions: readonly number[];
  /** The encoded message of `Effects.vote` or `Effects.speculate`. With it, a reply without a result is no rejection. */
  readonly vote?: Uint8Array;
}
