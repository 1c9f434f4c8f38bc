/**
 * Draws a short walk in which the replicas recover one request in turns. Each quorum leaves out the replica that acted last, because
 * that one knows most. Recoveries that are cut off alternate with complete ones, which must respect what the former have left behind.
 */
import { calm, Contest } from "./contest.ts";
import { never } from "./short-walk.ts";
import type { Step } from "./step.ts";

const chance = {
  /** The proposal is lost, so that the others hear of the request only from a recovery. */
  lostProposal: 0.5,
  /** The phases of a recovery may go to different quorums in this share of the walks. */
  changesPeers: 0.5,
};

/** In those walks, each phase does so with this probability. */
const otherPeer = 0.4;

/** These are values of `Exchange.writes`. They end a turn in about its first phase, in its second, or with its decision. */
const early = [1, 2];
const midway = [1, 2, 2, 3];
const complete = [9];
const earlyOrComplete = [1, 9];
const turns = [early, midway, complete, early, earlyOrComplete, complete];

/** A failure detector may need several timeouts before a recovery begins. */
const timeouts = 4;

export class Recoveries extends Contest {
  *steps(): Generator<Step> {
    this.rates = {
      ...calm,
      otherPeer: this.is(chance.changesPeers) ? otherPeer : 0,
      withoutDecider: 1,
      unannounced: 1,
    };
    for (const writes of turns) {
      const isFirst = this.actor === null;
      const reach = this.reach(this.actor);
      this.actor = reach[0]!;
      if (isFirst) yield this.request(this.actor);
      if (!isFirst || this.is(chance.lostProposal)) for (const flight of this.walk.flights) flight.heldIn = never;
      yield* this.exchange({ reach, writes: this.of(writes), timeouts, endsEarly: true });
    }
  }
}
