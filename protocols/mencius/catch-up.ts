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
  /** When the open request was sent, or null if none is open. */
  #askedAt: Micros | null = null;
  #isRepeat = false;
  #asked: ReplicaId = 0;

  constructor(env: Env, effects: Output, parts: Parts, options: RetentionOptions & SnapshotOptions, timeout: Micros) {
    const { log, execution } = parts;
    this.#env = env;
    this.#effects = effects;
    this.#parts = parts;
    this.#timeout = this.#firstTimeout = timeout;
    this.#window = new SendWindow(undefined, timeout / 2);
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
    if (this.#askedAt !== null && now < this.#askedAt + this.#timeout) return;
    this.#isRepeat = this.#askedAt !== null;
    if (this.#isRepeat) this.#adjustTimeout(2 * this.#timeout);
    this.#askedAt = now;
    this.#asked = peer;
    const bytes = Math.ceil(this.#window.bytes / replicas);
    this.#effects.send(peer, { type: "fetch", known: [...this.#parts.log.known], bytes });
  }

  /** An unreachable peer will not reply, so another may be asked at once. */
  onReachable(replicas: ReplicaSet): void {
    if (!hasReplica(replicas, this.#asked)) this.#askedAt = null;
  }

  onFetch(peer: ReplicaId, { known, bytes }: MessageOf<"fetch">): void {
    const { log } = this.#parts;
    if (Math.min(...known) < log.start) return this.transfer.offer(peer);
    const chosen = known.map((from, owner) => {
      const { to, runs } = log.part(from, log.known[owner]!, bytes);
      return { from, to, commands: commandsOf(runs) };
    });
    this.#effects.send(peer, { type: "fetched", chosen, more: chosen.some(({ to }, owner) => to < log.known[owner]!) });
  }

  onFetched(peer: ReplicaId, { chosen, more }: MessageOf<"fetched">): void {
    const { log, acceptor } = this.#parts;
    const news = chosen.filter(({ from, to }, owner) => to > Math.max(from, log.known[owner]!));
    for (const values of news) acceptor.onChosen(values);
    // This is a second copy of a part, and the request for the next one is still open.
    if (more && news.length === 0) return;
    // The reply to a repeated request may belong to either copy, so it gives no round trip.
    if (this.#askedAt !== null && !this.#isRepeat) {
      const roundTrip = this.#env.now - this.#askedAt;
      this.#adjustTimeout(2 * roundTrip);
      if (more) this.#window.acknowledged(roundTrip, this.#window.bytes);
    }
    this.#askedAt = null;
    if (more) this.fetch(peer);
  }

  onSnapshotMessage(peer: ReplicaId, message: MessageOf<"snapshotPart" | "snapshotReceived">): void {
    if (message.type === "snapshotPart") this.#parts.execution.awaitSnapshot();
    if (!this.transfer.onMessage(peer, message)) return;
    this.#askedAt = null;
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
