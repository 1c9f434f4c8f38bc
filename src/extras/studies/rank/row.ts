/** The rows of a ranking, and their order. */
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import type { ThresholdVerdict } from "../../../bench/result/result.ts";

/** A snapshot read waits for commands that other clients send, so its latency has no closed form. */
export const rankedKinds = ["log", "index", "lease", "quorum", "local"] as const satisfies readonly ReadKind[];
export type RankedKind = (typeof rankedKinds)[number];

export const statistics = ["mean", "p99"] as const;
export type Statistic = (typeof statistics)[number];

/** Response latencies in ms. In the means, every site with clients has the same weight. */
export interface Latency {
  readonly mean: number;
  readonly bySite: Readonly<Record<string, number>>;
  /** Each of these is null if there are no such operations. */
  readonly read: number | null;
  readonly write: number | null;
  /** The highest p99 of any site. Over all requests it would hide slow sites, whose clients send fewer. */
  readonly p99: number;
}

export interface Choice {
  readonly protocol: string;
  /** The region of each replica. */
  readonly placement: readonly string[];
  /** This is null if the choice of leader makes no difference. */
  readonly leader: string | null;
  readonly readBy: ReadKind;
  readonly theory: Latency;
  /** The number of replicas that may fail, or null if the protocol does not declare its quorums. */
  readonly toleratedFailures: number | null;
}

export interface RegionLoss {
  readonly region: string;
  /** If the region had the leader, this is the successor with the highest latency. */
  readonly successor?: string;
  /** The latency at the remaining sites, or null if the cluster stops serving one of them. */
  readonly simulated: Latency | null;
  readonly replay: string;
}

export interface Row extends Choice {
  readonly wasSimulated: boolean;
  /** This is null if the row was not simulated, or if a site got no reply. */
  readonly simulated: Latency | null;
  /** If the user has placed the replicas, this is null for a row that was not simulated. */
  readonly replay: string | null;
  /** A simulated row has this if there is a `--threshold`. */
  readonly thresholds?: readonly ThresholdVerdict[];
  /** The advised rows have this. */
  readonly worstLoss?: RegionLoss;
}

export const hasNoReply = ({ simulated, wasSimulated }: Row): boolean => simulated === null && wasSimulated;

export const meetsTarget = (row: Row): boolean => !hasNoReply(row) && (row.thresholds ?? []).every(({ held }) => held);

/** Returns the figure by which a row is ranked. It has the three digits that a table shows, so that equal figures tie. */
export const scoreOf = (row: Row, by: Statistic): number =>
  hasNoReply(row) ? Infinity : Number((row.simulated ?? row.theory)[by].toPrecision(3));

export const fastestFirst =
  (by: Statistic) =>
  (a: Row, b: Row): number =>
    scoreOf(a, by) - scoreOf(b, by) ||
    Number(b.simulated !== null) - Number(a.simulated !== null) ||
    (b.toleratedFailures ?? 0) - (a.toleratedFailures ?? 0) ||
    (a.simulated ?? a.theory).mean - (b.simulated ?? b.theory).mean;

export const toleratesRegionLoss = ({
  placement,
  toleratedFailures,
}: Pick<Choice, "placement" | "toleratedFailures">): boolean =>
  placement.every((region) => placement.filter((other) => other === region).length <= (toleratedFailures ?? Infinity));
