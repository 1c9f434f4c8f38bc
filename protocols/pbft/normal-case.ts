/** The three phases that order a batch within a view (§4.2). */
import { invariant, type Env, type ReplicaId } from "paxbench";
import type { Execution } from "./execution.ts";
import type { Message, MessageOf, Request } from "./messages.ts";
import { hasAllowedSize, type Requests } from "./requests.ts";
import { addVote, countVotes, matches, type PrePrepared, type Slot, type State } from "./state.ts";

/** A pre-prepare whose requests this backup has not all authenticated. */
interface Offer {
  readonly prePrepare: PrePrepared;
  readonly unverified: Request[];
}

export class NormalCase {
  /** The latest view in which a batch has committed here. */
  committedIn = 0;
  readonly #state: State;
  readonly #requests: Requests;
  readonly #execution: Execution;
  readonly #offers = new Map<number, Offer>();
  #willOrder = false;

  constructor(state: State, requests: Requests, execution: Execution) {
    this.#state = state;
    this.#requests = requests;
    this.#execution = execution;
  }

  onRequest(request: Request): void {
    if (this.#state.isPrimary && !this.#hasRoom) this.#state.effects.note("limit");
    this.#requests.add(request);
    for (const offer of this.#offers.values()) this.#acceptIfAuthentic(offer);
    this.orderSoon(this.#state.env.turn);
  }

  /** Call this whenever the primary may have both requests and room for them. The other requests of `turn` join the batch. */
  orderSoon(turn?: Env["turn"]): void {
    if (this.#willOrder || !this.#requests.hasUnordered || !this.#hasRoom) return;
    this.#willOrder = true;
    // This message promises nothing, so it need not wait for the journal.
    const order = (): void => this.#state.effects.ahead.send(this.#state.env.self, { type: "order" });
    if (turn === undefined) order();
    else turn.atEnd(order);
  }

  onOrder(): void {
    const state = this.#state;
    const { view, evidence, effects, env } = state;
    this.#willOrder = false;
    while (state.isPrimary && this.#requests.hasUnordered && this.#hasRoom) {
      const [slot, batch] = [this.#nextSlot, this.#requests.takeBatch()];
      const digest = evidence.digestOfBatch(batch);
      const signature = evidence.signPrepare({ view, slot, digest });
      state.record({ type: "prePrepared", view, slot, digest, batch, signature });
      effects.broadcast(env.others, { type: "prePrepare", view, slot, batch, signature });
      this.#prepare(slot);
    }
  }

  onPrePrepare(from: ReplicaId, { view, slot, batch, signature }: MessageOf<"prePrepare">): void {
    const state = this.#state;
    invariant(from === state.primaryOf(view), "only the primary of a view sends its pre-prepares");
    if (!state.isActiveIn(view) || !state.isInWindow(slot)) return;
    invariant(slot > state.settled, "a pre-prepare follows the slots that the NewView has settled");
    invariant(hasAllowedSize(batch), "a batch ends with the request that fills it");
    const prePrepare: PrePrepared = {
      type: "prePrepared",
      view,
      slot,
      digest: state.evidence.digestOfBatch(batch),
      batch,
      signature,
    };
    const accepted = state.current(slot);
    if (accepted !== null) return invariant(accepted.digest === prePrepare.digest, "a primary gives a slot one batch");
    invariant(state.evidence.isSignedPrepare(from, prePrepare, signature), "a pre-prepare has the primary's signature");
    const offer = { prePrepare, unverified: [...batch] };
    this.#offers.set(slot, offer);
    this.#acceptIfAuthentic(offer);
  }

  onPrepare(from: ReplicaId, prepare: MessageOf<"prepare">): void {
    const state = this.#state;
    const { view, slot, signature } = prepare;
    invariant(from !== state.primaryOf(view), "a primary sends no prepares");
    if (view < state.view || !state.isInWindow(slot) || state.at(slot).prepared?.view === view) return;
    invariant(state.evidence.isSignedPrepare(from, prepare, signature), "a prepare has its sender's signature");
    addVote(state.at(slot).prepares, from, prepare);
    const offer = this.#offers.get(slot);
    if (offer === undefined) this.#advance(slot);
    else this.#acceptIfAuthentic(offer);
  }

  onCommit(from: ReplicaId, commit: MessageOf<"commit">): void {
    const state = this.#state;
    if (commit.view < state.view || !state.isInWindow(commit.slot)) return;
    addVote(state.at(commit.slot).commits, from, commit);
    this.#advance(commit.slot);
  }

  /** Drops the offers of an earlier view, and votes in the slots that a NewView or the journal has filled. */
  resume(): void {
    const state = this.#state;
    this.#offers.clear();
    for (let slot = state.stable.slot + 1; slot <= state.highest; slot++) {
      const current = state.current(slot);
      if (current === null) continue;
      if (state.at(slot).prepared?.view === current.view)
        state.effects.broadcast(state.env.everyone, commitOf(current));
      this.#prepare(slot);
    }
    this.orderSoon();
  }

  /** Returns what this replica has sent about the slot in the current view. */
  *sentAbout(slot: number): Generator<Message> {
    const state = this.#state;
    const current = state.current(slot);
    if (current === null) return;
    const { view, digest, batch, signature } = current;
    const { prepares, prepared } = state.at(slot);
    if (!state.isPrimary)
      yield { type: "prepare", view, slot, digest, signature: prepares[state.env.self]!.signature! };
    else if (slot > state.settled) yield { type: "prePrepare", view, slot, batch: batch!, signature };
    if (prepared?.view === view) yield commitOf(current);
  }

  /** Returns whether the slot still needs the peer's prepare, or its pre-prepare if it is the primary. */
  awaitsPrepare(slot: number, peer: ReplicaId): boolean {
    const state = this.#state;
    if (peer === state.primaryOf(state.view)) return state.current(slot) === null && !this.#offers.has(slot);
    const entry = state.log.get(slot);
    return entry?.prepared?.view !== state.view && entry?.prepares[peer]?.view !== state.view;
  }

  /** Returns whether a correct replica has begun to order the slot in this view, so that it should commit soon. */
  isUnderWay(slot: number): boolean {
    const state = this.#state;
    const commits = state.log.get(slot)?.commits.filter((vote) => vote?.view === state.view) ?? [];
    return state.current(slot) !== null || commits.length > state.f;
  }

  // --- Helpers. ---

  get #nextSlot(): number {
    return Math.max(this.#state.highest, this.#state.stable.slot) + 1;
  }

  /** The primary stays one checkpoint below the high water mark, because a backup's mark may move later than its own. */
  get #hasRoom(): boolean {
    const { stable, window, options } = this.#state;
    return (
      this.#nextSlot <=
      Math.min(this.#execution.executed + options.checkpoint, stable.slot + window - options.checkpoint)
    );
  }

  /** If f backups and the primary vouch for the batch, one correct replica has received its requests from their clients. */
  #acceptIfAuthentic({ prePrepare, unverified }: Offer): void {
    const state = this.#state;
    const { view, slot } = prePrepare;
    if (!state.isActiveIn(view) || !state.isInWindow(slot)) return void this.#offers.delete(slot);
    while (unverified.length > 0 && this.#requests.isAuthentic(unverified.at(-1)!)) unverified.pop();
    if (unverified.length > 0) {
      if (countVotes(state.at(slot).prepares, prePrepare) < state.f) return;
      state.env.probe?.("batch accepted on the word of f+1 replicas");
    }
    this.#offers.delete(slot);
    state.record(prePrepare);
    this.#prepare(slot);
  }

  /** The pre-prepare counts as the primary's prepare. This replica's own counts at once, because its record precedes all later ones. */
  #prepare(slot: number): void {
    const state = this.#state;
    const { env, effects, evidence } = state;
    const current = state.current(slot)!;
    const { view, digest } = current;
    const { prepares } = state.at(slot);
    addVote(prepares, state.primaryOf(view), current);
    if (!state.isPrimary) {
      const prepare = { type: "prepare", view, slot, digest, signature: evidence.signPrepare(current) } as const;
      addVote(prepares, env.self, prepare);
      effects.broadcast(env.others, prepare);
    }
    this.#advance(slot);
  }

  /** Checks the predicates prepared and committed-local. */
  #advance(slot: number): void {
    const state = this.#state;
    const current = state.current(slot);
    if (current === null) return;
    const entry = state.at(slot);
    if (entry.prepared?.view !== current.view) {
      if (countVotes(entry.prepares, current) < state.quorum) return;
      this.#commit(entry, current);
    }
    if (entry.committed?.view === current.view || countVotes(entry.commits, current) < state.quorum) return;
    entry.committed = current;
    this.committedIn = current.view;
    this.#execution.committed(slot, current.digest, state.batchOf(slot, current.digest));
  }

  /** The replica's own commit arrives as a message, because it must not count before its record is durable. */
  #commit({ prepares }: Slot, current: PrePrepared): void {
    const state = this.#state;
    const { view, slot, digest } = current;
    const votes = state.options.signatures ? prepares : [];
    const certificate = votes.flatMap((vote, signer) =>
      matches(vote, current) ? { signer, signature: vote!.signature! } : [],
    );
    state.record({ type: "prepared", prepared: { view, slot, digest, certificate } });
    state.effects.broadcast(state.env.everyone, commitOf(current));
    this.#execution.advance();
  }
}

const commitOf = ({ view, slot, digest }: PrePrepared): Message => ({ type: "commit", view, slot, digest });
