/** Collects the proofs that make checkpoints stable, and moves the water marks (§4.3). */
import { invariant, type Digest, type ReplicaId } from "paxbench";
import type { History } from "./history.ts";
import type { Message, MessageOf, Stable } from "./messages.ts";
import { checkpointsInWindow, type State } from "./state.ts";

export class Checkpoints {
  readonly #state: State;
  readonly #history: History;
  /** The latest checkpoints of each replica. They may be above the window, which is how a replica learns that it is far behind. */
  readonly #votes: MessageOf<"checkpoint">[][];

  constructor(state: State, history: History) {
    this.#state = state;
    this.#history = history;
    this.#votes = Array.from({ length: state.env.replicas }, () => []);
  }

  /** The message waits for the journal, so a replica that has signed a checkpoint can always provide it. */
  announce(slot: number, digest: Digest): void {
    const { effects, env, evidence } = this.#state;
    const statement = { type: "checkpoint", slot, digest } as const;
    if (slot > this.#state.stable.slot)
      effects.broadcast(env.everyone, { ...statement, signature: evidence.sign(statement) });
  }

  onCheckpoint(from: ReplicaId, checkpoint: MessageOf<"checkpoint">): void {
    const { stable, evidence, env, quorum } = this.#state;
    const { slot, digest, signature } = checkpoint;
    const earlier = this.#votes[from]!;
    if (slot <= stable.slot || earlier.some((vote) => vote.slot === slot)) return;
    invariant(
      from === env.self || evidence.isSigned(from, checkpoint, signature),
      "a checkpoint has its sender's signature",
    );
    this.#votes[from] = [...earlier, checkpoint].sort((a, b) => a.slot - b.slot).slice(-checkpointsInWindow);
    const certificate = this.#votes.flatMap((votes, signer) =>
      votes
        .filter((vote) => vote.slot === slot && vote.digest === digest)
        .map((vote) => ({ signer, signature: vote.signature })),
    );
    if (certificate.length >= quorum) this.stabilize({ slot, digest, certificate });
  }

  onStable({ stable }: MessageOf<"stable">): void {
    if (stable.slot <= this.#state.stable.slot) return;
    invariant(this.#state.evidence.isCertifiedStable(stable), "a stable checkpoint has the signatures of a quorum");
    this.stabilize(stable);
  }

  /** The checkpoint's proof must have been verified. */
  stabilize(stable: Stable): void {
    if (stable.slot <= this.#state.stable.slot) return;
    this.#state.record({ type: "stable", stable });
    this.#history.discardUpTo(stable);
  }

  /** Yields what a peer needs to get past its stable checkpoint. */
  *after(itsStable: number): Generator<Message> {
    const { stable, env } = this.#state;
    if (stable.slot > itsStable) yield { type: "stable", stable };
    for (const vote of this.#votes[env.self]!) if (vote.slot > Math.max(itsStable, stable.slot)) yield vote;
  }
}
