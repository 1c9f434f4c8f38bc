/** Follows one group through a scenario, simulated or live: who leads it, and what came of the steps that concern it. */
import { replicaSetOf, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Layout } from "../group/layout.ts";
import type { GroupId, NodeId } from "../group/spec.ts";
import { CatchUps, type CatchUp } from "./catch-ups.ts";
import { Changes, type Change } from "./changes.ts";
import type { FaultGroup } from "./injector.ts";
import { areDown, Liveness, type OpenChange, type RunEnd } from "./liveness.ts";
import {
  Maintenance,
  type MaintenanceHost,
  type MaintenanceRequest,
  type MaintenanceSettings,
  type MaintenanceStep,
} from "./maintenance.ts";
import type { Quorums } from "./quorums.ts";
import { scopeOf, type Scope } from "./scenario.ts";

export interface GroupStepsHost {
  readonly layout: Layout;
  readonly now: Micros;
  /** A node that is being restarted is up, but not yet running. */
  isUp(node: NodeId): boolean;
  isRunning(node: NodeId): boolean;
  isCut(from: NodeId, to: NodeId): boolean;
  order(node: NodeId, group: GroupId, request: MaintenanceRequest): void;
  /** Returns the client that changes the group's members. */
  operatorOf(group: GroupId): { readonly wanted: ReplicaSet; want(members: ReplicaSet): void };
}

export interface GroupStepsSettings {
  readonly quorums: Quorums;
  readonly maintenance: MaintenanceSettings;
  /** With false, catch-ups and changes are not measured. */
  readonly measured: boolean;
}

export class GroupSteps implements FaultGroup, MaintenanceHost {
  readonly nodes: readonly NodeId[];
  readonly scope: Scope;
  readonly maintenance: Maintenance;
  readonly liveness: Liveness;
  readonly catchUps: CatchUps | null;
  readonly changes: Changes | null;
  leader: ReplicaId;
  /** The replica that last took a client's request. Only the simulator knows it. */
  lastAsked: ReplicaId | null = null;
  readonly #id: GroupId;
  readonly #witnesses: ReplicaSet;
  readonly #host: GroupStepsHost;

  constructor(id: GroupId, host: GroupStepsHost, { quorums, maintenance, measured }: GroupStepsSettings) {
    const { nodes, initialLeader } = host.layout.groups[id]!;
    this.#id = id;
    this.#witnesses = maintenance.witnesses;
    this.#host = host;
    this.nodes = nodes;
    this.scope = scopeOf(id, host.layout.manager);
    this.leader = initialLeader;
    this.maintenance = new Maintenance(this, maintenance);
    this.liveness = new Liveness(quorums);
    this.catchUps = measured ? new CatchUps(nodes.length, (from, to) => host.isCut(nodes[from]!, nodes[to]!)) : null;
    this.changes = this.catchUps && new Changes(this.catchUps);
  }

  get down(): ReplicaSet {
    return replicaSetOf([...this.nodes.keys()].filter((replica) => !this.#host.isUp(this.nodes[replica]!)));
  }

  /** The reason why the group cannot serve, or null if it can. */
  get outage(): string | null {
    const { down, wantedMembers: members } = this;
    const hasState = (members & ~down & ~this.#witnesses) !== 0;
    return hasState && this.liveness.canServe(members, down) ? null : areDown(down);
  }

  /** This is true while a change is open that the running replicas can complete. */
  get expectsChange(): boolean {
    return this.liveness.expectsCompletion(this.down);
  }

  led(replica: ReplicaId): void {
    this.leader = replica;
    if (this.catchUps !== null) this.catchUps.leader = replica;
    this.maintenance.led(replica);
  }

  crashed(replica: ReplicaId): void {
    this.maintenance.crashed(replica);
    this.catchUps?.down(replica, this.now);
  }

  /** The operator is about to request a change of members. */
  changeRequested(before: ReplicaSet, after: ReplicaSet): void {
    this.changes?.requested(before, after, this.now);
  }

  changeCompleted(): void {
    this.liveness.completed(this.now);
    this.changes?.completed(this.now);
  }

  /** Ends all measurements, because the load is over. */
  end(now: Micros): void {
    this.changes?.end(now);
    this.catchUps?.end(now);
    this.maintenance.end();
  }

  // --- FaultGroup ---

  get asked(): ReplicaId {
    return this.lastAsked ?? this.leader;
  }

  get wantedMembers(): ReplicaSet {
    return this.#host.operatorOf(this.#id).wanted;
  }

  changeMembers(members: ReplicaSet): void {
    this.liveness.requested({ before: this.wantedMembers, after: members, since: this.now });
    this.#host.operatorOf(this.#id).want(members);
  }

  // --- MaintenanceHost ---

  get now(): Micros {
    return this.#host.now;
  }

  isRunning(replica: ReplicaId): boolean {
    return this.#host.isRunning(this.nodes[replica]!);
  }

  order(replica: ReplicaId, request: MaintenanceRequest): void {
    this.#host.order(this.nodes[replica]!, this.#id, request);
  }
}

interface Groups extends Pick<GroupStepsHost, "layout" | "now"> {
  readonly groups: readonly GroupSteps[];
}

/** Returns the first group on a node, and its replica there. Only that replica's catch-ups are measured. */
export const firstOn = ({ layout, groups }: Groups, node: NodeId): { steps: GroupSteps; replica: ReplicaId } => {
  const steps = groups[layout.groupsOn(node)[0]!]!;
  return { steps, replica: steps.nodes.indexOf(node) };
};

/** Tells the catch-ups what has happened to a link, unless it leads to another group. */
export const noteLink = (host: Groups, from: NodeId, to: NodeId, what: "cut" | "healed"): void => {
  const { steps, replica } = firstOn(host, from);
  if (steps.nodes.includes(to)) steps.catchUps?.[what](replica, steps.nodes.indexOf(to), host.now);
};

export interface StepsOutcome {
  readonly catchUps: readonly (CatchUp & Scope)[];
  /** The changes of members. */
  readonly changes: readonly (Change & Scope)[];
  /** The leadership transfers and snapshots. */
  readonly maintenance: readonly (MaintenanceStep & Scope)[];
}

/** Merges what the groups have recorded, in the order of time. Times count from `opens`. */
export const stepsOutcomeOf = (groups: readonly GroupSteps[], opens: Micros): StepsOutcome => {
  const merged = <T extends { readonly from: Micros; readonly to: Micros }>(
    of: (group: GroupSteps) => readonly T[] | undefined,
  ): (T & Scope)[] =>
    groups
      .flatMap((group) =>
        (of(group) ?? []).map((each) => ({ ...each, from: each.from - opens, to: each.to - opens, ...group.scope })),
      )
      .sort((a, b) => a.from - b.from);
  return {
    catchUps: merged(({ catchUps }) => catchUps?.all),
    changes: merged(({ changes }) => changes?.all),
    maintenance: merged(({ maintenance }) => maintenance.all),
  };
};

/** See `Liveness.check`. Times count from `opens`. */
export const openChangesOf = (
  groups: readonly GroupSteps[],
  end: Omit<RunEnd, "down">,
  opens: Micros,
): (OpenChange & Scope)[] | null => {
  const checked = groups.map(({ liveness, down, scope }) =>
    liveness.check({ ...end, down })?.map((change) => ({ ...change, since: change.since - opens, ...scope })),
  );
  return checked.some((open) => open !== undefined) ? checked.flatMap((open) => open ?? []) : null;
};
