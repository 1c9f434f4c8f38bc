/**
 * Gives a scenario's steps their meaning, for simulated and live runs alike: it resolves words to replicas and links,
 * and leaves out the faults that a protocol excludes.
 */
import { invariant } from "../core/assert.ts";
import { excludedByDefault } from "../core/capabilities.ts";
import { UsageError } from "../core/errors.ts";
import {
  firstReplicas,
  hasReplica,
  membersOf,
  noReplicas,
  replicaSetOf,
  withoutReplica,
  withReplica,
  type ReplicaId,
  type ReplicaSet,
} from "../core/ids.ts";
import type { FaultKind } from "../core/protocol.ts";
import type { Condition } from "../network/condition.ts";
import type { Maintenance, MaintenanceType } from "./maintenance.ts";
import {
  isMaintenance,
  type Fault,
  type FaultCounts,
  type Link,
  type MachineFault,
  type Target,
  type Unsynced,
} from "./scenario.ts";

/** The cluster that faults are injected into, simulated or live. */
export interface FaultHost {
  readonly replicas: number;
  /** The latest leader, or the initial leader before the first election. */
  readonly leader: ReplicaId;
  /** The replica that last took a client's request. */
  readonly asked: ReplicaId;
  /** This is true if there is nothing to heal. */
  readonly healthy: boolean;
  isUp(replica: ReplicaId): boolean;
  /** Kills the process of a replica that is up. With `unsynced`, its machine loses power too. */
  crash(replica: ReplicaId, unsynced?: Unsynced): void;
  /** Empties the disk of a replica that is down. */
  wipe(replica: ReplicaId): void;
  /** Changes a byte of the journal of a replica that is down. */
  damage(replica: ReplicaId): void;
  /** Restarts a replica that is down. */
  restart(replica: ReplicaId): void;
  injectAt(replica: ReplicaId, fault: MachineFault): void;
  /** Crashes the next replica that becomes leader. It loses what it has not synced. */
  crashNewLeader(): void;
  /** The members after all changes that were requested so far. */
  readonly wantedMembers: ReplicaSet;
  changeMembers(members: ReplicaSet): void;
  move(range: number, to: number): void;
  readonly maintenance: Pick<Maintenance, "supports" | "request">;
  /** Ends all faults of machines, but restarts none. */
  healMachines(): void;
  /** Sets the fields of the link's condition that `change` has. */
  impair(from: ReplicaId, to: ReplicaId, change: Partial<Condition>): void;
  healLink(from: ReplicaId, to: ReplicaId): void;
  /** This fault is about to be injected. Its words are resolved to numbers. */
  injecting(fault: Fault): void;
  /** The fault is injected. This is not called after maintenance, which breaks and heals nothing. */
  injected(): void;
}

export class Injector {
  readonly injected: FaultCounts = {};
  /** The steps that were left out, because the protocol's fault model excludes them. */
  readonly excluded: FaultCounts = {};
  readonly #host: FaultHost;
  readonly #excludes: readonly string[];
  /** The links that the present partition has cut, by `#numberOf`. */
  readonly #partitioned = new Set<number>();
  /** Holds the link faults of other steps, which a later partition must leave in place. */
  readonly #impaired = new Map<number, Partial<Condition>>();

  constructor(host: FaultHost, excludes: readonly FaultKind[] = excludedByDefault) {
    this.#host = host;
    this.#excludes = excludes;
  }

  inject(fault: Fault): void {
    const host = this.#host;
    const excluded = isMaintenance(fault)
      ? !host.maintenance.supports(fault.type)
      : this.#excludes.includes(fault.type);
    const counts = excluded ? this.excluded : this.injected;
    counts[fault.type] = (counts[fault.type] ?? 0) + 1;
    if (!isMaintenance(fault)) return excluded ? undefined : this.#run(fault);
    if (!excluded) host.injecting(this.#resolved(fault));
    // An unsupported step is requested too, so that the result says why it had no effect.
    for (const replica of this.#ends(fault.replica)) host.maintenance.request(fault.type, replica);
  }

  /** Heals what the scenario has left broken, because the load is over. Crashed replicas stay down. */
  end(): void {
    if (!this.#host.healthy) this.#run({ type: "heal" });
  }

  #run(fault: Exclude<Fault, { type: MaintenanceType }>): void {
    this.#host.injecting(this.#resolved(fault));
    this.#inject(fault);
    this.#host.injected();
  }

  #inject(fault: Exclude<Fault, { type: MaintenanceType }>): void {
    const host = this.#host;
    switch (fault.type) {
      case "crash":
        for (const replica of this.#ends(fault.replica)) this.#crash(replica, fault.unsynced);
        return;
      case "restart":
        return this.#restart(this.#ends(fault.replica));
      case "wipe": {
        const replica = this.#resolve(fault.replica);
        this.#crash(replica);
        host.wipe(replica);
        return this.#restart([replica]);
      }
      case "damage": {
        const replica = this.#resolve(fault.replica);
        this.#crash(replica);
        return host.damage(replica);
      }
      case "crashNewLeader":
        return host.crashNewLeader();
      case "crashBeforeSync":
      case "pause":
      case "slow":
      case "slowDisk":
      case "clock":
        return host.injectAt(this.#resolve(fault.replica), fault);
      case "cut":
        return this.#impair(fault, { cut: true });
      case "loss":
      case "duplicate":
      case "reorder":
        return this.#impair(fault, { [fault.type]: fault.share });
      case "delay":
        return this.#impair(fault, { delay: fault.extra });
      case "isolate": {
        const replica = this.#resolve(fault.replica);
        this.#impair({ from: replica, to: "all" }, { cut: true });
        return this.#impair({ from: "all", to: replica }, { cut: true });
      }
      case "only": {
        const pairs = fault.pairs.map(([a, b]) => [this.#resolve(a), this.#resolve(b)] as const);
        for (const [from, to] of this.#links({ from: "all", to: "all" })) {
          const kept = pairs.some(([a, b]) => (a === from && b === to) || (a === to && b === from));
          if (!kept) this.#impair({ from, to }, { cut: true });
        }
        return;
      }
      case "partition":
        return this.#partition(this.#groups(fault.groups));
      case "members":
        return this.#change(replicaSetOf(fault.members));
      case "add":
        return this.#change(withReplica(host.wantedMembers, this.#resolve(fault.replica)));
      case "remove":
        return this.#change(withoutReplica(host.wantedMembers, this.#resolve(fault.replica)));
      case "replace":
        return this.#change(withReplica(withoutReplica(host.wantedMembers, this.#resolve(fault.old)), fault.new));
      case "move":
        return host.move(fault.range, fault.to);
      case "heal":
        if (fault.from !== undefined && fault.to !== undefined)
          return this.#healLink({ from: fault.from, to: fault.to });
        this.#healLink({ from: "all", to: "all" });
        return host.healMachines();
    }
  }

  #change(members: ReplicaSet): void {
    if (members === noReplicas) throw new UsageError("a step removes the last member: allowed: replacing it");
    this.#host.changeMembers(members);
  }

  #crash(replica: ReplicaId, unsynced?: Unsynced): void {
    if (this.#host.isUp(replica)) this.#host.crash(replica, unsynced);
  }

  #restart(replicas: readonly ReplicaId[]): void {
    for (const replica of replicas) if (!this.#host.isUp(replica)) this.#host.restart(replica);
  }

  #impair(link: Link, change: Partial<Condition>): void {
    for (const [from, to] of this.#links(link)) {
      const number = this.#numberOf(from, to);
      this.#impaired.set(number, { ...this.#impaired.get(number), ...change });
      this.#host.impair(from, to, change);
    }
  }

  #healLink(link: Link): void {
    for (const [from, to] of this.#links(link)) {
      this.#impaired.delete(this.#numberOf(from, to));
      this.#partitioned.delete(this.#numberOf(from, to));
      this.#host.healLink(from, to);
    }
  }

  #partition(groups: readonly (readonly ReplicaId[])[]): void {
    const groupOf = (replica: ReplicaId): number => groups.findIndex((group) => group.includes(replica));
    for (const [from, to] of this.#links({ from: "all", to: "all" })) {
      const number = this.#numberOf(from, to);
      const impaired = this.#impaired.get(number);
      if (groupOf(from) !== groupOf(to)) {
        this.#partitioned.add(number);
        this.#host.impair(from, to, { cut: true });
      } else if (this.#partitioned.delete(number) && impaired?.cut !== true) {
        this.#host.healLink(from, to);
        if (impaired !== undefined) this.#host.impair(from, to, impaired);
      }
    }
  }

  /**
   * Returns every replica in one group. A word such as `leader` takes its replica out of a group that has its number.
   * If two words mean the same replica, the first one counts.
   */
  #groups(named: readonly (readonly Target[])[]): ReplicaId[][] {
    const sides = new Map<ReplicaId, number>();
    for (const kind of ["string", "number"])
      for (const [side, group] of named.entries())
        for (const target of group.filter((each) => typeof each === kind))
          if (!sides.has(this.#resolve(target))) sides.set(this.#resolve(target), side);
    return [...named.keys(), undefined]
      .map((side) => this.#ends("all").filter((replica) => sides.get(replica) === side))
      .filter((group) => group.length > 0);
  }

  #numberOf(from: ReplicaId, to: ReplicaId): number {
    return from * this.#host.replicas + to;
  }

  /** No replica has a link to itself, whatever a scenario's words come to mean. */
  #links({ from, to }: Link): (readonly [from: ReplicaId, to: ReplicaId])[] {
    const receivers = this.#ends(to);
    return this.#ends(from).flatMap((sender) =>
      receivers.filter((receiver) => receiver !== sender).map((receiver) => [sender, receiver] as const),
    );
  }

  #ends(end: Target | "all"): ReplicaId[] {
    return end === "all" ? membersOf(firstReplicas(this.#host.replicas)) : [this.#resolve(end)];
  }

  /** Returns the fault with numbers in place of words, for traces and results. */
  #resolved(fault: Fault): Fault {
    const end = <T extends Target | "all">(target: T): ReplicaId | T =>
      target === "all" ? target : this.#resolve(target);
    if ("replica" in fault) return { ...fault, replica: end(fault.replica) } as Fault;
    if ("groups" in fault) return { ...fault, groups: this.#groups(fault.groups) };
    if ("old" in fault) return { ...fault, old: end(fault.old) };
    if ("from" in fault && "to" in fault) return { ...fault, from: end(fault.from), to: end(fault.to) };
    return fault.type === "only" ? { ...fault, pairs: fault.pairs.map(([a, b]) => [end(a), end(b)]) } : fault;
  }

  #resolve(target: Target): ReplicaId {
    if (typeof target === "number") return target;
    const { replicas, leader, asked, wantedMembers } = this.#host;
    if (target === "leader") return leader;
    if (target === "asked") return asked;
    const others = membersOf(withoutReplica(firstReplicas(replicas), leader));
    // If there are fewer members than the scenario has names for, spares stand in for the missing ones.
    const isMember = (replica: ReplicaId): number => Number(hasReplica(wantedMembers, replica));
    const followers = others.toSorted((a, b) => isMember(b) - isMember(a));
    if (target === "follower") return followers.find((id) => this.#host.isUp(id)) ?? leader;
    const follower = followers[Number(target.slice("follower".length)) - 1];
    invariant(follower !== undefined, `a cluster of ${replicas} has a ${target}`);
    return follower;
  }
}
