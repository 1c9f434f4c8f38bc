import { byteSizeOf } from "../../core/command.ts";
import {
  membersOf,
  noReplicas,
  replicaSetOf,
  withReplica,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../../core/ids.ts";
import { mebibyte } from "../../core/option.ts";
import type { Effects, Env } from "../../core/protocol.ts";
import { isCommitted, zeros } from "./instance.ts";
import type { InstanceLog } from "./log.ts";
import type { Committed, JournalRecord, Message, MessageOf, Span } from "./messages.ts";
import type { RepeatTimeout } from "./repeat-timeout.ts";

/**
 * A request asks for about this many instances: enough for a long round trip, and few enough for a peer that also
 * serves clients.
 */
const maxInstancesPerRequest = 1024;
/** A reply is split into parts of at most this many commits, so the receiver can handle other messages between them. */
const maxPartCommits = 256;
/** A part also ends after about this many bytes, because a peer seems silent while a long message is in transit. */
const maxPartBytes = mebibyte / 16;
/** One reply carries about this many bytes of commands. The replica asks again for the rest. */
const maxReplyBytes = 4 * mebibyte;

interface Request {
  readonly id: number;
  /** When the request was sent, or the latest part of its reply arrived. */
  since: Micros;
  readonly spans: readonly Span[];
  /** For each command leader, the first and the last instance that the request asks for, or 0. */
  readonly first: readonly number[];
  readonly last: readonly number[];
}

/**
 * Fetches the commits that this replica has missed. At most one request is open per peer, and no instance is in two
 * requests. So each commit is sent once, and all peers share the work.
 *
 * A reply also says up to which number the peer knows every instance as committed. The peer may know some commits above
 * that, too. This replica asks for those once per sweep, and only if no other peer is certain to have them.
 */
export class CatchUp {
  readonly #env: Env;
  readonly #effects: Effects<Message, JournalRecord, "sweep">;
  readonly #log: InstanceLog;
  /** How long to wait for a reply. */
  readonly #timeout: RepeatTimeout;
  /** For each peer, the last request that it replied to, and how long the last abandoned request had waited. */
  readonly #answered: number[];
  readonly #waited: Micros[];
  #lastRequestId = 0;
  /** The open request to each peer, or null. */
  readonly #requests: (Request | null)[];
  /**
   * Each peer knows instances 1 … committed[q] of each replica q as committed. The entry is null if the peer has not
   * replied since it connected, or since it timed out.
   */
  readonly #committed: (readonly number[] | null)[];
  /** Each peer has compacted away instances 1 … compacted[q] of each replica q, according to its last reply. */
  readonly #compacted: (readonly number[])[];
  /** Whether, at the last sweep, some peer had compacted away instances that are missing here. */
  #lacked = false;
  #commitsAtSweep = 0;
  /** For each peer and command leader, the last instance that the peer was asked for since the last sweep. */
  readonly #tried: readonly number[][];
  /** For each command leader, the last instance whose Commit was missed, as opposed to being still in transit. */
  readonly #missed: number[];

  constructor(env: Env, effects: Effects<Message, JournalRecord, "sweep">, log: InstanceLog, timeout: RepeatTimeout) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#timeout = timeout;
    this.#requests = env.nearest.map(() => null);
    this.#committed = env.nearest.map(() => null);
    this.#compacted = env.nearest.map(() => zeros(env.replicas));
    this.#tried = env.nearest.map(() => zeros(env.replicas));
    this.#missed = zeros(env.replicas);
    this.#answered = zeros(env.replicas);
    this.#waited = zeros(env.replicas);
  }

  /** When a link breaks or is restored, messages in transit are lost, and nothing is known of the peer's progress. */
  link(peer: ReplicaId, up: boolean): void {
    this.#reset(peer);
    if (up) this.ask(replicaSetOf([peer]));
  }

  /**
   * Sends a request to `peers`, and to those that have timed out. The instances up to missed[q] of each replica q have
   * been open since the previous sweep.
   */
  sweep(peers: ReplicaSet, missed: readonly number[]): void {
    this.miss(missed);
    let asked = (peers | this.expire()) as ReplicaSet;
    // A peer that has stopped replying may have sent its last Commits only to the others. A conflicting command would
    // bring them here, but an idle cluster has none.
    const commits = this.#log.committed.reduce((sum, last) => sum + last, 0);
    const others = membersOf(this.#env.others);
    if (commits === this.#commitsAtSweep && others.some((peer) => this.#isSilent(peer)))
      for (const peer of others) if (!this.#isSilent(peer)) asked = withReplica(asked, peer);
    this.#commitsAtSweep = commits;
    this.ask(asked);
  }

  /**
   * Notes that no Commit is in transit for instances up to upTo[q] of each replica q, so requests must ask for them.
   */
  miss(upTo: readonly number[]): void {
    this.#miss(upTo);
    for (const tried of this.#tried) tried.fill(0);
  }

  /** Abandons the requests that have timed out, and returns their peers. */
  expire(): ReplicaSet {
    let peers = noReplicas;
    for (const [peer, question] of this.#requests.entries()) {
      if (question === null || this.#env.now - question.since < this.#timeout.value) continue;
      this.#waited[peer] = this.#env.now - question.since;
      this.#reset(peer);
      peers = withReplica(peers, peer);
    }
    return peers;
  }

  /** Whether some peer has reported how far it has committed. Until then, every missing instance looks open. */
  get isInformed(): boolean {
    return this.#committed.some((committed) => committed !== null);
  }

  /**
   * Sends a request to each of the peers that has none open. If nothing is missing, it only asks for their progress.
   */
  ask(peers: ReplicaSet): void {
    for (const peer of membersOf(peers)) if (this.#requests[peer] === null) this.#send(peer, this.#missingFrom(peer));
  }

  /** Handles a part of a reply, after the caller has applied its commits. */
  answered(peer: ReplicaId, { question: id, committed, known, forgotten, last }: MessageOf<"learned">): void {
    const question = this.#requests[peer]!;
    const isNew = id > this.#answered[peer]!;
    this.#answered[peer] = id;
    if (question?.id !== id) {
      // A reply to an abandoned request shows that the timeout was too short.
      if (isNew) this.#timeout.observe(this.#waited[peer]!);
      return;
    }
    this.#timeout.observe(this.#env.now - question.since);
    question.since = this.#env.now;
    if (!last) return;
    this.#requests[peer] = null;
    this.#log.heard(known);
    const isFirst = this.#committed[peer] === null;
    // If a command leader does not reply to this replica, none of its Commits is in transit.
    this.#miss(committed.map((upTo, leader) => (isFirst || this.#isSilent(leader) ? upTo : 0)));
    this.#committed[peer] = committed;
    this.#compacted[peer] = forgotten;
    for (const other of membersOf(this.#env.others)) {
      const spans = this.#requests[other] === null ? this.#missingFrom(other) : [];
      if (spans.length > 0) this.#send(other, spans);
    }
  }

  /** Returns the number up to which some peer knows all instances of `leader` as committed, or 0. */
  committedElsewhere(leader: ReplicaId): number {
    let last = 0;
    for (const committed of this.#committed) if (committed !== null) last = Math.max(last, committed[leader]!);
    return last;
  }

  /**
   * Is called once per sweep. Returns the peer to ask for a snapshot, or null if none is needed. A snapshot is needed
   * if, for a whole sweep, a peer has compacted away instances that are missing here. The peer that has compacted most
   * is chosen.
   */
  snapshotDonor(): ReplicaId | null {
    const compactedCount = (peer: ReplicaId): number => this.#compacted[peer]!.reduce((sum, last) => sum + last, 0);
    const peers = membersOf(this.#env.others).filter(
      (peer) =>
        this.#committed[peer] !== null &&
        this.#compacted[peer]!.some((last, leader) => last > this.#log.committed[leader]!),
    );
    const lacked = this.#lacked;
    this.#lacked = peers.length > 0;
    return lacked && this.#lacked ? peers.reduce((a, b) => (compactedCount(b) > compactedCount(a) ? b : a)) : null;
  }

  /** Replies, in parts, with those of the requested commits that are known here. */
  onLearn(from: ReplicaId, { question, spans }: MessageOf<"learn">): void {
    const { committed, trimmed: forgotten } = this.#log;
    const known = this.#env.nearest.map((_, leader) => this.#log.last(leader));
    let commits: Committed[] = [];
    let [bytes, bytesSent] = [0, 0];
    for (const { leader, first, last } of spans) {
      const end = Math.min(last, known[leader]!);
      for (let number = Math.max(first, this.#log.first(leader)); number <= end && bytes < maxReplyBytes; number++) {
        const instance = this.#log.at(leader, number);
        if (!isCommitted(instance)) continue;
        if (commits.length === maxPartCommits || bytes - bytesSent >= maxPartBytes) {
          this.#effects.send(from, { type: "learned", question, commits, committed, known, forgotten, last: false });
          commits = [];
          bytesSent = bytes;
        }
        const { command, seq, deps } = instance;
        commits.push({ leader, number, command, seq, deps });
        bytes += byteSizeOf(command);
      }
    }
    this.#effects.send(from, { type: "learned", question, commits, committed, known, forgotten, last: true });
  }

  #isSilent(replica: ReplicaId): boolean {
    return replica !== this.#env.self && this.#committed[replica] === null;
  }

  #reset(peer: ReplicaId): void {
    this.#requests[peer] = null;
    this.#committed[peer] = null;
  }

  #miss(upTo: readonly number[]): void {
    for (let q = 0; q < upTo.length; q++) this.#missed[q] = Math.max(this.#missed[q]!, upTo[q]!);
  }

  #send(peer: ReplicaId, spans: readonly Span[]): void {
    const id = ++this.#lastRequestId;
    const [firsts, lasts] = [zeros(this.#env.replicas), zeros(this.#env.replicas)];
    for (const { leader, first, last } of spans) {
      if (firsts[leader] === 0) firsts[leader] = first;
      lasts[leader] = last;
    }
    for (let q = 0; q < lasts.length; q++) this.#tried[peer]![q] = Math.max(this.#tried[peer]![q]!, lasts[q]!);
    this.#requests[peer] = { id, since: this.#env.now, spans, first: firsts, last: lasts };
    // The request waits for the journal. On a slow disk, that keeps more than one reply per peer from queueing up
    // there.
    this.#effects.send(peer, { type: "learn", question: id, spans });
  }

  /** Returns the instances that are missing here, that the peer has or may have, and that no open request covers. */
  #missingFrom(peer: ReplicaId): Span[] {
    const spans: { leader: ReplicaId; first: number; last: number }[] = [];
    const committed = this.#committed[peer]!;
    // The peer must first show that it replies.
    if (committed === null) return spans;
    // Each command leader gets an equal share. Their commands depend on each other, so they can then be executed as
    // they arrive.
    const behind = this.#env.nearest.filter((leader) => this.#missed[leader]! > this.#log.committed[leader]!);
    for (const leader of behind) {
      // A command leader that is reachable sends its own commits anyway.
      const tried = leader === peer ? Infinity : this.#tried[peer]![leader]!;
      const elsewhere = this.committedElsewhere(leader);
      let left = Math.ceil(maxInstancesPerRequest / behind.length);
      // What the peer has compacted away can only come in its snapshot.
      let number = Math.max(this.#log.committed[leader]!, this.#compacted[peer]![leader]!) + 1;
      for (; number <= this.#missed[leader]! && left > 0; number++) {
        if (number > committed[leader]! && number <= Math.max(tried, elsewhere)) {
          number = Math.max(tried, elsewhere);
          continue;
        }
        if (this.#log.isCommitted(leader, number) || this.#isAsked(leader, number)) continue;
        left--;
        const span = spans.at(-1);
        if (span?.leader === leader && span.last === number - 1) span.last = number;
        else spans.push({ leader, first: number, last: number });
      }
    }
    return spans;
  }

  #isAsked(leader: ReplicaId, number: number): boolean {
    for (const question of this.#requests) {
      if (question !== null && number >= question.first[leader]! && number <= question.last[leader]!) return true;
    }
    return false;
  }
}
