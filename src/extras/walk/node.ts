/** A node of a walk: the replicas on it, and the clock that they share. It passes each step on to those that it concerns. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { replicaOn, type GroupId, type NodeId } from "../../cluster/group/spec.ts";
import { WalkedReplica } from "./replica.ts";
import type { Walk } from "./walk.ts";

export class WalkedNode {
  readonly id: NodeId;
  /** The node's replica of each group, where it has one. */
  readonly byGroup: readonly (WalkedReplica | undefined)[];
  readonly replicas: readonly WalkedReplica[];
  up = false;
  readonly #walk: Walk;
  #incarnation = 0;
  /** How far the node's clock is ahead of the walk's. It is negative if the clock has run slow. */
  #ahead: Micros = 0;

  constructor(walk: Walk, id: NodeId) {
    this.#walk = walk;
    this.id = id;
    this.byGroup = walk.groups.map((group) => {
      const self = replicaOn(group.spec, id);
      return self < 0 ? undefined : new WalkedReplica(walk, this, group, self);
    });
    this.replicas = this.byGroup.filter((replica) => replica !== undefined);
  }

  get now(): Micros {
    const now = this.#walk.now + this.#ahead;
    // A time that was computed from a deadline is a double. V8 would box all of a protocol's times, and compile it again.
    return (now | 0) === now ? now | 0 : now;
  }

  /** The time until the node's next timer is due, or Infinity if none is set. */
  get wait(): Micros {
    return Math.max(0, this.#nextToFire().deadline - this.now);
  }

  /** The largest number of records that one of its journals has not synced. */
  get unsynced(): number {
    return this.replicas.reduce((most, { journal }) => Math.max(most, journal.unsynced), 0);
  }

  /** The commands that its replicas have executed since it started, or 0 while it is down. */
  get executedCommands(): number {
    return this.replicas.reduce((sum, { engine }) => sum + (engine?.executedCommands ?? 0), 0);
  }

  start(compacts: boolean): void {
    const { settings, layout } = this.#walk;
    const { seed, batch = 1, split, sharesTurns, mayBetray } = settings;
    const peers = layout.peersOf(this.id);
    const nearest = peers.map((_, distance) => (peers.indexOf(this.id) + distance) % peers.length);
    this.up = true;
    this.stepAll((replica) =>
      replica.start({ seed, batch, split, sharesTurns, nearest, incarnation: this.#incarnation, mayBetray }, compacts),
    );
    this.#walk.agents.started(this, this.#incarnation);
  }

  /** Each journal keeps up to `kept` of its unsynced records. */
  crash(kept: number): void {
    this.up = false;
    this.#incarnation++;
    for (const replica of this.replicas) replica.crash(Math.max(0, replica.journal.unsynced - kept));
    this.#walk.agents.crashed(this.id);
  }

  /** Fires the next timer. If it is not due yet, the node's clock jumps ahead. */
  fire(): void {
    this.#ahead += this.wait;
    this.step(this.#nextToFire().group.id, (replica) => replica.fire());
  }

  /** The node's clock has gained this much, or lost it if it is negative, in the time that has just passed. */
  drift(gain: Micros): void {
    this.#ahead += gain;
    for (const { lane } of this.replicas) this.#walk.trace?.drifted(lane, gain);
  }

  sync(records: number): void {
    this.stepAll((replica) => replica.journal.unsynced > 0 && replica.sync(records));
  }

  /** Compacts the journals of the replicas that can do so while they run. Returns false if there is none. */
  compact(): boolean {
    const able = this.replicas.filter(({ group }) => capabilitiesOf(group.spec.protocol).snapshots);
    for (const { group } of able) this.step(group.id, (replica) => replica.compact());
    return this.up && able.length > 0;
  }

  /** Makes a step of the node's replica of that group, and reports what it throws. Returns false if none is running. */
  step(group: GroupId, step: (replica: WalkedReplica) => unknown): boolean {
    const replica = this.byGroup[group];
    if (!this.up || replica === undefined) return false;
    try {
      step(replica);
    } catch (error) {
      replica.failed(error);
    }
    return true;
  }

  stepAll(step: (replica: WalkedReplica) => unknown): void {
    for (const { group } of this.replicas) this.step(group.id, step);
  }

  #nextToFire(): WalkedReplica {
    return this.replicas.reduce((a, b) => (b.deadline < a.deadline ? b : a));
  }
}
