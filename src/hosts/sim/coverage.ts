/** Counts how often a fuzzed run reaches rare states: those of the harness, and those that its protocol reports. */
import { type Capabilities, capabilitiesOf } from "../../sdk/core/capabilities.ts";
import type { ReplicaSet } from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import { isMoving, type RangeMap } from "../../cluster/group/range-map.ts";
import type { GroupId } from "../../cluster/group/spec.ts";

type Applies = (capabilities: Capabilities) => boolean;

const always: Applies = () => true;
const executes: Applies = ({ registers }) => !registers;
/** Clients of a Byzantine protocol send each request to all replicas, so no engine puts several into one command. */
const batches: Applies = ({ byzantine }) => !byzantine;
const changesMembers: Applies = (capabilities) => capabilities.changesMembers;

/** The harness' own states, each with the protocols whose runs can reach it. */
const harnessStates = {
  "batch of several requests": batches,
  "batch kept whole despite conflicts": (capabilities) =>
    capabilities.commutative && capabilities.wholeBatches && batches(capabilities) && executes(capabilities),
  "table of requests taken in": batches,
  "table of requests executed": (capabilities) => batches(capabilities) && executes(capabilities),
  "table of reads answered": ({ readKinds, registers }) =>
    !registers && readKinds.some((kind) => kind === "index" || kind === "lease" || kind === "quorum"),
  "invalid message dropped": ({ byzantine }) => byzantine,
  "retry answered from its session": executes,
  "snapshot installed": ({ snapshots, registers }) => snapshots && !registers,
  "journal compacted": ({ snapshots }) => snapshots,
  restart: always,
  "crash between messages of a rare type": always,
  "message duplicated": ({ excludes }) => !excludes.includes("duplicate"),
  "read of an absent key": always,
  "pause in the writes": always,
  "service call answered from the idempotency cache": executes,
  "service call with a reused idempotency key": executes,
  "service call with an unmet condition": executes,
  "service call refused": executes,
  "service restored from a snapshot": ({ snapshots, registers }) => snapshots && !registers,
  "etcd lease expired": executes,
  "etcd lease renewed before its expiry": executes,
  "etcd lock passed on": executes,
  "etcd quota exceeded": executes,
  "etcd response that needs more room": executes,
  "etcd watch cancelled by a compaction": executes,
  "etcd watch resumed at another replica": executes,
  "etcd's state restored from a snapshot": ({ snapshots, registers }) => snapshots && !registers,
  "change to other members": changesMembers,
  "change to the same members": changesMembers,
} satisfies Record<string, Applies>;

/** Only runs with partitions reach these. Ranges do not move on registers. */
const partitionStates = {
  "move completed": executes,
  "move back to a former owner": executes,
  "move beside another move": executes,
  "move with a crash at its source": executes,
  "move with a crash at its target": executes,
  "move with a crash at the manager": executes,
  "request for a range that has moved": executes,
  "retry answered by a range's later owner": executes,
  "frozen range restored from a snapshot": ({ snapshots, registers }) => snapshots && !registers,
  "partly copied range restored from a snapshot": ({ snapshots, registers }) => snapshots && !registers,
} satisfies Record<string, Applies>;

/** Only runs with transactions and partitions reach these. */
const commitStates = {
  "commit across ranges": always,
  "operation that meets a lock": always,
  "transaction aborted by another": always,
  "commit applied by another client": always,
  "crash between prepare and commit": always,
  "crash of a coordinator that is deciding": always,
  // Only some protocols say that they have a leader.
  "new leader between prepare and commit": ({ transfersLeadership }) => transfersLeadership,
  "move between prepare and commit": always,
  "change of members between prepare and commit": changesMembers,
  "snapshot installed between prepare and commit": ({ snapshots }) => snapshots,
  "client died after a prepare": always,
  "client died before its decision": always,
  "client died after its decision": always,
  "client died before a resolve": always,
  "snapshot read that meets a lock": always,
} satisfies Record<string, Applies>;

const transactionStates = { "snapshot read whose versions have expired": always } satisfies Record<string, Applies>;

export type HarnessState = keyof (typeof harnessStates &
  typeof partitionStates &
  typeof commitStates &
  typeof transactionStates);

/** Returns all states that a campaign should reach with this protocol. */
export const statesOf = (protocol: Protocol, hasPartitions = false, hasTransactions = false): string[] => [
  ...Object.entries({
    ...harnessStates,
    ...(hasPartitions && partitionStates),
    ...(hasTransactions && transactionStates),
    ...(hasTransactions && hasPartitions && commitStates),
  }).flatMap(([state, applies]) => (applies(capabilitiesOf(protocol)) ? [state] : [])),
  ...(protocol.probes ?? []),
];

export class Coverage {
  /** How often each state was reached. */
  readonly counts = new Map<string, number>();
  /**
   * These two give the range of each part of a transaction that has voted to commit and has not been sent the outcome, and of each
   * proposal to commit that has no reply yet.
   */
  readonly prepared = new Map<string, RangeId>();
  readonly deciding = new Map<string, RangeId>();
  #members: ReplicaSet;
  #changes = 0;
  /** The latest map of ranges, and for each range the groups that it has left. */
  #map: RangeMap | null = null;
  readonly #formerOwners: Set<GroupId>[] = [];

  /** `members` are the cluster's first members. */
  constructor(members: ReplicaSet) {
    this.#members = members;
  }

  reached(state: HarnessState): void {
    this.#count(state);
  }

  /** This is `Env.probe`. */
  readonly probe = (state: string): void => {
    if (!this.counts.has(state) && (typeof state !== "string" || !/^.+$/.test(state)))
      throw new TypeError(`probe(${JSON.stringify(state)}): pass a line of text that names a state`);
    this.#count(state);
  };

  /** Every replica reports each change, so only the first report counts. */
  membersChanged(members: ReplicaSet, change: number): void {
    if (change <= this.#changes) return;
    this.reached(members === this.#members ? "change to the same members" : "change to other members");
    this.#members = members;
    this.#changes = change;
    this.ifPrepared(0, "change of members between prepare and commit");
  }

  /** Counts the state if the group serves a range in which a transaction is prepared. */
  ifPrepared(group: GroupId, state: HarnessState): void {
    if (this.#servesAny(group, this.prepared)) this.reached(state);
  }

  /** Every node of the manager reports each map, so only the first report counts. */
  mapChanged(map: RangeMap): void {
    if (map.version <= (this.#map?.version ?? 0)) return;
    for (const [range, { owner, epoch, to, from }] of map.ranges.entries()) {
      const before = this.#map?.ranges[range] ?? { owner: range, epoch: 0 };
      const formerOwners = (this.#formerOwners[range] ??= new Set());
      if (epoch > before.epoch && map.ranges.filter(isMoving).length > 1) this.reached("move beside another move");
      if (owner === before.owner || to !== null) continue;
      this.reached("move completed");
      if (this.prepared.values().some((each) => each === range)) this.reached("move between prepare and commit");
      if (formerOwners.has(owner)) this.reached("move back to a former owner");
      formerOwners.add(from ?? before.owner);
    }
    this.#map = map;
  }

  /** A replica of this group has crashed. The manager's group follows the partitions. */
  crashed(group: GroupId): void {
    const { ranges = [] } = this.#map ?? {};
    this.ifPrepared(group, "crash between prepare and commit");
    if (this.#servesAny(group, this.deciding)) this.reached("crash of a coordinator that is deciding");
    for (const { owner, to, from } of ranges.filter(isMoving)) {
      if (group === (from ?? owner)) this.reached("move with a crash at its source");
      if (group === (to ?? owner)) this.reached("move with a crash at its target");
      if (group === ranges.length) this.reached("move with a crash at the manager");
    }
  }

  #servesAny(group: GroupId, parts: ReadonlyMap<string, RangeId>): boolean {
    return parts.values().some((range) => (this.#map?.ranges[range]!.owner ?? range) === group);
  }

  #count(state: string): void {
    this.counts.set(state, (this.counts.get(state) ?? 0) + 1);
  }
}
