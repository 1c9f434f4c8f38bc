/** Helpers for the walks that run in rounds, in each of which all messages to some replicas arrive. */
import { second, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** Draws a request of `client`. Where requests share commands, other clients often send theirs in the same frame. */
export const requestOf = ({ settings, clients }: Walk, random: Random, client: number, replica: ReplicaId): Step => {
  if (settings.batch === undefined) return { type: "request", client, replica };
  const count = random.below(2) * random.below(Math.min(clients.length, 2 * settings.batch));
  const others = Array.from({ length: count }, (_, i) => (client + 1 + i) % clients.length);
  return { type: "request", client, replica, others, held: random.below(4) === 0 };
};

/** Returns the index of a message among those in flight on its link, or -1 if it is gone. */
export const indexOnLink = ({ flights }: Walk, flight: Flight): number => {
  let place = 0;
  for (const other of flights) {
    if (other === flight) return place;
    if (other.from === flight.from && other.to === flight.to) place++;
  }
  return -1;
};

/** Returns the message's first byte, which is its tag. */
export const typeOf = ({ frame }: Flight): number => frame.bytes[frame.start]!;

/** Delivers to one of the `receivers` after the other, each in the order of `arriving`. */
export function* deliver(walk: Walk, arriving: readonly Flight[], receivers: readonly ReplicaId[]): Generator<Step> {
  const turn = ({ to }: Flight): number => receivers.indexOf(to);
  for (const flight of arriving.toSorted((a, b) => turn(a) - turn(b))) {
    const place = indexOnLink(walk, flight);
    // Its link may have broken meanwhile, or its receiver crashed.
    if (place >= 0) yield { type: "message", from: flight.from, to: flight.to, place };
  }
}

/**
 * Fires a replica's next timer, due or not. Protocols without elections tick often and read the clock to see what is
 * overdue, so for them a second passes first. Otherwise the tick would find nothing to do, and no recovery would begin.
 */
export function* timeout(walk: Walk, replica: ReplicaId): Generator<Step> {
  if (walk.elected.length === 0) yield { type: "wait", time: second };
  yield { type: "timer", replica };
}
