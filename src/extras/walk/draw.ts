/**
 * Draws the steps of a long walk one by one. Each walk first draws its own rates: much reordering or little, fast disks
 * or slow ones, many elections or few. It runs in phases, in most of which only some replicas take part, while messages
 * to and from the others wait. So a message can be several elections late, and a replica can miss all that happens
 * meanwhile. A phase ends early when no message can arrive.
 */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import { hasReplica, type ReplicaId } from "../../sdk/core/ids.ts";
import type { FaultKind } from "../../sdk/core/protocol.ts";
import type { Random } from "../../sdk/core/random.ts";
import { nextMembers } from "./other-members.ts";
import { indexOnLink, requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import type { Flight, Walk } from "./walk.ts";

export class Draw {
  readonly #walk: Walk;
  readonly #random: Random;
  readonly #excludes: readonly FaultKind[];
  readonly #all: readonly ReplicaId[];
  /** The mean number of steps in a phase. */
  readonly #length: number;
  /** These are shares of all steps. */
  readonly #crashes: number;
  readonly #links: number;
  readonly #compactions: number;
  readonly #changes: number;
  /**
   * The share of syncs among the remaining steps, which otherwise concern a message. Then the shares of messages that
   * are picked at random instead of in order, lost, duplicated and held back.
   */
  readonly #syncs: number;
  readonly #any: number;
  readonly #lost: number;
  readonly #again: number;
  readonly #late: number;
  /** With more messages in flight than this, each one that is picked is lost. */
  readonly #maxInFlight: number;

  #steps = 0;

  // The remaining fields describe the current phase.
  #left = 0;
  #awake: readonly ReplicaId[] = [];
  /** Half of the timers that fire are this replica's. */
  #eager: ReplicaId = 0;
  #timers = 0;
  #requests = 0;
  /** These messages of the previous phase are to be lost. */
  #dropped: Flight[] = [];

  /** `nodes` are those of one group. By default the steps concern all nodes. */
  constructor(walk: Walk, random: Random, excludes: readonly FaultKind[], nodes?: readonly ReplicaId[]) {
    const of = (...choices: readonly number[]): number => choices[random.below(choices.length)]!;
    this.#walk = walk;
    this.#random = random;
    this.#excludes = excludes;
    this.#all = nodes ?? [...walk.nodes.keys()];
    this.#length = of(20, 100, 2000);
    this.#crashes = of(0, 0.002, 0.01);
    this.#links = of(0, 0.005);
    this.#compactions = capabilitiesOf(walk.settings.protocol).snapshots ? 0.01 : 0;
    this.#syncs = of(0.05, 0.2, 0.5);
    this.#any = of(0.02, 0.2, 0.6, 1);
    this.#lost = excludes.includes("loss") ? 0 : of(0, 0.03, 0.2);
    this.#again = excludes.includes("duplicate") ? 0 : of(0, 0.05);
    this.#late = of(0, 0.05, 0.3);
    this.#maxInFlight = of(12, 40, 150);
    // The operator acts on the first group.
    this.#changes = (walk.settings.spares ?? 0) > 0 && this.#all[0] === 0 ? of(0.004, 0.02) : 0;
  }

  /** Returns null if the step that was drawn is impossible now. */
  next(): Step | null {
    this.#steps++;
    if (this.#left-- <= 0) this.#begin();
    const dropped = this.#dropped.pop();
    if (dropped !== undefined) return this.#message(dropped, "loss");
    let draw = this.#random.unit();
    if ((draw -= this.#timers) < 0) return this.#timer();
    if ((draw -= this.#crashes) < 0)
      return {
        type: "crash",
        replica: this.#all[this.#random.below(this.#all.length)]!,
        records: this.#random.below(2) * this.#random.below(8),
      };
    if ((draw -= restarts) < 0) return this.#restart();
    if ((draw -= this.#compactions) < 0) return { type: "compact", replica: this.#replica() };
    if ((draw -= this.#requests) < 0)
      return requestOf(this.#walk, this.#random, this.#random.below(this.#walk.clients.length), this.#member());
    if ((draw -= this.#links) < 0) return this.#link();
    if ((draw -= this.#changes) < 0)
      return { type: "change", replica: this.#member(), members: nextMembers(this.#walk, this.#random) };
    if (this.#random.unit() < this.#syncs)
      return { type: "sync", replica: this.#replica(), records: 1 + this.#random.below(4) };
    const free = this.#free();
    if (free.length === 0) {
      this.#left = 0;
      return null;
    }
    const isLost =
      this.#random.unit() < this.#lost || (free.length > this.#maxInFlight && !this.#excludes.includes("loss"));
    const any = isLost || this.#random.unit() < this.#any;
    const drawn = free[any ? this.#random.below(free.length) : 0]!;
    if (isLost || this.#random.unit() >= this.#late) return this.#message(drawn, isLost ? "loss" : "message");
    // The delay is log-uniform, so it is a few steps as often as most of the walk.
    drawn.waitsUntil = this.#steps + Math.round(longest ** this.#random.unit());
    return null;
  }

  #begin(): void {
    const { flights } = this.#walk;
    const random = this.#random;
    const all = this.#all;
    if (this.#lost > 0 && random.below(4) === 0) this.#dropped = flights.filter(() => random.below(8) > 0);
    this.#left = random.below(2 * this.#length);
    const share = random.below(3) === 0 ? 1 : random.unit();
    const awake = all.filter(() => random.unit() <= share);
    this.#awake = awake.length === 0 ? all : awake;
    this.#eager = this.#awake[random.below(this.#awake.length)]!;
    this.#timers = [0.002, 0.01, 0.04, 0.1][random.below(4)]!;
    this.#requests = [0, 0.06][random.below(2)]!;
  }

  /**
   * Returns the messages that may arrive now. Those to a crashed replica wait for it, since delivery would only lose
   * them.
   */
  #free(): Flight[] {
    const { nodes, flights } = this.#walk;
    const isAwake = new Uint8Array(nodes.length);
    for (const replica of this.#awake) isAwake[replica] = 1;
    return flights.filter(
      ({ from, to, waitsUntil }) =>
        isAwake[from] === 1 && isAwake[to] === 1 && nodes[to]!.up && waitsUntil <= this.#steps,
    );
  }

  #replica(): ReplicaId {
    return this.#awake[this.#random.below(this.#awake.length)]!;
  }

  /** Returns a member that takes part in the phase, as clients would choose, or any such replica if no member does. */
  #member(): ReplicaId {
    const members = this.#awake.filter((replica) => hasReplica(this.#walk.operator.members, replica - this.#all[0]!));
    return members.length === 0 ? this.#replica() : members[this.#random.below(members.length)]!;
  }

  #timer(): Step | null {
    const replica = this.#random.below(2) === 0 ? this.#eager : this.#replica();
    const isEarly = this.#walk.nodes[replica]!.wait > 0;
    return isEarly && this.#excludes.includes("clock") ? null : { type: "timer", replica };
  }

  #restart(): Step | null {
    const replica = this.#awake.find((each) => !this.#walk.nodes[each]!.up);
    return replica === undefined ? null : { type: "restart", replica, compacts: this.#random.below(2) === 0 };
  }

  #link(): Step | null {
    const [a, b] = [this.#replica(), this.#replica()];
    return a === b ? null : { type: "link", between: [a, b], up: this.#walk.isBroken(a, b) };
  }

  /** If the protocol excludes reordering, the link's oldest message is taken instead. */
  #message(drawn: Flight, type: "message" | "loss"): Step | null {
    const { from, to } = drawn;
    const place = this.#excludes.includes("reorder") ? 0 : indexOnLink(this.#walk, drawn);
    if (place < 0) return null;
    if (type === "loss") return { type, from, to, place };
    const again = this.#again > 0 && this.#random.unit() < this.#again;
    return again ? { type, from, to, place, again } : { type, from, to, place };
  }
}

/** This is a share of all steps. */
const restarts = 0.02;
/** The most steps for which a message is held back. */
const longest = 1000;
