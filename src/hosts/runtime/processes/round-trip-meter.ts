/**
 * Measures the round trips on a node's connections to the nodes with lower numbers. A ping is an empty frame, which no
 * message is. The node with the lower number sends it back, so neither its replica nor its clients see one.
 */
import type { Endpoint } from "../../transport/tcp/endpoint.ts";

/** Each peer gets this many pings, this many ms apart, so that one pause of a process does not delay them all. */
const [pings, interval] = [8, 60];
/** A peer that has not answered within this many ms leaves a gap. */
export const roundTripLimit = 1500;

export class RoundTripMeter {
  readonly #endpoint: Pick<Endpoint, "frames" | "flushTo" | "linked">;
  readonly #self: number;
  /** For each peer, what awaits the answers to its open pings. A connection keeps their order. */
  readonly #open = new Map<number, (() => void)[]>();

  constructor(endpoint: Pick<Endpoint, "frames" | "flushTo" | "linked">, self: number) {
    this.#endpoint = endpoint;
    this.#self = self;
  }

  /** Resolves to the shortest round trip in ms to each peer that has answered. Queues and busy CPUs only add to it. */
  async measure(peers: readonly number[]): Promise<Map<number, number>> {
    const all = peers.map((peer) => ({ peer, sent: 0, trips: [] as number[] }));
    for (let waited = 0; waited < roundTripLimit && all.some(({ trips }) => trips.length < pings); waited += interval) {
      for (const one of all.filter(({ peer, sent }) => sent < pings && this.#endpoint.linked(peer))) {
        const sentAt = performance.now();
        one.sent++;
        const answered = (): void => void one.trips.push(performance.now() - sentAt);
        this.#open.set(one.peer, [...(this.#open.get(one.peer) ?? []), answered]);
        this.#send(one.peer);
      }
      await new Promise((resolve) => setTimeout(resolve, interval));
    }
    return new Map(all.flatMap(({ peer, trips }) => (trips.length === 0 ? [] : [[peer, Math.min(...trips)] as const])));
  }

  onPing(peer: number): void {
    if (peer > this.#self) this.#send(peer);
    else this.#open.get(peer)?.shift()?.();
  }

  /** A new connection does not answer the pings of the old one. */
  forget(peer: number): void {
    this.#open.delete(peer);
  }

  #send(peer: number): void {
    this.#endpoint.frames(peer).push(new Uint8Array(0), 0);
    this.#endpoint.flushTo(peer);
  }
}
