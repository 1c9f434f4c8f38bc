/** Records who has led in a walk of reigns, how much each replica knows, and the state of the present reign. */
import { membersOf, type ReplicaId } from "../../../sdk/core/ids.ts";
import { quorumOf } from "../tolerance.ts";
import type { Walk } from "../walk.ts";

export class Reign {
  /** Such a reign gets a whole quorum, and only a crash between two records cuts it off, so that it can contradict an earlier one. */
  readonly mustDecide: boolean;
  /** This is the number of the reign whose proposals are being delivered, or 0 during the campaign. */
  proposing = 0;
  /** If this is true, nothing more is delivered in this reign. */
  isCutOff = false;
  /** These replicas have stored something in this reign. */
  readonly writers = new Set<ReplicaId>();
  /** If this is true, the replies to its candidate are held, and it ends without a timeout. */
  isDeaf = false;
  /** This is true once it has decided although fewer than a quorum have stored anything of it. */
  isThin = false;
  /** This replica's disk does not sync, and it crashes at the end of the reign. */
  slow: ReplicaId | undefined;

  constructor(mustDecide: boolean) {
    this.mustDecide = mustDecide;
  }
}

/** Knowledge is counted in reigns. These fractions order the replicas that have stored a proposal of the same reign. */
export const [leaderBonus, doubt] = [0.5, 0.25];

export class History {
  readonly members: readonly ReplicaId[];
  readonly quorum: number;
  /** This has the leader of each reign, or its candidate. Reigns are numbered from 1 on. */
  readonly leaders: ReplicaId[] = [];
  /** For each replica, this is the reign of the latest proposal that it has stored, or less if it may have lost that since. */
  readonly knowledge: number[];
  /** These replicas have restarted since the last reign began. */
  readonly restarted: ReplicaId[] = [];
  reign = new Reign(false);
  /** This is about the number of steps that replicas have made. */
  effort = 0;

  constructor({ operator, settings, nodes }: Walk) {
    this.members = membersOf(operator.members);
    this.quorum = quorumOf(settings.protocol, settings.options, this.members.length);
    this.knowledge = nodes.map(() => 0);
  }

  /** This is the number of the present reign. */
  get number(): number {
    return this.leaders.length;
  }

  leastKnowingFirst(replicas: readonly ReplicaId[]): ReplicaId[] {
    return replicas.toSorted((a, b) => this.knowledge[a]! - this.knowledge[b]!);
  }
}
