/** Tells each peer which of its messages this replica has missed, and sends again what the peer has missed (TOCS 2002, §5.2). */
import { millisecond, type ReplicaId } from "paxbench";
import { maxBytes, type BatchFetch } from "./batch-fetch.ts";
import type { Checkpoints } from "./checkpoints.ts";
import { sizeOfBatch, type History } from "./history.ts";
import type { Message } from "./messages.ts";
import type { NormalCase } from "./normal-case.ts";
import type { StateFetch } from "./state-fetch.ts";
import type { State } from "./state.ts";
import type { Status, Statuses } from "./statuses.ts";
import type { ViewChanges } from "./view-change.ts";

interface Parts {
  readonly history: History;
  readonly normalCase: NormalCase;
  readonly checkpoints: Checkpoints;
  readonly viewChanges: ViewChanges;
  readonly statuses: Statuses;
  readonly batchFetch: BatchFetch;
  readonly stateFetch: StateFetch;
}

/** Few pre-prepares of executed slots are sent again at a time, because the peer can usually fetch those batches. */
const maxExecutedBytes = 2 ** 14;

export class CatchUp {
  readonly #state: State;
  readonly #parts: Parts;
  /** This holds the round in which each peer was last sent anything again. */
  readonly #repeatedIn = new Map<ReplicaId, number>();

  constructor(state: State, parts: Parts) {
    this.#state = state;
    this.#parts = parts;
  }

  sendStatus(): void {
    const { view, isActive, stable, highest, log, effects, env } = this.#state;
    const { history, viewChanges, statuses, batchFetch } = this.#parts;
    let prepared = highest;
    while (prepared > stable.slot && log.get(prepared)?.prepared?.view !== view) prepared--;
    const status = {
      type: "status",
      round: ++statuses.round,
      view,
      isActive,
      wanted: viewChanges.wanted,
      stable: stable.slot,
      base: history.baseSlot,
      baseBytes: history.base?.state.length ?? 0,
      trimmed: history.trimmed,
      executed: history.executed,
      known: batchFetch.known,
      highest,
      prepared,
    } as const;
    for (let peer = 0; peer < env.replicas; peer++) {
      const heard = statuses.latest.get(peer)?.status;
      if (peer !== env.self) effects.send(peer, { ...status, echo: heard?.round ?? 0, ...this.#lostFrom(peer, heard) });
    }
  }

  tick(): void {
    const { history, statuses, batchFetch, stateFetch } = this.#parts;
    if (statuses.reachedBy(this.#state.env.replicas - 1, "executed") >= history.baseSlot) history.trim();
    batchFetch.tick();
    stateFetch.tick();
    this.sendStatus();
  }

  /** Nothing is sent again while an earlier copy may be on its way, so the slower a link is, the rarer repeats become. */
  onStatus(from: ReplicaId, status: Status): void {
    const { env, effects, options, view } = this.#state;
    const { history, checkpoints, viewChanges, statuses, batchFetch, stateFetch } = this.#parts;
    viewChanges.onWanted(from, status.wanted);
    const before = statuses.latest.get(from);
    if (before !== undefined && env.now - before.at < (options.status * millisecond) / 2) return;
    statuses.latest.set(from, { status, at: env.now, executed: history.executed });
    batchFetch.ask(from);
    if (status.trimmed > history.executed) stateFetch.askIfStuck();
    if (before === undefined || !statuses.isSettled(from, this.#repeatedIn.get(from) ?? -1)) return;
    const isInView = status.view > view || (status.view === view && status.isActive);
    const repeats = [
      ...(!isInView && status.view === before.status.view ? viewChanges.sentTo(from) : []),
      ...(status.stable === before.status.stable ? checkpoints.after(status.stable) : []),
      ...(status.known === before.status.known ? batchFetch.claims(status.known + 1, before.executed) : []),
      ...this.#lostBy(status),
    ];
    for (const message of repeats) effects.send(from, message);
    if (repeats.length > 0) this.#repeatedIn.set(from, statuses.round);
  }

  /** A peer's votes precede the status that reports them, so those that have not arrived with it are lost. */
  #lostFrom(peer: ReplicaId, status: Status | undefined): Pick<Status, "lostPrepares" | "lostCommits"> {
    const state = this.#state;
    const { history, normalCase, batchFetch } = this.#parts;
    const lost = { lostPrepares: [] as number[], lostCommits: [] as number[] };
    if (status?.isActive !== true || !state.isActiveIn(status.view)) return lost;
    const first = Math.max(history.executed, state.stable.slot, status.stable) + 1;
    for (let slot = first; slot <= status.highest && state.isInWindow(slot); slot++) {
      if (batchFetch.knows(slot)) continue;
      if (normalCase.awaitsPrepare(slot, peer)) lost.lostPrepares.push(slot);
      if (slot <= status.prepared && state.log.get(slot)?.commits[peer]?.view !== state.view)
        lost.lostCommits.push(slot);
    }
    return lost;
  }

  *#lostBy(status: Status): Generator<Message> {
    const { history, normalCase } = this.#parts;
    if (!status.isActive || !this.#state.isActiveIn(status.view)) return;
    const [prepares, commits] = [new Set(status.lostPrepares), new Set(status.lostCommits)];
    let bytes = 0;
    for (const slot of new Set([...prepares, ...commits]))
      for (const message of normalCase.sentAbout(slot)) {
        if (!(message.type === "commit" ? commits : prepares).has(slot)) continue;
        if (message.type === "prePrepare") {
          if (bytes >= (slot > history.executed ? maxBytes : maxExecutedBytes)) break;
          bytes += sizeOfBatch(message.batch);
        }
        yield message;
      }
  }
}
