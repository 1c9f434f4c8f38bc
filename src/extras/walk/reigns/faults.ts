/** Makes the steps of replicas in a walk of reigns, and injects faults after those that store something. */
import type { ReplicaId } from "../../../sdk/core/ids.ts";
import { typeOf } from "../rounds.ts";
import type { ShortWalk } from "../short-walk.ts";
import type { Step } from "../step.ts";
import type { Habits } from "./habits.ts";
import type { Succession } from "./succession.ts";

const chance = {
  /** This share of the walks without disks has restarts. The others keep the state and the old replies that a restart would lose. */
  hasRestarts: 0.4,
  /** In this share of the walks, a given kind of step is followed by a fault. Rare steps, as in a recovery, thus get as many faults as common ones. */
  faultAtKind: 0.06,
  /** The fault cuts off the reign. Otherwise the replica only restarts, and a reply that did not wait for its disk still counts. */
  cutOff: 0.6,
  /** Likewise for a crash between two records of one step. It is higher, because only walks with disks can have it. */
  tearAtKind: 0.16,
  /** A restart reads a compacted journal, which is written by other code. */
  compacted: 0.3,
};

/** A sync may release a message to the replica itself, which then stores more. */
const maxSyncs = 10;

export class Faults {
  readonly hasDisks: boolean;
  readonly hasRestarts: boolean;
  readonly #short: ShortWalk;
  readonly #succession: Succession;
  readonly #habits: Habits;

  constructor(short: ShortWalk, succession: Succession, habits: Habits) {
    this.hasDisks = short.walk.settings.syncsAtOnce !== true;
    this.hasRestarts = this.hasDisks || short.is(chance.hasRestarts);
    this.#short = short;
    this.#succession = succession;
    this.#habits = habits;
  }

  /** Gives a replica an input, which may be a message of that `type`. If it stores something, the reign may end there. */
  *input(step: Step, replica: ReplicaId, type?: number): Generator<Step> {
    const [short, succession] = [this.#short, this.#succession];
    const { written, sent } = short.walk;
    const { reign } = succession;
    succession.effort++;
    yield step;
    const records = short.walk.written - written;
    if (records > 0) {
      reign.writers.add(replica);
      if (reign.proposing > 0) succession.knowledge.storedProposal(replica, reign.proposing);
      const role =
        replica === succession.leaders.at(-1) ? "leader" : succession.leaders.includes(replica) ? "deposed" : "";
      // Steps are of one kind if they have the same input and output, store as much, and are made in the same role.
      const kind = [type, short.sentSince(sent).map(typeOf).at(-1), Math.min(records, 3), role].join();
      const tears = this.hasDisks && records > 1 && short.is(this.#habits.risk(`tear ${type}`, chance.tearAtKind));
      if (tears || short.is(this.#habits.risk(kind, chance.faultAtKind))) {
        // Without restarts, ending the reign is the only fault.
        const cutsOff = (): boolean => !reign.mustDecide && (!this.hasRestarts || short.is(chance.cutOff));
        if (tears || cutsOff()) reign.isCutOff = true;
        const kept = records > 1 ? 1 + short.random.below(records - 1) : short.random.below(2);
        if (this.hasRestarts) return yield* this.restart(replica, kept);
      }
    }
    if (this.hasDisks && replica !== reign.slow) yield* this.sync(replica);
  }

  *sync(replica: ReplicaId): Generator<Step> {
    const node = this.#short.walk.nodes[replica]!;
    for (let left = maxSyncs; left > 0 && node.unsynced > 0; left--)
      yield { type: "sync", replica, records: node.unsynced };
  }

  /** The journal keeps that many of its unsynced `records`. The next quorum prefers the replica, because it may have forgotten something. */
  *restart(replica: ReplicaId, records = 0): Generator<Step> {
    const losesRecords = this.#short.walk.nodes[replica]!.unsynced > records;
    yield { type: "crash", replica, records };
    yield { type: "restart", replica, compacts: this.#short.is(chance.compacted) };
    yield* this.sync(replica);
    this.#succession.restarted(replica, losesRecords);
  }
}
