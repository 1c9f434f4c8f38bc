/** Combines the replicas' status reports for the page and for `/metrics`. */
import { hasReplica, membersOf, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Status } from "../../sdk/core/protocol.ts";
import type { Quorums } from "../../cluster/faults/quorums.ts";
import { addBuckets, createHistogram } from "../../cluster/measure/histograms.ts";
import { summarize } from "../../cluster/measure/latency.ts";
import type { ReplicaState } from "../../hosts/runtime/node/request-stats.ts";
import type { Members } from "../../sdk/core/replies.ts";
import { silentAfter } from "./gateway/links.ts";
import { Overview, type Seen } from "./overview.ts";

/** The page's charts cover this many seconds. */
const maxSamples = 120;
/** The overview is updated at this interval, in ms. */
const updateInterval = 250;
/** All peers have reported their links to a replica this many ms after it has connected. */
const linkLag = 600;
/** If an update is this many ms late, this process was suspended, and the replicas could not report to it. */
const suspendedAfter = 750;
/** After a suspension, the replicas' rates still include it for this many ms. */
const rateLag = 1500;

/** What the monitor needs to know in addition to the replicas' reports. */
export interface Surroundings {
  readonly quorums: Quorums;
  processOf(replica: ReplicaId): Seen["process"];
  /** Returns the age of the oldest open write, in ms. */
  waited(): number;
  /** Returns the monitors whose replicas the samples cover. */
  sampled(): readonly Monitor[];
  /** This is null if the requests do not pass through this program. `failed` counts from its start. */
  readonly requests: { readonly failed: number; readonly waiting: number } | null;
}

export interface ReplicaView {
  readonly replica: ReplicaId;
  readonly member: boolean;
  /** This is true if the replica has reported recently. Otherwise the other fields are from its last report. */
  readonly reachable: boolean;
  /** The replicas that its messages reach. */
  readonly reaches: readonly ReplicaId[];
  /** The number of executed commands, each of which has one or more requests. */
  readonly executed: number;
  /** The number of requests that this replica has received since it started. */
  readonly handled: number;
  readonly handledPerSec: number;
  /** What the protocol's `status` returns. */
  readonly status: Status;
}

/**
 * One second of all replicas. Latencies are from a request's arrival at its replica to the reply, and null without
 * requests.
 */
export interface Sample {
  /** The Unix time in seconds. */
  readonly time: number;
  readonly opsPerSec: number;
  readonly p50Ms: number | null;
  readonly p99Ms: number | null;
  /** The requests that have failed in this second, and those that wait at its end. Both are null in a benchmark. */
  readonly failed: number | null;
  readonly waiting: number | null;
}

export interface ClusterView {
  /** This is null if the protocol has no leader, or if the latest one is unreachable. */
  readonly leader: ReplicaId | null;
  readonly replicas: readonly ReplicaView[];
  readonly samples: readonly Sample[];
}

export class Monitor {
  readonly overview: Overview;
  readonly surroundings: Surroundings;
  /** Each replica's latest report, its time, and the time of the first one on this connection. The times are from `#now`. */
  readonly #latest: ({ readonly state: ReplicaState; readonly at: number; readonly since: number } | null)[];
  readonly #samples: Sample[] = [];
  readonly #timers = [
    setInterval(() => this.#sample(), 1000).unref(),
    setInterval(() => this.update(), updateInterval).unref(),
  ];
  #failedBefore = 0;
  #ranAt = performance.now();
  #resumedAt = -Infinity;
  /** The total time for which this process was suspended, in ms. */
  #suspended = 0;
  #members: Members;
  /** The leader of the highest ballot that any replica has reported. */
  #leader: { readonly replica: ReplicaId; readonly ballot: number } | null = null;

  constructor(replicas: number, members: Members, surroundings: Surroundings) {
    this.overview = new Overview(surroundings.quorums);
    this.surroundings = surroundings;
    this.#latest = Array.from({ length: replicas }, () => null);
    this.#members = members;
  }

  record(replica: ReplicaId, state: ReplicaState): void {
    const at = this.#now();
    const before = this.#latest[replica] ?? null;
    const isConnected = before !== null && before.at > -Infinity;
    if (isConnected && this.#latest.every((other) => state.executedCommands > (other?.state.executedCommands ?? 0)))
      this.overview.availability.progressed(performance.now());
    this.#latest[replica] = { state, at, since: isConnected ? before.since : at };
    if (state.changes > this.#members.changes) this.#members = state;
    if (state.led === null || state.led <= (this.#leader?.ballot ?? -1)) return;
    const verb = this.#leader === null ? "is the" : "is elected";
    this.overview.note("leader", `replica ${replica} ${verb} leader`, `leader ${replica}`);
    this.#leader = { replica, ballot: state.led };
  }

  /** Marks the replica as unreachable, because its connection has changed. */
  lost(replica: ReplicaId): void {
    const latest = this.#latest[replica] ?? null;
    if (latest !== null) this.#latest[replica] = { ...latest, at: -Infinity };
  }

  get members(): ReplicaSet {
    return this.#members.members;
  }

  get view(): ClusterView {
    const { members } = this;
    const replicas = this.#latest.map((latest, replica): ReplicaView => {
      const current = this.#current(replica);
      return {
        replica,
        member: hasReplica(members, replica),
        reachable: current !== null,
        reaches: current === null ? [] : membersOf(current.reaches),
        executed: latest?.state.executedCommands ?? 0,
        handled: latest?.state.handled ?? 0,
        handledPerSec: Math.round(current?.rate ?? 0),
        status: latest?.state.status ?? {},
      };
    });
    return { leader: this.leader, replicas, samples: this.#samples };
  }

  get leader(): ReplicaId | null {
    const leader = this.#leader;
    // A leader that has restarted no longer reports that ballot.
    const leads =
      leader !== null &&
      hasReplica(this.members, leader.replica) &&
      this.#current(leader.replica)?.led === leader.ballot;
    return leads ? leader.replica : null;
  }

  /** Brings the overview up to date. */
  update(): void {
    const { replicas, leader } = this.view;
    const seen = replicas.map(({ replica, reachable, reaches }) => ({
      process: this.surroundings.processOf(replica),
      reaches: reachable ? reaches : null,
      isNew: this.#now() - (this.#latest[replica]?.since ?? 0) < linkLag,
    }));
    const waited = Math.min(this.surroundings.waited(), this.#now() - this.#resumedAt);
    this.overview.update(seen, { members: this.members, leader: this.#leader === null ? undefined : leader, waited });
  }

  stop(): void {
    for (const timer of this.#timers) clearInterval(timer);
    this.overview.end();
  }

  /** Reads a clock that stands still while this process is suspended. */
  #now(): number {
    const now = performance.now();
    const late = now - this.#ranAt - updateInterval;
    this.#ranAt = now;
    if (late > suspendedAfter) {
      this.#suspended += late;
      this.#resumedAt = now - this.#suspended;
    }
    return now - this.#suspended;
  }

  #current(replica: ReplicaId): ReplicaState | null {
    const latest = this.#latest[replica] ?? null;
    return latest !== null && this.#now() - latest.at < silentAfter ? latest.state : null;
  }

  #sample(): void {
    if (this.#now() - this.#resumedAt < rateLag) return;
    const sampled = this.surroundings.sampled();
    if (sampled.every((each) => each.#latest.every((latest) => latest === null))) return;
    const states = sampled.flatMap((each) => each.#latest.flatMap((_, replica) => each.#current(replica) ?? []));
    const buckets = states.flatMap(({ latency }) => latency ?? []);
    const summary = buckets.length === 0 ? null : summarize(addBuckets(createHistogram(), buckets));
    const { requests } = this.surroundings;
    this.#samples.push({
      time: Date.now() / 1000,
      opsPerSec: Math.round(states.reduce((sum, { rate }) => sum + rate, 0)),
      p50Ms: summary?.p50 ?? null,
      p99Ms: summary?.p99 ?? null,
      failed: requests && requests.failed - this.#failedBefore,
      waiting: requests && requests.waiting,
    });
    this.#failedBefore = requests?.failed ?? 0;
    if (this.#samples.length > maxSamples) this.#samples.shift();
  }
}
