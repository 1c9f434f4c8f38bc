/**
 * Injects faults and membership changes into a running service on request, and restarts replicas that were killed from
 * outside.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { capabilitiesOf } from "../core/capabilities.ts";
import { hasReplica, membersOf, replicaSetOf, second, type ReplicaId, type ReplicaSet } from "../core/ids.ts";
import type { Protocol } from "../core/protocol.ts";
import { missingQuorum, quorumsOf, type Quorums } from "../faults/quorums.ts";
import { changesMembers, type Fault } from "../faults/scenario.ts";
import { healthy, type LinkCondition } from "../network/condition.ts";
import { Layout } from "../group/layout.ts";
import { LiveFaults } from "../runtime/coordinator/live-faults.ts";
import { LiveOperator } from "../runtime/coordinator/operator.ts";
import { membersAtFirst } from "../runtime/node/members.ts";
import { shapeOf, type ClusterConfig } from "../runtime/processes/config.ts";
import type { Links } from "./gateway/links.ts";
import type { LocalNodes } from "./local-nodes.ts";
import type { Monitor } from "./monitor.ts";
import { Refusal } from "./refusal.ts";

const ofProcesses = ["crash", "restart", "pause"] as const;
const ofLinks = ["cut", "isolate", "only", "partition", "delay", "loss", "duplicate", "reorder", "heal"] as const;
const ofMembers = ["members", "add", "remove", "replace"] as const;

/** A replica that a signal has ended restarts after this many ms. */
const restartDelay = 1000;

/** Replicas report their links a few times a second, so a change right after a heal is checked again, after these ms. */
const quorumRetries = [200, 200, 200, 400];

/** A refusal that `force` overrides. The page offers to do so. */
class Forceable extends Refusal {
  constructor(reason: string, allowed: string) {
    super("conflict", `${reason}; ${allowed}, or ?force=true`, { forceable: true });
  }
}

class NoQuorum extends Forceable {}

/**
 * Also heals links that it believes to be healthy, because another gateway or an earlier incarnation of this one may
 * have broken them.
 */
class SharedFaults extends LiveFaults {
  override healLink(from: ReplicaId, to: ReplicaId): void {
    this.impair(from, to, healthy);
    super.healLink(from, to);
  }
}

export class Controls {
  /** The kinds of step that this cluster supports. */
  readonly allowed: readonly Fault["type"][];
  readonly #protocol: Protocol;
  readonly #links: Links;
  readonly #nodes: LocalNodes;
  readonly #monitor: Monitor;
  readonly #quorums: Quorums;
  #operator: LiveOperator;
  /** Whether the step that is being injected is forced. */
  #force = false;
  readonly #faults: LiveFaults;
  /** The conditions of each replica's outgoing links, by receiver. They are sent again when the replica restarts. */
  readonly #conditions: readonly Map<ReplicaId, LinkCondition>[];

  constructor(config: ClusterConfig, protocol: Protocol, links: Links, nodes: LocalNodes, monitor: Monitor) {
    const { replicas } = links;
    const { excludes } = capabilitiesOf(protocol);
    const isLocal = replicas.some((replica) => nodes.processOf(replica) !== null);
    this.allowed = [
      ...ofProcesses.filter((type) => isLocal && (type !== "restart" || config.durability !== "none")),
      ...ofLinks.filter((type) => !excludes.some((excluded) => excluded === type)),
      ...(capabilitiesOf(protocol).changesMembers ? ofMembers : []),
    ];
    this.#protocol = protocol;
    this.#links = links;
    this.#nodes = nodes;
    this.#monitor = monitor;
    this.#conditions = replicas.map(() => new Map());
    this.#quorums = quorumsOf(protocol, replicas.length, config.protocolOptions);
    this.#operator = this.#newOperator(membersAtFirst({ replicas: replicas.length, spares: config.spares }).members);
    const cluster = { impose: this.#impose, setHealthy: () => {}, machines: nodes };
    this.#faults = new SharedFaults({ steps: [], excludes }, new Layout(shapeOf(config)), cluster, () => ({
      get wanted(): ReplicaSet {
        return monitor.members;
      },
      want: (to) => this.#change(to),
    }));
    this.#faults.onFault = (fault) => monitor.overview.injecting(fault);
    this.#listen();
  }

  /** This is true while a membership change is in progress. */
  get isChanging(): boolean {
    return this.#operator.busy;
  }

  /** Rejects with a `Refusal` if it has done nothing. `force` applies to membership changes. */
  async submit(fault: Fault, force: boolean): Promise<void> {
    for (const delay of quorumRetries) {
      try {
        return this.#inject(fault, force);
      } catch (error) {
        if (!(error instanceof NoQuorum)) throw error;
      }
      await sleep(delay);
    }
    this.#inject(fault, force);
  }

  /** Heals all links and ends all pauses, because replicas that outlive this service would keep them. */
  stop(): void {
    this.#faults.end();
    this.#faults.stop();
    this.#operator.stop();
  }

  #inject(fault: Fault, force: boolean): void {
    if (!this.allowed.includes(fault.type))
      throw new Refusal("conflict", `${fault.type}: ${this.#whyNot(fault)}; allowed: ${this.allowed.join(", ")}`);
    if (fault.type === "crash" && fault.unsynced !== undefined)
      throw new Refusal("conflict", "crash: a service does not cut its own power; allowed without unsynced");
    const { leader } = this.#monitor.view;
    if (leader !== null) this.#faults.led(leader);
    if (fault.type === "crash" || fault.type === "restart" || fault.type === "pause")
      this.#requireLocal(fault.replica === "leader" ? this.#faults.leader : fault.replica);
    this.#force = force;
    this.#faults.inject(fault);
  }

  #newOperator(members: ReplicaSet): LiveOperator {
    const links = this.#links;
    return new LiveOperator(links.replicas, { members, changes: 0 }, 2 * second, {
      reachable: (replica) => links.isResponsive(replica),
      ask: (replica, change) => links.send(replica, { type: "members", change }),
      changeCompleted: () => {},
    });
  }

  #listen(): void {
    this.#links.on("linked", (replica, up) => {
      if (!up) return this.#operator.lost(replica);
      this.#faults.restarted(replica);
      const links = [...this.#conditions[replica]!.values()];
      if (links.length > 0) this.#links.send(replica, { type: "conditions", links });
    });
    this.#links.on("received", (_, message) => {
      if (message.type === "reply") this.#operator.replied(message);
      if (message.type === "state") this.#operator.membersChanged(message.state.members, message.state.changes);
    });
    this.#nodes.on("ended", (replica, code) => {
      if (replica >= this.#conditions.length) return;
      this.#faults.lost(replica);
      // A replica that has exited by itself would only exit again.
      if (code === null && this.allowed.includes("restart"))
        setTimeout(() => this.#faults.inject({ type: "restart", replica }), restartDelay).unref();
    });
  }

  #change(wanted: ReplicaSet): void {
    const { members } = this.#monitor;
    if (wanted === members && !this.isChanging) return;
    if (!this.#force) this.#refuseUnsafe(members, wanted);
    if (this.isChanging) {
      // The open change may never complete, and must not block the one that corrects it.
      this.#operator.stop();
      this.#operator = this.#newOperator(members);
    }
    this.#operator.want(wanted);
  }

  #refuseUnsafe(members: ReplicaSet, wanted: ReplicaSet): void {
    if (this.isChanging) throw new Forceable("another change of members is under way", "wait for its end");
    const absent = membersOf(wanted).find((each) => !hasReplica(members, each) && !this.#links.isResponsive(each));
    if (absent !== undefined) throw new Forceable(`replica ${absent} does not answer`, "allowed: new members that run");
    const missing = missingQuorum(this.#quorums, members, wanted, this.#reaches());
    if (missing !== null) throw new NoQuorum(missing, "allowed: a change with both quorums reachable");
  }

  /** Returns the links that replicas report, less the faults of this service that their reports may not show yet. */
  #reaches(): (ReplicaSet | null)[] {
    return this.#monitor.view.replicas.map(({ replica, reachable, reaches }) => {
      if (!reachable || !this.#faults.isUp(replica) || this.#nodes.processOf(replica)?.paused === true) return null;
      return replicaSetOf(reaches.filter((to) => this.#conditions[replica]!.get(to)?.condition.cut !== true));
    });
  }

  /** A role other than "leader" may resolve to any replica, so all must be local. */
  #requireLocal(named: ReplicaId | string): void {
    const meant = typeof named === "number" ? [named] : this.#links.replicas;
    if (meant.every((replica) => this.#nodes.processOf(replica) !== null)) return;
    const own = this.#links.replicas.filter((replica) => this.#nodes.processOf(replica) !== null);
    const why =
      typeof named === "number"
        ? `replica ${named} was not started by this gateway`
        : `${named} may include replicas that this gateway has not started`;
    throw new Refusal("conflict", `${why}; allowed: replica ${own.join(", ")}`);
  }

  #whyNot(fault: Fault): string {
    const { title } = this.#protocol;
    const why = capabilitiesOf(this.#protocol).fixedMembersReason;
    if (changesMembers(fault)) return `the members of ${title} do not change${why !== null ? `, because ${why}` : ""}`;
    if (ofLinks.some((type) => type === fault.type)) return `${title} is not made for that`;
    if (!ofProcesses.some((type) => type === fault.type)) return "a service cannot do that";
    return this.allowed.includes("crash") ? "no replica keeps a journal" : "this service has started no replica";
  }

  readonly #impose = (from: ReplicaId, links: readonly LinkCondition[]): void => {
    for (const link of links) this.#conditions[from]!.set(link.to, link);
    this.#links.send(from, { type: "conditions", links });
  };
}
