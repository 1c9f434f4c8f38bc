/** Records who has led in a walk of reigns, how much each replica knows, and the state of the present reign. */
import { membersOf, type ReplicaId } from "../../../sdk/core/ids.ts";
import { quorumOf } from "../tolerance.ts";
import type { Walk } from "../walk.ts";
import { Knowledge } from "./knowledge.ts";

export class Reign {
  /** Such a reign gets a whole quorum, and only a crash between two records cuts it off, so that it can contradict an earlier one. */
  readonly mustDecide: boolean;
  /**
   * This is the number of the reign whose proposals are being delivered: its own, or an earlier one if a deposed leader goes on.
   * It is 0 during the campaign, and again once the reign ends.
   */
  proposing = 0;
  /** Once this is true, it stays true, and no fresh message is delivered in this reign. */
  isCutOff = false;
  /** These replicas have stored something in this reign. */
  readonly writers = new Set<ReplicaId>();
  /** If this is true, the replies to its candidate are held, and it ends without a timeout. It excludes `mustDecide`. */
  isDeaf = false;
  /** This is true once it has decided although fewer than a quorum have stored anything of it. */
  isThin = false;
  /** This replica's disk does not sync, and it crashes at the end of the reign. */
  slow: ReplicaId | undefined;

  constructor(mustDecide: boolean) {
    this.mustDecide = mustDecide;
  }
}

export class Succession {
  readonly members: readonly ReplicaId[];
  readonly quorum: number;
  readonly knowledge: Knowledge;
  /** This is the present reign. It is replaced only when it has ended, before the next leader is chosen. */
  reign = new Reign(false);
  /** This is about the number of steps that replicas have made. It only grows. */
  effort = 0;
  readonly #leaders: ReplicaId[] = [];
  readonly #restarted: ReplicaId[] = [];

  constructor({ operator, settings, nodes }: Walk) {
    this.members = membersOf(operator.members);
    this.quorum = quorumOf(settings.protocol, settings.options, this.members.length);
    this.knowledge = new Knowledge(nodes.length);
  }

  /** `leaders[n - 1]` is the leader of reign n, or its last candidate. Only the present reign's entry can change. */
  get leaders(): readonly ReplicaId[] {
    return this.#leaders;
  }

  /** This is the number of the present reign. Reigns are numbered from 1 on, so that none is taken for `fresh` in `Flight.heldIn`. */
  get number(): number {
    return this.#leaders.length;
  }

  /** Gives the present reign its number, and its leader or first candidate. */
  begin(leader: ReplicaId): void {
    this.#leaders.push(leader);
  }

  /** Another replica campaigns in the present reign, or has won it. */
  passTo(leader: ReplicaId): void {
    this.#leaders[this.number - 1] = leader;
  }

  restarted(replica: ReplicaId, hasLostRecords: boolean): void {
    if (hasLostRecords) return this.knowledge.lostRecords(replica);
    this.knowledge.restarted(replica);
    this.#restarted.push(replica);
  }

  /** Returns the replicas that have restarted with all their records since the last call. */
  takeRestarted(): ReplicaId[] {
    return this.#restarted.splice(0);
  }
}
