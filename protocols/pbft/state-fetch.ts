/** Fetches the state of a stable checkpoint from one peer (§4.4), if the others have dropped the batches that lead to it. */
import { decode, encode, hasReplica, invariant, millisecond, noReplicas, second, withReplica } from "paxbench";
import { SnapshotTransfer, type Micros, type ReplicaId, type SnapshotMessage } from "paxbench";
import type { Checkpoints } from "./checkpoints.ts";
import type { Execution } from "./execution.ts";
import type { History } from "./history.ts";
import { transferredState, type MessageOf } from "./messages.ts";
import { maxBackoff } from "./options.ts";
import type { State } from "./state.ts";
import type { Statuses } from "./statuses.ts";

interface Parts {
  readonly history: History;
  readonly checkpoints: Checkpoints;
  readonly execution: Execution;
  readonly statuses: Statuses;
}

/** The base is encoded for one peer at most this often, because two small messages can ask for that. */
const stateInterval = second;
/** A peer that sends its state more slowly than this may be a traitor, so another one is asked too. */
const minBytesPerSecond = 2 ** 16;

export class StateFetch {
  readonly transfer: SnapshotTransfer;
  readonly #state: State;
  readonly #parts: Parts;
  /** When this replica last executed anything, as of the latest tick. */
  #progress = { executed: 0, at: 0 };
  /** The peers that were asked for a state since the last progress, and when the next one may be. */
  #asked = noReplicas;
  #nextFetch: Micros = 0;
  #backoff = 1;
  /** This says how many more bytes may put off `#nextFetch`. This ends a traitor's endless state. */
  #credit = 0;
  /** When each peer was last asked for a state, and when it was last sent one. */
  readonly #askedAt = new Map<ReplicaId, Micros>();
  readonly #servedAt = new Map<ReplicaId, Micros>();

  constructor(state: State, parts: Parts) {
    this.#state = state;
    this.#parts = parts;
    this.transfer = new SnapshotTransfer(
      state.env,
      state.effects,
      (to) => {
        this.#servedAt.set(to, state.env.now);
        return { metadata: [parts.history.baseSlot], state: encode(transferredState, parts.history.base!) };
      },
      (snapshot) => this.#install(snapshot.state),
      state.options,
    );
  }

  tick(): void {
    const { executed } = this.#parts.history;
    this.transfer.tick();
    if (executed === this.#progress.executed) return;
    this.#progress = { executed, at: this.#state.env.now };
    [this.#asked, this.#nextFetch, this.#backoff] = [noReplicas, 0, 1];
  }

  /** Asks one more peer after each timeout. Those that offer a state take turns, because a traitor may never send it. */
  askIfStuck(): void {
    const state = this.#state;
    const { env, effects, options, f } = state;
    const { history, statuses } = this.#parts;
    const { executed } = history;
    if (executed !== this.#progress.executed || env.now < this.#nextFetch) return;
    const timeout = options.viewTimeout * millisecond;
    const ahead = [...statuses.latest].filter(
      ([, { status, at }]) => status.executed > executed && env.now - at < 2 * timeout,
    );
    const mayGetBatches = ahead.filter(([, { status }]) => status.trimmed <= executed).length > f;
    if (env.now - this.#progress.at < (mayGetBatches ? 4 * timeout : options.status * millisecond)) return;
    // The primary's turn is the last, because its links carry all new batches.
    const turnOf = (peer: ReplicaId): number =>
      this.#askedAt.get(peer) ?? (peer === state.primaryOf(state.view) ? -1 : -2);
    const offering = ahead.flatMap(([peer, { status }]) => (status.base > executed ? peer : []));
    const [peer] = offering.sort((a, b) => turnOf(a) - turnOf(b));
    if (peer === undefined) return;
    this.#asked = withReplica(this.#asked, peer);
    this.#askedAt.set(peer, env.now);
    this.#nextFetch = env.now + this.#backoff * timeout;
    this.#backoff = Math.min(maxBackoff, 2 * this.#backoff);
    this.#credit = 2 * statuses.reachedBy(f + 1, "baseBytes");
    effects.send(peer, { type: "fetchState", executed });
  }

  onFetchState(from: ReplicaId, { executed }: MessageOf<"fetchState">): void {
    if (executed < this.#parts.history.baseSlot && this.#mayServe(from)) this.transfer.offer(from);
  }

  /** Only a peer that was asked may make this replica allocate memory for a state. A length of 0 asks for a new copy. */
  onSnapshot(from: ReplicaId, message: SnapshotMessage): void {
    if (message.type === "snapshotPart") {
      if (!hasReplica(this.#asked, from)) return this.transfer.decline(from, message);
      this.#waitLonger(Math.min(message.part.length, this.#credit));
    } else if (message.length === 0 && !this.#mayServe(from)) return;
    this.transfer.onMessage(from, message);
  }

  /** A sender earns time with its bytes, but cannot save it up for a long silence. */
  #waitLonger(bytes: number): void {
    const { env, options } = this.#state;
    const latest = env.now + this.#backoff * options.viewTimeout * millisecond;
    this.#credit -= bytes;
    this.#nextFetch = Math.min(this.#nextFetch + (bytes / minBytesPerSecond) * second, latest);
  }

  #mayServe(peer: ReplicaId): boolean {
    return this.#state.env.now - (this.#servedAt.get(peer) ?? -Infinity) >= stateInterval;
  }

  #install(transferred: Uint8Array): void {
    const { evidence } = this.#state;
    const { checkpoints, execution } = this.#parts;
    const { stable, summary, state } = decode(transferredState, transferred);
    if (summary.snapshotSlot <= execution.executed) return;
    invariant(
      evidence.isCertifiedStable(stable) && evidence.digestOf({ type: "summary", summary }) === stable.digest,
      "a transferred state comes with a stable checkpoint",
    );
    invariant(evidence.digestOfState(state) === summary.snapshot, "a transferred state has its checkpoint's digest");
    checkpoints.stabilize(stable);
    execution.install({ type: "installed", stable, summary, state });
  }
}
