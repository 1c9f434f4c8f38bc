/** Models how TCP repairs the loss of a packet. docs/inputs.md#packet-loss says what the model leaves out. */
import { second, type Micros } from "../../sdk/core/ids.ts";
import type { Random } from "../../sdk/core/random.ts";
import type { LossyUsage } from "../measure/usage.ts";
import { roundTrip, type Topology } from "./topology.ts";

export interface PacketLoss {
  /** The probability that a transmission is lost, whether it is the first or a later one. */
  readonly share: number;
  readonly roundTrip: Micros;
  /** Makes each message one packet, whatever its size, as old fuzz cases need. */
  readonly perMessage?: boolean;
}

/** At 1 no message would ever arrive, and real connections break long before that. */
export const maxPacketLoss = 0.5;

/** The payload of a TCP segment with timestamps, in an Ethernet frame. */
const packetBytes = 1448;

/**
 * The acknowledgement of a later packet reveals the loss after a round trip (RACK, RFC 8985). Linux may wait up to a quarter more,
 * in case the packets were only reordered, and the model takes the middle.
 */
const recoveryOf = (roundTripTime: Micros): Micros => Math.round((9 * roundTripTime) / 8);

/**
 * Returns the packets that CUBIC gets through in a round trip. That is Reno's window (Mathis et al., 1997), unless its own is
 * larger, as on long links with little loss (RFC 9438, section 5.1).
 */
const windowAt = ({ share, roundTrip: roundTripTime }: PacketLoss): number =>
  Math.max(1.22 / Math.sqrt(share), 1.054 * (roundTripTime / second / share) ** 0.75);

/** Returns null if nothing is lost, as within a site. */
export const packetLossBetween = (topology: Topology | null, from: number, to: number, share = 0): PacketLoss | null =>
  topology === null || share === 0 || from === to ? null : { share, roundTrip: roundTrip(topology, from, to) };

/** Cuts what one direction of a connection sends into packets, and loses some. What leaves at one instant shares its packets. */
export class Packets {
  readonly #loss: PacketLoss;
  readonly #random: Random;
  /** When the latest packet left, the bytes that still fit into it, and how late it is. */
  #sentAt: Micros = -Infinity;
  #room = 0;
  #delay: Micros = 0;
  /** The packets that left at that instant. */
  #atOnce = 0;
  #used = { packets: 0, bytes: 0, lone: 0 };

  constructor(loss: PacketLoss, random: Random) {
    this.#loss = loss;
    this.#random = random;
  }

  /** Returns the time from a message's first transmission to that of the last of its packets to get through. */
  send(at: Micros, bytes: number): Micros {
    const { roundTrip: roundTripTime, perMessage } = this.#loss;
    if (perMessage === true) return this.#drawDelay();
    if (at > this.#sentAt) {
      if (at - this.#sentAt >= roundTripTime) this.#used.lone += this.#atOnce;
      [this.#sentAt, this.#room, this.#atOnce] = [at, 0, 0];
    }
    this.#used.bytes += bytes;
    let delay = this.#room > 0 ? this.#delay : 0;
    // A notice, whose size is not counted, needs a packet too.
    for (this.#room -= Math.max(1, bytes); this.#room < 0; this.#room += packetBytes) {
      this.#used.packets++;
      this.#atOnce++;
      this.#delay = this.#drawDelay();
      delay = Math.max(delay, this.#delay);
    }
    return delay;
  }

  /** Keeps later messages out of the packets of a connection that has broken. */
  clear(): void {
    this.#room = 0;
  }

  /** Returns the usage since the last call. */
  takeUsage(): LossyUsage {
    const { packets, bytes, lone } = this.#used;
    this.#used = { packets: 0, bytes: 0, lone: 0 };
    return { packets, lone, needed: (bytes / packetBytes / windowAt(this.#loss)) * this.#loss.roundTrip };
  }

  #drawDelay(): Micros {
    let losses = 0;
    while (this.#random.unit() < this.#loss.share) losses++;
    return losses * recoveryOf(this.#loss.roundTrip);
  }
}
