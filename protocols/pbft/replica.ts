/** A replica of PBFT. It passes each input to the part that handles it, and restores them all from the journal. */
import { invariant, millisecond, UsageError } from "paxbench";
import type { Command, Env, Replica, ReplicaId, Status } from "paxbench";
import { BatchFetch } from "./batch-fetch.ts";
import { CatchUp } from "./catch-up.ts";
import { Checkpoints } from "./checkpoints.ts";
import { Execution } from "./execution.ts";
import { History } from "./history.ts";
import type { JournalRecord, Message, Output, RecordOf, Timer } from "./messages.ts";
import { NormalCase } from "./normal-case.ts";
import type { Options } from "./options.ts";
import { Requests } from "./requests.ts";
import { StateFetch } from "./state-fetch.ts";
import { State } from "./state.ts";
import { Statuses } from "./statuses.ts";
import { ViewChanges } from "./view-change.ts";

export class PbftReplica implements Replica<Message, JournalRecord, Timer> {
  readonly #state: State;
  readonly #requests: Requests;
  readonly #history: History;
  readonly #checkpoints: Checkpoints;
  readonly #execution: Execution;
  readonly #normalCase: NormalCase;
  readonly #viewChanges: ViewChanges;
  readonly #batchFetch: BatchFetch;
  readonly #stateFetch: StateFetch;
  readonly #catchUp: CatchUp;

  constructor(env: Env, effects: Output, options: Options) {
    const state = (this.#state = new State(env, effects, options));
    const requests = (this.#requests = new Requests(state));
    const history = (this.#history = new History(state));
    const checkpoints = (this.#checkpoints = new Checkpoints(state, history));
    const execution = (this.#execution = new Execution(state, history, requests, checkpoints));
    const normalCase = (this.#normalCase = new NormalCase(state, requests, execution));
    const statuses = new Statuses();
    const batchFetch = (this.#batchFetch = new BatchFetch(state, history, execution, statuses));
    const parts = { requests, history, checkpoints, execution, normalCase, statuses, batchFetch };
    this.#stateFetch = new StateFetch(state, parts);
    this.#viewChanges = new ViewChanges(state, { ...parts, sendStatus: () => this.#catchUp.sendStatus() });
    this.#catchUp = new CatchUp(state, { ...parts, viewChanges: this.#viewChanges, stateFetch: this.#stateFetch });
  }

  restore(journal: Iterable<JournalRecord>): void {
    for (const record of journal) {
      if (record.type === "executed" || record.type === "installed") this.#execution.restore(record);
      else this.#state.apply(record);
      if (record.type === "created") this.#expectSameOptions(record);
      if (record.type === "stable") this.#history.discardUpTo(record.stable);
    }
  }

  *compacted(): Generator<JournalRecord> {
    if (this.#state.created === null) return;
    yield this.#state.created;
    yield* this.#history.compacted();
    yield* this.#state.compacted();
  }

  /** The first view is that of the initial leader, and needs no view change. */
  start(): void {
    const state = this.#state;
    const { env, effects, options } = state;
    if (state.created === null) {
      const view = env.initialLeader;
      state.record({ type: "created", view, checkpoint: options.checkpoint, signatures: options.signatures });
      if (state.isPrimary) effects.send(env.self, { type: "newView", view, viewChanges: [], prePrepares: [] });
    }
    for (const [slot, { digest }] of this.#history.checkpoints) this.#checkpoints.announce(slot, digest);
    this.#viewChanges.start();
    effects.setTimer("status", options.status * millisecond);
  }

  /** The backups could not authenticate a request that only this replica has. No client of a Byzantine protocol sends one. */
  onRequest(command: Command): void {
    this.#state.effects.reject(command);
  }

  onMulticast({ payload: { bytes, start, end } }: Command, id: number): void {
    this.#normalCase.onRequest({ id, payload: bytes.subarray(start, end) });
  }

  onMessage(from: ReplicaId, message: Message): void {
    this.#dispatch(from, message);
    this.#normalCase.orderSoon();
  }

  onTimer(): void {
    this.#state.effects.setTimer("status", this.#state.options.status * millisecond);
    this.#requests.expire();
    this.#viewChanges.tick();
    this.#catchUp.tick();
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#stateFetch.transfer.onLink(peer, up);
  }

  onPeerDown(peer: ReplicaId): void {
    if (peer === this.#state.primaryOf(this.#state.view)) this.#viewChanges.suspect();
  }

  assertInvariants(): void {
    const { stable, log, window, view } = this.#state;
    invariant(this.#history.baseSlot <= stable.slot, "the base is a stable checkpoint");
    invariant(log.size <= window, "the log is between the water marks");
    invariant(this.#viewChanges.wanted >= view, "a replica has asked for its view");
  }

  status(): Status {
    const { view, isActive, isPrimary, stable, highest } = this.#state;
    return {
      role: isPrimary ? "primary" : isActive ? "backup" : "changing view",
      view,
      wanted: this.#viewChanges.wanted,
      stable: stable.slot,
      executed: this.#history.executed,
      highest,
      requests: this.#requests.size,
    };
  }

  #dispatch(from: ReplicaId, message: Message): void {
    switch (message.type) {
      case "order":
        return this.#normalCase.onOrder();
      case "prePrepare":
        return this.#normalCase.onPrePrepare(from, message);
      case "prepare":
        return this.#normalCase.onPrepare(from, message);
      case "commit":
        return this.#normalCase.onCommit(from, message);
      case "checkpoint":
        return this.#checkpoints.onCheckpoint(from, message);
      case "stable":
        return this.#checkpoints.onStable(message);
      case "viewChange":
        return this.#viewChanges.onViewChange(from, message);
      case "newView":
        return this.#viewChanges.onNewView(from, message);
      case "status":
        return this.#catchUp.onStatus(from, message);
      case "executed":
        return this.#batchFetch.onExecuted(from, message);
      case "fetchBatches":
        return this.#batchFetch.onFetchBatches(from, message);
      case "batches":
        return this.#batchFetch.onBatches(from, message);
      case "fetchState":
        return this.#stateFetch.onFetchState(from, message);
      case "snapshotPart":
      case "snapshotReceived":
        return this.#stateFetch.onSnapshot(from, message);
      case "tentative":
        return invariant(false, "tentative results go to clients");
    }
  }

  /** The digests of checkpoints depend on the first option, and the certificates in the journal on the second. */
  #expectSameOptions(created: RecordOf<"created">): void {
    for (const name of ["checkpoint", "signatures"] as const) {
      const given = this.#state.options[name];
      if (given !== created[name])
        throw new UsageError(`pbft: ${name}=${given}: allowed: ${created[name]}, with which the journal was written`);
    }
  }
}
