/** Replaces the primary (§4.4), and decides when to do so (§4.5.2). */
import { invariant, millisecond, type Micros, type ReplicaId } from "paxbench";
import type { BatchFetch } from "./batch-fetch.ts";
import type { Checkpoints } from "./checkpoints.ts";
import type { Execution } from "./execution.ts";
import type { Message, MessageOf, RecordOf, Report, Request, ViewChange } from "./messages.ts";
import { digestsOf, isValid, latestStable } from "./new-view.ts";
import type { NormalCase } from "./normal-case.ts";
import { maxBackoff } from "./options.ts";
import type { Requests } from "./requests.ts";
import type { State } from "./state.ts";
import type { Statuses } from "./statuses.ts";

interface Parts {
  readonly requests: Requests;
  readonly normalCase: NormalCase;
  readonly checkpoints: Checkpoints;
  readonly execution: Execution;
  readonly statuses: Statuses;
  readonly batchFetch: BatchFetch;
  /** Tells the peers `wanted` at once. */
  readonly sendStatus: () => void;
}

type Awaited = Request | number | "newView" | null;

export class ViewChanges {
  readonly #state: State;
  readonly #parts: Parts;
  /** The highest view that each replica has asked for. */
  readonly #wanted: number[];
  /** Each replica's latest ViewChange for a view of which this one is the primary. */
  readonly #received = new Map<ReplicaId, ViewChange>();
  /** This replica's ViewChange, while it is not active. */
  #own: MessageOf<"viewChange"> | null = null;
  /** The request, slot or NewView for which the timer runs, and when that was started. */
  #awaited: Awaited = null;
  #since: Micros = 0;
  /** An expired timer has no effect until this slot is executed. It is null until the timer expires. */
  #excusedUntil: number | null = null;
  /** These fields hold the factor of the timeout for requests, and since when a quarter of that timeout has been enough. */
  #timeoutFactor = 1;
  #quickSince: Micros = 0;

  constructor(state: State, parts: Parts) {
    this.#state = state;
    this.#parts = parts;
    this.#wanted = Array.from({ length: state.env.replicas }, () => 0);
  }

  get wanted(): number {
    return this.#wanted[this.#state.env.self]!;
  }

  /** Goes on in the view that the journal has. */
  start(): void {
    this.#parts.normalCase.committedIn = this.#state.view;
    this.#viewChanged();
  }

  // --- When to change the view. ---

  /**
   * The timer runs for the oldest request, so a primary cannot leave out some clients while it serves others. A replica that is
   * behind the others may first catch up, but only once for each request, because the primary can make it fall behind.
   */
  tick(): void {
    const { env, options, view, isActive } = this.#state;
    const awaited = this.#nextAwaited();
    if (awaited !== this.#awaited) this.#restartTimer(awaited);
    const waited = awaited === null ? 0 : env.now - this.#since;
    const backoff = Math.min(maxBackoff, 2 ** Math.max(0, view - this.#parts.normalCase.committedIn - 1));
    const timeout = Math.max(backoff, isActive ? this.#timeoutFactor : 1) * options.viewTimeout * millisecond;
    this.#adapt(waited, timeout);
    if (waited < timeout) return;
    this.#excusedUntil ??= isActive ? this.#obtainable : 0;
    if (this.#parts.execution.executed >= this.#excusedUntil) this.suspect();
  }

  /** A view may have ended only because the network is slow, so the timeout stays long until requests are quick again. */
  #adapt(waited: Micros, timeout: Micros): void {
    const { now } = this.#state.env;
    if (4 * waited > timeout) this.#quickSince = now;
    else if (now - this.#quickSince >= 2 * timeout) this.#setFactor(this.#timeoutFactor / 2);
  }

  #setFactor(factor: number): void {
    [this.#timeoutFactor, this.#quickSince] = [Math.max(1, Math.min(factor, maxBackoff)), this.#state.env.now];
  }

  /** The correct peers can bring this replica up to this slot, whatever the primary does. */
  get #obtainable(): number {
    const { stable, f } = this.#state;
    const { statuses, batchFetch } = this.#parts;
    return Math.max(stable.slot, batchFetch.known, statuses.reachedBy(2 * f + 1, "executed"));
  }

  suspect(): void {
    this.onWanted(this.#state.env.self, this.#state.view + 1);
  }

  /** A replica asks for a view too once f+1 do, and leaves its view only when a quorum does. All correct ones then follow. */
  onWanted(from: ReplicaId, view: number): void {
    const state = this.#state;
    if (view <= this.#wanted[from]!) return;
    const before = this.wanted;
    const nthHighest = (nth: number): number => this.#wanted.toSorted((a, b) => b - a)[nth - 1]!;
    this.#wanted[from] = view;
    this.#wanted[state.env.self] = Math.max(this.wanted, nthHighest(state.f + 1));
    if (this.wanted > before) this.#parts.sendStatus();
    const agreed = nthHighest(state.quorum);
    if (agreed <= state.view) return;
    if (state.isActive) this.#setFactor(2 * this.#timeoutFactor);
    state.record({ type: "viewChange", view: agreed });
    this.#viewChanged();
  }

  // --- The view change. ---

  onViewChange(from: ReplicaId, { report, signature }: MessageOf<"viewChange">): void {
    const state = this.#state;
    const { view } = report;
    invariant(state.primaryOf(view) === state.env.self, "a ViewChange goes to the primary of its view");
    if (!this.#isAhead(view) || view <= (this.#received.get(from)?.report.view ?? -1)) return;
    const viewChange = { signer: from, report, signature };
    invariant(isValid(state, viewChange), "a ViewChange is signed, and proves what it reports");
    this.#received.set(from, viewChange);
    this.onWanted(from, view);
    if (view === state.view) this.#sendNewView();
  }

  onNewView(from: ReplicaId, newView: MessageOf<"newView">): void {
    const state = this.#state;
    const { view } = newView;
    // The primary's own copy arrives once its record is durable, so no later incarnation can begin this view again.
    if (from === state.env.self) return state.effects.note("leader", view);
    invariant(from === state.primaryOf(view), "only the primary of a view sends its NewView");
    if (!this.#isAhead(view)) return;
    this.#verify(from, newView);
    this.#enter(newView);
  }

  /** Yields what a peer that is not active in this replica's view needs to get there. */
  *sentTo(to: ReplicaId): Generator<Message> {
    const state = this.#state;
    if (this.#own !== null && to === state.primaryOf(state.view)) yield this.#own;
    if (state.isPrimary && state.newView !== null) yield state.newView;
  }

  // --- Helpers. ---

  #isAhead(view: number): boolean {
    return view > this.#state.view || (view === this.#state.view && !this.#state.isActive);
  }

  #restartTimer(awaited: Awaited): void {
    [this.#awaited, this.#since, this.#excusedUntil] = [awaited, this.#state.env.now, null];
  }

  #nextAwaited(): Awaited {
    const { requests, normalCase, execution } = this.#parts;
    if (!this.#state.isActive) return "newView";
    return requests.oldest ?? (normalCase.isUnderWay(execution.executed + 1) ? execution.executed + 1 : null);
  }

  #report(): Report {
    const { view, stable, log, options } = this.#state;
    const slots = [...log].sort(([a], [b]) => a - b).map(([, entry]) => entry);
    return {
      view,
      stable,
      prepared: slots.flatMap(({ prepared }) => prepared ?? []),
      prePrepared: options.signatures ? [] : slots.flatMap(({ prePrepared }) => [...prePrepared.values()]),
    };
  }

  #sendNewView(): void {
    const state = this.#state;
    const { view, evidence, effects, env } = state;
    const viewChanges = [...this.#received.values()].filter(({ report }) => report.view === view);
    if (viewChanges.length < state.quorum) return;
    const digests = digestsOf(state, viewChanges);
    if (digests === null) return env.probe?.("a quorum of view changes does not suffice");
    const first = latestStable(viewChanges).slot + 1;
    const prePrepares = digests.map((digest, i) => ({
      digest,
      signature: evidence.signPrepare({ view, slot: first + i, digest }),
    }));
    if (digests.includes(evidence.nullDigest)) env.probe?.("null request in a new view");
    if (digests.length > 0) env.probe?.("prepared batch kept in a new view");
    const newView = { type: "newView", view, viewChanges, prePrepares } as const;
    this.#enter(newView);
    effects.broadcast(env.everyone, newView);
  }

  /** A backup repeats the primary's computation. */
  #verify(primary: ReplicaId, { view, viewChanges, prePrepares }: MessageOf<"newView">): void {
    const state = this.#state;
    const { evidence } = state;
    invariant(evidence.isQuorum(viewChanges), "a NewView has the ViewChanges of a quorum");
    invariant(
      viewChanges.every((each) => each.report.view === view && isValid(state, each)),
      "a NewView has only valid ViewChanges of its view",
    );
    const digests = digestsOf(state, viewChanges);
    invariant(
      digests?.length === prePrepares.length && prePrepares.every(({ digest }, i) => digest === digests[i]),
      "the pre-prepares of a NewView follow from its ViewChanges",
    );
    const first = latestStable(viewChanges).slot + 1;
    invariant(
      prePrepares.every(({ digest, signature }, i) =>
        evidence.isSignedPrepare(primary, { view, slot: first + i, digest }, signature),
      ),
      "the pre-prepares of a NewView have the primary's signature",
    );
  }

  #enter(newView: RecordOf<"newView">): void {
    this.#parts.checkpoints.stabilize(latestStable(newView.viewChanges));
    this.#state.record(newView);
    this.#viewChanged();
  }

  /** Call this after the replica has left a view, or has entered one. */
  #viewChanged(): void {
    const state = this.#state;
    const { view, env, effects, evidence } = state;
    const { requests, normalCase, execution } = this.#parts;
    this.#wanted[env.self] = Math.max(this.wanted, view);
    this.#restartTimer(this.#nextAwaited());
    execution.rollBack();
    const open = [...state.log.keys()].filter((slot) => slot > execution.executed);
    requests.viewChanged(open.map((slot) => state.current(slot)?.batch ?? []));
    this.#own = null;
    if (state.isActive) return normalCase.resume();
    const statement = { type: "viewChange", report: this.#report() } as const;
    this.#own = { ...statement, signature: evidence.sign(statement) };
    effects.send(state.primaryOf(view), this.#own);
  }
}
