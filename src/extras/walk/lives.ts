/**
 * Draws a short walk in which a replica that reads restarts several times. A read beside the log leaves no record, so only its
 * number tells the replies to it from those of an earlier life. Each life therefore follows three rules:
 *
 * 1. What the replica sends for its last requests arrives only after its restart.
 * 2. The others then serve every client without it, so that their replies to those requests become stale.
 * 3. Those replies arrive just after its next requests.
 *
 * It also falls behind in each life, and must catch up in the next.
 */
import { membersOf, type ReplicaId } from "../../sdk/core/ids.ts";
import { shuffled } from "../../sdk/core/random.ts";
import { late } from "./contest.ts";
import { fresh, ShortWalk } from "./short-walk.ts";
import type { Step } from "./step.ts";
import { Timeouts } from "./timeouts.ts";

/** The first life leaves no old replies, and the numbers of the second may differ from those of a fresh replica. */
const lives = 3;

export class Lives extends ShortWalk {
  readonly #timeouts = new Timeouts(this.walk, this.random);

  *steps(): Generator<Step> {
    const { walk } = this;
    const [reader, ...others] = shuffled(membersOf(walk.operator.members), this.random) as [ReplicaId, ...ReplicaId[]];
    for (let left = lives; left > 0; left--) {
      yield* this.#catchUp(reader);
      // The old requests come first, because their replies must be older than the writes.
      yield* this.arrivals(({ to }) => to !== reader);
      for (const client of walk.clients.keys()) yield { type: "request", client, replica: this.of(others) ?? reader };
      yield* this.arrivals(({ to }) => to !== reader);
      for (const client of walk.clients.keys()) yield { type: "request", client, replica: reader };
      yield* this.arrivals(({ to }) => to === reader);
      yield* this.serveAgents(others);
      for (const flight of walk.flights) if (flight.heldIn === fresh) flight.heldIn = late;
      yield* this.restart(reader);
    }
  }

  /** A follower may learn who leads only from the next heartbeat. */
  *#catchUp(reader: ReplicaId): Generator<Step> {
    yield* this.arrivals(({ heldIn }) => heldIn === fresh);
    yield* this.#timeouts.of(this.walk.elected.at(-1) ?? reader);
    yield* this.arrivals(({ heldIn }) => heldIn === fresh);
  }
}
