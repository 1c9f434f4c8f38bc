/** Applies the topology's delays, packet loss and a scenario's link faults to a node's outgoing frames. */
import type { Micros } from "../../../sdk/core/ids.ts";
import { Layout } from "../../../cluster/group/layout.ts";
import { nodesIn } from "../nodes.ts";
import { createRandom } from "../../../sdk/core/random.ts";
import { bucketsOf, createHistogram } from "../../../cluster/measure/histograms.ts";
import { record } from "../../../cluster/measure/latency.ts";
import type { LinkTime, LossyUsage } from "../../../cluster/measure/usage.ts";
import { healthy, type LinkCondition } from "../../../cluster/network/condition.ts";
import { packetLossBetween, type PacketLoss } from "../../../cluster/network/packet-loss.ts";
import { ClientPath, Path, takeLossyUsage } from "../../../cluster/network/path.ts";
import { microsPerByte, oneWay } from "../../../cluster/network/topology.ts";
import type { FrameQueue } from "../../transport/frames.ts";
import { Shaper } from "../../transport/shaper.ts";
import { phase, type Phase } from "./phase.ts";
import type { Report } from "./reports.ts";
import type { ReplicaSettings } from "./settings.ts";

/** A link with more than this many bytes in flight is treated as broken. */
export const shapingLimit = 64 * 2 ** 20;

interface Lane {
  readonly to: number;
  readonly site: number;
  readonly shaper: Shaper;
  readonly path: Path;
}

/**
 * There is one lane for each pair of sites whose link is delayed or impaired. A load is at all sites at once, so it has
 * a lane to each replica for each site of its clients. Replies queue with their node's other frames to that site. Requests
 * cannot, because another thread sends them.
 */
export class Shaping {
  readonly #self: number;
  readonly #settings: ReplicaSettings;
  readonly #layout: Layout;
  readonly #lanes: Lane[] = [];
  /** See `#indexOf`. */
  readonly #byIndex: (Lane | undefined)[] = [];
  /** The time by which frames were released later than they were due. */
  readonly #lateness = createHistogram();
  #measuring = false;
  /** How long the link to each replica was busy with what was sent in the measured window. */
  #transmitting: Micros[] = [];
  /** This does the same for the requests of a load. */
  #requests: LinkTime[] = [];
  #lossy: LossyUsage[] = [];

  constructor(self: number, settings: ReplicaSettings) {
    const { replicas } = settings;
    this.#self = self;
    this.#settings = settings;
    const layout = (this.#layout = new Layout(settings));
    for (let to = 0; to < nodesIn(settings); to++) {
      const holdReplicas = Math.max(self, to) < layout.nodes;
      if (to === self || (holdReplicas && !layout.areLinked(self, to))) continue;
      const sites = holdReplicas ? 1 : replicas;
      for (let site = 0; site < sites; site++)
        if (this.#delay(to, site) > 0 || this.#perByte(to, site) > 0 || this.#packetLoss(to, site) !== null)
          this.#laneTo(to, site);
    }
  }

  /** Returns undefined if these frames are not shaped. `site` is that of the client at either end. */
  frames(to: number, site: number): FrameQueue | undefined {
    return this.#byIndex[this.#indexOf(to, site)]?.shaper.frames;
  }

  /** The time at which the next frames are due, or Infinity if none are in flight. */
  get next(): Micros {
    let next = Infinity;
    for (const { shaper } of this.#lanes) next = Math.min(next, shaper.next);
    return next;
  }

  isCut(to: number): boolean {
    return this.#byIndex[this.#indexOf(to, 0)]?.shaper.condition.cut ?? false;
  }

  /** Sets a link's condition. Returns true if that ends a cut, during which frames were lost. */
  impose({ to, condition }: LinkCondition): boolean {
    const { nodes, sites } = this.#layout;
    if (condition.delay > 0 && this.#carriesClients(to, this.#self))
      for (let load = nodes; load < nodesIn(this.#settings); load++) this.#laneTo(load, sites[to]!);
    const { shaper } = this.#laneTo(to, 0);
    const wasCut = shaper.condition.cut;
    shaper.condition = condition;
    return wasCut && !condition.cut;
  }

  /** Gives a load's requests the delays of these links of a node. */
  delayRequests(from: number, links: readonly LinkCondition[]): void {
    const site = this.#layout.sites[from]!;
    for (const {
      to,
      condition: { delay },
    } of links)
      if (this.#carriesClients(from, to) && (delay > 0 || this.frames(to, site) !== undefined))
        this.#laneTo(to, site).shaper.condition = { ...healthy, delay };
  }

  /** Ends a turn: takes in its frames, and passes those that are due to `out`. Calls `lost` for an overfull link. */
  flush(now: Micros, out: (to: number) => FrameQueue, lost: (to: number, reason: string) => void): void {
    for (const { to, shaper } of this.#lanes) {
      shaper.send(now);
      if (shaper.next <= now) shaper.release(now, out(to), this.#late);
      if (shaper.length <= shapingLimit) continue;
      this.clear(to);
      lost(to, `${shapingLimit / 2 ** 20} MiB under way`);
    }
  }

  /** Passes on all frames in flight, whether they are due or not. */
  finish(out: (to: number) => FrameQueue): void {
    for (const { to, shaper } of this.#lanes) shaper.release(Infinity, out(to), () => {});
  }

  /** Drops the frames in flight on a link that broke. */
  clear(to: number): void {
    for (const lane of this.#lanes) if (lane.to === to) lane.shaper.clear();
  }

  enter(entered: Phase): void {
    this.#measuring = entered === phase.measure;
    if (this.#measuring) for (const { path } of this.#lanes) path.transmitting = 0;
    const lossy = takeLossyUsage(this.#lanes.map(({ path }) => path));
    if (entered !== phase.drain) return;
    this.#lossy = lossy;
    if (this.#self >= this.#layout.nodes) {
      this.#requests = this.#lanes.flatMap(({ to, site, path }) => {
        const from = path.transmitting === 0 ? undefined : this.#layout.peerAt(to, site);
        return from === undefined ? [] : [{ from, to, time: path.transmitting }];
      });
      return;
    }
    this.#transmitting = Array.from(
      { length: this.#layout.nodes },
      (_, replica) => this.#lanes.find(({ to }) => to === replica)?.path.transmitting ?? 0,
    );
  }

  report(): Report {
    return {
      type: "lateness",
      histogram: bucketsOf(this.#lateness),
      transmitting: this.#transmitting,
      requests: this.#requests,
      lossy: this.#lossy,
    };
  }

  readonly #late = (by: Micros): void => {
    if (this.#measuring) record(this.#lateness, by);
  };

  /** Returns whether the clients beside `peer` use its links with `node`. */
  #carriesClients(peer: number, node: number): boolean {
    const { sites } = this.#layout;
    return sites[peer] !== sites[node] && this.#layout.peerAt(node, sites[peer]!) === peer;
  }

  #laneTo(to: number, site: number): Lane {
    return (this.#byIndex[this.#indexOf(to, site)] ??= this.#open(to, site));
  }

  #open(to: number, site: number): Lane {
    const layout = this.#layout;
    const random = createRandom(this.#settings.seed, `link ${this.#self}.${to}.${site}`);
    const peer = this.#self < layout.nodes && to >= layout.nodes ? layout.peerAt(this.#self, site) : undefined;
    const path =
      peer === undefined
        ? new Path(this.#delay(to, site), random, 0, this.#perByte(to, site), this.#packetLoss(to, site))
        : new ClientPath(this.#laneTo(peer, 0).path, random);
    const lane = { to, site, shaper: new Shaper(path, layout.manager === null ? 0 : 1), path };
    this.#lanes.push(lane);
    return lane;
  }

  #delay(to: number, site: number): Micros {
    const { topology } = this.#settings;
    const { sites } = this.#layout;
    return topology === null ? 0 : oneWay(topology, sites[this.#self] ?? site, sites[to] ?? site);
  }

  #perByte(to: number, site: number): number {
    const { topology } = this.#settings;
    const { sites } = this.#layout;
    return topology === null ? 0 : microsPerByte(topology, sites[this.#self] ?? site, sites[to] ?? site);
  }

  #packetLoss(to: number, site: number): PacketLoss | null {
    const { topology, packetLoss } = this.#settings;
    const { sites } = this.#layout;
    return packetLossBetween(topology, sites[this.#self] ?? site, sites[to] ?? site, packetLoss);
  }

  #indexOf(to: number, site: number): number {
    return to * this.#settings.replicas + site;
  }
}
