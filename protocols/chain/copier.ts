import {
  hasReplica,
  membersOf,
  noop,
  noReplicas,
  replicaSetOf,
  SendWindow,
  byteSizeOf,
  withoutReplica,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "paxbench";
import type { Parts } from "./catch-up.ts";
import { keeps } from "./configuration.ts";
import type { MessageOf, Output } from "./messages.ts";

/** The timeout of a round grows to at most this many times `suspect`. */
const maxBackoff = 8;
/** Parts begin this small, because one that outlasts its round on a narrow link is fetched again. */
const minPartBytes = 16_384;

/**
 * Copies acknowledged updates to a server outside the chain. Each round fetches consecutive parts from all reachable
 * servers, the *donors*. Over a single link it would never catch up with a chain that is limited by its links.
 */
export class Copier {
  /** Whether the last round reached the end of what its donors had executed. */
  isClose = false;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #parts: Parts;
  readonly #servers: ReplicaSet;
  readonly #suspect: Micros;
  /** A round is abandoned after this time. It backs off, because the donors may be further away than `suspect`. */
  #timeout: Micros;
  /** This limits the size of a part, because heartbeats queue behind it. */
  readonly #window: SendWindow;
  /** The mean size of an update in the latest part. */
  #meanBytes = byteSizeOf(noop);
  /** Rounds are numbered, because a duplicate of an earlier reply must not end a round, or rounds would multiply. */
  #round = 0;
  /** Replies to the rounds up to this one are obsolete. */
  #resetIn = 0;
  #askedAt: Micros = 0;
  #askedFrom = 0;
  #awaited = noReplicas;
  /** The parts of this round that cannot be appended yet, sorted by position. */
  #early: MessageOf<"copy">[] = [];

  constructor(env: Env, effects: Output, parts: Parts, servers: ReplicaSet, suspect: Micros) {
    this.#env = env;
    this.#effects = effects;
    this.#parts = parts;
    this.#servers = servers;
    this.#timeout = this.#suspect = suspect;
    this.#window = new SendWindow(minPartBytes, suspect / 3, minPartBytes);
  }

  reset(): void {
    // Rounds that a donor answers with a snapshot time out, which says nothing about the distance.
    this.#timeout = this.#suspect;
    this.#resetIn = this.#round;
    this.isClose = false;
    this.#awaited = noReplicas;
    this.#early = [];
  }

  /** Runs with each heartbeat. */
  tick(): void {
    const { membership, peers } = this.#parts;
    if (this.#awaited !== noReplicas) {
      if (this.#env.now - this.#askedAt < this.#timeout) return;
      this.#adjustTimeout(2 * this.#timeout);
      this.#window.lost();
      this.isClose = false;
    }
    this.#beginRound();
    if (this.#awaited !== noReplicas) return;
    // A server that hears nothing from the chain may lack much, and the chain would stall while it joins.
    this.isClose = membership.configuration.order.some(
      (server) => peers.reaches(server) && peers.latestOf(server).epoch === membership.epoch,
    );
  }

  onCopy(sender: ReplicaId, copy: MessageOf<"copy">): void {
    const { membership, history } = this.#parts;
    if (copy.round <= this.#resetIn || copy.epoch > membership.epoch) return;
    // On a narrow link a part may outlast its round, and dropping it would send it over that link again.
    if (copy.round < this.#round && copy.from <= history.length) this.#append(copy);
    if (copy.round !== this.#round || !hasReplica(this.#awaited, sender)) return;
    this.#awaited = withoutReplica(this.#awaited, sender);
    this.#early = [...this.#early, copy].sort((a, b) => a.from - b.from);
    while (this.#early.length > 0 && this.#early[0]!.from <= history.length) {
      const next = this.#early.shift()!;
      this.isClose = !next.more;
      this.#append(next);
    }
    if (this.#early.length > 0) this.#env.probe?.("copy arrives before an earlier part");
    if (this.#awaited !== noReplicas) return;
    const took = this.#env.now - this.#askedAt;
    this.#adjustTimeout(2 * took);
    this.#window.acknowledged(took, this.isClose ? 0 : this.#partBytes);
    if (!this.isClose) this.#beginRound();
  }

  get #partBytes(): number {
    return Math.floor(this.#window.bytes);
  }

  #adjustTimeout(wanted: Micros): void {
    this.#timeout = Math.min(Math.max(wanted, this.#suspect), maxBackoff * this.#suspect);
  }

  #append({ epoch, from, commands }: MessageOf<"copy">): void {
    const { history, updates } = this.#parts;
    if (history.extend(from, commands).length === 0) return;
    this.#env.probe?.("missing updates copied");
    this.#meanBytes = commands.reduce((sum, command) => sum + byteSizeOf(command), 0) / commands.length;
    updates.acknowledged(epoch, from + commands.length);
  }

  #beginRound(): void {
    const { history } = this.#parts;
    const donors = this.#donors();
    const maxCount = Math.ceil(this.#partBytes / this.#meanBytes);
    // Near the end the donors share as much as the last round brought, so that the rounds and the lag get shorter.
    const brought = this.isClose ? history.length - this.#askedFrom : Infinity;
    const share = Math.max(1, Math.min(maxCount, Math.floor(brought / donors.length)));
    // The slack lets a part reach the next one although its updates are larger than the last ones.
    const bytes = Math.ceil(1.5 * maxCount * this.#meanBytes);
    this.#round++;
    this.#askedAt = this.#env.now;
    this.#askedFrom = history.length;
    this.#awaited = replicaSetOf(donors);
    this.#early = [];
    for (const [at, donor] of donors.entries()) {
      const [from, count] = [history.length + at * share, at === donors.length - 1 ? maxCount : share];
      this.#effects.send(donor, { type: "fetch", round: this.#round, from, count, bytes, isFirst: at === 0 });
    }
  }

  /** Returns the chain's reachable servers that are ahead of this one, tail first, or else one other such server. */
  #donors(): ReplicaId[] {
    const { membership, history, peers } = this.#parts;
    const isAhead = (server: ReplicaId) => peers.reaches(server) && peers.latestOf(server).executed > history.length;
    const inChain = membership.configuration.order.filter(
      (server) => keeps(membership.configuration, server) && isAhead(server),
    );
    return inChain.length > 0 ? inChain.toReversed() : membersOf(this.#servers).filter(isAhead).slice(-1);
  }
}
