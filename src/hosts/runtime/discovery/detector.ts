/**
 * Decides which peers are down. A missing registration alone does not say so, because the peer may only have lost etcd,
 * or etcd its data. So the peer must also fail a probe.
 */
import type { NodeId } from "../../../cluster/group/spec.ts";

export interface DetectorHost {
  /** The time in ms. */
  now(): number;
  /** Returns null while etcd is unavailable. */
  isRegistered(node: NodeId): boolean | null;
  answers(node: NodeId): Promise<boolean>;
  /** The peer is down. This is repeated at growing intervals, because the election that it starts may fail. */
  down(node: NodeId, isFirst: boolean): void;
}

interface Outage {
  readonly since: number;
  /** The time of the latest probe that failed. */
  latest: number;
  nextHint: number;
}

export class Detector {
  readonly #host: DetectorHost;
  readonly #ttl: number;
  readonly #probing = new Set<NodeId>();
  readonly #outages = new Map<NodeId, Outage>();
  /** The peers whose latest probe has succeeded. */
  readonly #answering = new Set<NodeId>();

  constructor(host: DetectorHost, ttl: number) {
    this.#host = host;
    this.#ttl = ttl;
  }

  /** Returns for how many ms the peer is known to have been down, or null if it is not known to be down. */
  downFor(node: NodeId): number | null {
    const outage = this.#outages.get(node);
    return outage === undefined || this.#isStale(outage) ? null : outage.latest - outage.since;
  }

  isUp(node: NodeId): boolean {
    return this.#host.isRegistered(node) === true || this.#answering.has(node);
  }

  /** Call it for each peer after each read of etcd. */
  async check(node: NodeId): Promise<void> {
    const host = this.#host;
    if (host.isRegistered(node) === true) return this.#forget(node);
    if (this.#probing.has(node)) return;
    this.#probing.add(node);
    const answers = await host.answers(node);
    this.#probing.delete(node);
    if (answers || host.isRegistered(node) !== false) {
      this.#forget(node);
      if (answers) this.#answering.add(node);
      return;
    }
    const now = host.now();
    const earlier = this.downFor(node) === null ? undefined : this.#outages.get(node);
    const outage = earlier ?? { since: now, latest: now, nextHint: now };
    this.#answering.delete(node);
    this.#outages.set(node, outage);
    outage.latest = now;
    if (now < outage.nextHint) return;
    outage.nextHint = now + Math.max(this.#ttl / 5, now - outage.since);
    host.down(node, earlier === undefined);
  }

  #forget(node: NodeId): void {
    this.#outages.delete(node);
    this.#answering.delete(node);
  }

  /** The peer may have been up while this process was stopped or had no etcd, so a gap restarts the grace period. */
  #isStale({ latest }: Outage): boolean {
    return this.#host.now() - latest > 2 * this.#ttl;
  }
}
