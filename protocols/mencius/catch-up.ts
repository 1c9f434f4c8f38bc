/** Fetches the chosen values that this replica has missed, or a snapshot if the peer has compacted them away (§4.5). */
import {
  hasReplica,
  Retention,
  SendWindow,
  SnapshotTransfer,
  type Env,
  type Micros,
  type Snapshot,
  type ReplicaId,
  type ReplicaSet,
  type RetentionOptions,
  type SnapshotOptions,
} from "paxbench";
import type { Acceptor } from "./acceptor.ts";
import type { Execution } from "./execution.ts";
import { commandsOf, type Log } from "./log.ts";
import type { JournalRecord, MessageOf, Output } from "./messages.ts";
import type { Owner } from "./owner.ts";

interface Parts {
  readonly log: Log;
  readonly owner: Owner;
  readonly acceptor: Acceptor;
  readonly execution: Execution;
}

/** The timeout of a request grows to at most this many times the first. */
const maxBackoff = 8;
/** Replies begin this small, because a peer is suspected if one of them occupies a narrow link for too long. */
const minReplyBytes = 16_384;

export class CatchUp {
  readonly retention: Retention;
  readonly transfer: SnapshotTransfer;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #parts: Parts;
  readonly #firstTimeout: Micros;
  /** This limits the size of a reply, because the peer's heartbeats and suggestions queue behind it. */
  readonly #window: SendWindow;
  #timeout: Micros;
  /** This says when the first and the latest copy of the open request were sent. */
  #open: { readonly first: Micros; readonly latest: Micros } | null = null;
  #asked: ReplicaId = 0;

  constructor(env: Env, effects: Output, parts: Parts, options: RetentionOptions & SnapshotOptions, timeout: Micros) {
    const { log, execution } = parts;
    this.#env = env;
    this.#effects = effects;
    this.#parts = parts;
    this.#timeout = this.#firstTimeout = timeout;
    this.#window = new SendWindow(minReplyBytes, timeout / 2, minReplyBytes);
    const compactable = {
      get byteSize() {
        return log.byteSize;
      },
      recordExecuted: () => this.records().forEach((record) => effects.persist(record)),
      trim: () => log.trim(Math.min(this.retention.compactableIndex(), execution.executed)),
      sendsSnapshots: true,
    };
    this.retention = new Retention(env, effects, compactable, options);
    const take = (to: ReplicaId): Snapshot => {
      this.retention.keepAfterSnapshot(to, [execution.executed]);
      return execution.snapshot();
    };
    this.transfer = new SnapshotTransfer(env, effects, take, (snapshot) => this.#install(snapshot), options);
  }

  /** Returns the records that say which slots no replica needs any more. */
  records(): JournalRecord[] {
    return [{ type: "executedByAll", count: this.retention.executedByAll() }, ...this.retention.records()];
  }

  /** Does nothing while another request is open. Repeats back off, because the reply may still be on its way. */
  fetch(peer: ReplicaId): void {
    const { now, replicas } = this.#env;
    if (this.#open !== null) {
      if (now < this.#open.latest + this.#timeout) return;
      this.#adjustTimeout(2 * this.#timeout);
    }
    const askedAt = Math.floor(now);
    this.#open = { first: this.#open?.first ?? askedAt, latest: now };
    this.#asked = peer;
    const bytes = Math.ceil(this.#window.bytes / replicas);
    this.#effects.send(peer, { type: "fetch", known: [...this.#parts.log.known], bytes, askedAt });
  }

  /** An unreachable peer will not reply, so another may be asked at once. */
  onReachable(replicas: ReplicaSet): void {
    if (!hasReplica(replicas, this.#asked)) this.#open = null;
  }

  onFetch(peer: ReplicaId, { known, bytes, askedAt }: MessageOf<"fetch">): void {
    const { log } = this.#parts;
    if (Math.min(...known) < log.start) return this.transfer.offer(peer);
    const chosen = known.map((from, owner) => {
      const { to, runs } = log.part(from, log.known[owner]!, bytes);
      return { from, to, commands: commandsOf(runs) };
    });
    const more = chosen.some(({ to }, owner) => to < log.known[owner]!);
    this.#effects.send(peer, { type: "fetched", chosen, more, askedAt });
  }

  onFetched(peer: ReplicaId, { chosen, more, askedAt }: MessageOf<"fetched">): void {
    const { log, acceptor } = this.#parts;
    const news = chosen.filter(({ from, to }, owner) => to > Math.max(from, log.known[owner]!));
    for (const values of news) acceptor.onChosen(values);
    const roundTrip = this.#env.now - askedAt;
    // A reply to an earlier request must not start a second series of them. One from before a restart may have any time.
    if (this.#open === null || askedAt < this.#open.first || roundTrip < 0) return;
    // The next reply may be twice as long, and may queue behind a second copy of this one.
    this.#adjustTimeout(3 * roundTrip);
    if (more) this.#window.acknowledged(roundTrip, this.#window.bytes);
    this.#open = null;
    if (more && news.length > 0) this.fetch(peer);
  }

  onSnapshotMessage(peer: ReplicaId, message: MessageOf<"snapshotPart" | "snapshotReceived">): void {
    if (message.type === "snapshotPart") this.#parts.execution.awaitSnapshot();
    if (!this.transfer.onMessage(peer, message)) return;
    this.#open = null;
    this.fetch(peer);
  }

  onHeartbeat(): void {
    this.retention.record();
    this.retention.tick();
    this.transfer.tick();
  }

  #adjustTimeout(wanted: Micros): void {
    this.#timeout = Math.min(Math.max(wanted, this.#firstTimeout), maxBackoff * this.#firstTimeout);
  }

  #install(snapshot: Snapshot): void {
    const { execution, owner } = this.#parts;
    if (!execution.isBehind(snapshot)) return;
    const record = { type: "snapshot", ...snapshot, start: snapshot.metadata[0]! } as const;
    execution.install(record);
    this.#effects.persist(record);
    owner.onSnapshot();
  }
}
