/**
 * Lets a replica of a short walk time out. Some protocols set a timer for the whole timeout. Others have a frequent tick, and count the
 * ticks or read the clock, so one timer is not enough to start an election.
 */
import { second, type ReplicaId } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import { typeOf } from "./rounds.ts";
import { never } from "./short-walk.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

/** This covers a timeout of 2 s with a tick of 10 ms. */
export const maxTicks = 200;

/** Ticks that send heartbeats cost more, so a walk waits through only this many, and only this share of the walks in turns does. */
export const maxHeartbeats = 30;
const patientShare = 0.25;

/** After many ticks, only the latest message of each type arrives, because the others would use up the exchange. */
export const keepLatestOfEachType = (flights: readonly Flight[]): void => {
  for (const alike of Map.groupBy(flights, (flight) => `${flight.to} ${typeOf(flight)}`).values())
    for (const flight of alike.slice(0, -1)) flight.heldIn = never;
};

export class Timeouts {
  readonly #walk: Walk;
  readonly #random: Random;
  /** Each becomes false once such a wait was in vain, because many protocols tick without ever starting an election. */
  #waitsThroughSilence = true;
  #waitsThroughHeartbeats: boolean | undefined;

  constructor(walk: Walk, random: Random) {
    this.#walk = walk;
    this.#random = random;
  }

  /** Time passes for all replicas, so no clock is wrong. */
  *of(replica: ReplicaId): Generator<Step> {
    const walk = this.#walk;
    const node = walk.nodes[replica]!;
    if (node.wait === Infinity) return;
    // Protocols without elections read the clock to see what is overdue, so for them at least a second passes.
    const time = walk.elected.length === 0 ? Math.max(node.wait, second) : node.wait;
    if (time > 0) yield { type: "wait", time };
    const { sent, written } = walk;
    yield { type: "timer", replica };
    const isWaiting = (): boolean => walk.written === written && node.wait < Infinity;
    if (this.#waitsThroughSilence && isWaiting() && walk.sent === sent) {
      yield { type: "ticks", replica, count: maxTicks, heartbeats: 0, messages: 0 };
      this.#waitsThroughSilence = !isWaiting() || walk.sent > sent;
    }
    if (isWaiting() && walk.sent > sent && walk.elected.at(-1) !== replica)
      yield* this.#heartbeats(replica, walk.sent - sent);
  }

  *#heartbeats(replica: ReplicaId, heartbeats: number): Generator<Step> {
    const walk = this.#walk;
    this.#waitsThroughHeartbeats ??= this.#random.unit() < patientShare;
    if (!this.#waitsThroughHeartbeats) return;
    const { sent, written } = walk;
    yield { type: "ticks", replica, count: maxTicks, heartbeats, messages: maxHeartbeats * heartbeats };
    // A deposed leader may not know that yet, and then sends its heartbeats for ever.
    this.#waitsThroughHeartbeats = walk.written > written || walk.elected.includes(replica);
    keepLatestOfEachType(walk.flights.slice(walk.flights.length - (walk.sent - sent)));
  }
}
