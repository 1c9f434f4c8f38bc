/** The rows of a ranking, and their order. */
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import type { ThresholdVerdict } from "../../../bench/result/result.ts";
import { asShown, type Prospect, type Verdict } from "./preference.ts";

/** A snapshot read waits for commands that other clients send, so its latency has no closed form. */
export const rankedKinds = ["log", "index", "lease", "quorum", "local"] as const satisfies readonly ReadKind[];
export type RankedKind = (typeof rankedKinds)[number];

export const statistics = ["mean", "p99"] as const;
export type Statistic = (typeof statistics)[number];

/** Response latencies in ms. In the means, each site has the weight of its shares of the load. */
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

export interface WorstLoss extends RegionLoss {
  /** With a `--threshold`, this says whether it holds after the loss of each region. */
  readonly target?: Verdict;
  /** The loss after which the target is furthest away, or holds only for all sites pooled. It may be another than the worst. */
  readonly decidedBy?: RegionLoss & { readonly thresholds: readonly ThresholdVerdict[] };
}

export interface Row extends Choice {
  readonly wasSimulated: boolean;
  /** This is null if the row was not simulated, or if a site got no reply. */
  readonly simulated: Latency | null;
  /** If the user has placed the replicas, this is null for a row that was not simulated. */
  readonly replay: string | null;
  /** A simulated row has this if there is a `--threshold`. */
  readonly thresholds?: readonly ThresholdVerdict[];
  /** Those rows also have this, which takes the sampling error into account. */
  readonly target?: Verdict;
  /** A simulated row has this if its sampling error allows a figure for the ranking that is clearly higher. */
  readonly atMost?: number;
  /** The advised rows have this, and those that came close. */
  readonly worstLoss?: WorstLoss;
}

export interface RankedRow extends Row {
  readonly prospect: Prospect;
}

export const hasNoReply = ({ simulated, wasSimulated }: Row): boolean => simulated === null && wasSimulated;

/** If all clients are in the lost region, the only latency to report is theirs. */
export const remainingSites = (sites: readonly string[], lost?: string): readonly string[] =>
  sites.every((site) => site === lost) ? sites : sites.filter((site) => site !== lost);

/** Returns the figure by which a row is ranked. */
export const scoreOf = (row: Row, by: Statistic): number =>
  hasNoReply(row) ? Infinity : asShown((row.simulated ?? row.theory)[by]);

/** Rows that look equal keep their order, which does not depend on the seed. */
export const fastestFirst =
  (by: Statistic) =>
  (a: Row, b: Row): number =>
    scoreOf(a, by) - scoreOf(b, by) ||
    Number(b.simulated !== null) - Number(a.simulated !== null) ||
    (b.toleratedFailures ?? 0) - (a.toleratedFailures ?? 0) ||
    asShown((a.simulated ?? a.theory).mean) - asShown((b.simulated ?? b.theory).mean);

export const toleratesRegionLoss = ({
  placement,
  toleratedFailures,
}: Pick<Choice, "placement" | "toleratedFailures">): boolean =>
  placement.every((region) => placement.filter((other) => other === region).length <= (toleratedFailures ?? Infinity));
