/** The constants of `rank`. The margin within which two choices do about as well is `notable` in `lead.ts`. */
import { notable } from "../../../bench/analysis/lead.ts";
import { negligible } from "../../../bench/result/metric.ts";

export const constants = {
  /** The requests that the slowest site should complete in a ranking by the mean. The most give it within about 5 %, also with conflicts. */
  samples: { usual: 200, most: 500 },
  /** The same for a p99 or a target. One run can bound its p99 from 400 requests on, and 15 of the most lie above it. */
  tailSamples: { usual: 500, most: 1500 },
  /** The figures of the likely advice may take this many times the most samples. */
  forAdvice: 2,
  /** Every site must complete this share of the usual samples, however slow it is. */
  enoughSamples: 0.8,
  /** Each client should complete this many requests, so that the first and the last do not decide its figures. */
  rounds: 20,
  /** A choice that contends for the advice is run with this many seeds, because a run stays on the level at which it began. */
  seeds: 5,
  /** The length of a run allows for latencies of this many times the closed form. Beyond that, its warm-up and pause do not fit. */
  slower: 2,
  /** A target in doubt may take this many times the most samples. A figure on its bound would stay open at any length. */
  longer: 4,
  /** No site completes more than about this many times as many requests as the slowest, because they only cost time. */
  largestRatio: 12,
  /** The simulator takes at least this many ms for a reply, even where the closed form says 0. */
  shortestMs: 0.1,
  /** A failover takes seconds. With a request in at most every this many ms, those are cheap to simulate. */
  shortestInFailoverMs: 5,
  /** A run takes up to this factor longer than an exact closed form. A placement with an equal one cannot overtake it. */
  overhead: 1.01,
  /** This many placements are kept for each protocol, kind of read and order, because conflicts can change their order. */
  kept: 10,
  /** The limit on the work of a search, counted in closed forms. This many take about five minutes. */
  mostWork: 250_000_000,
  /** Besides its closed forms, a placement costs as much as this many for each replica. */
  workPerReplica: 15,
  /** Up to this many regions, an exact tour costs no more than the rest of a placement. */
  cheapTour: 9,
  /** With more regions, a search gets exact tours only if they take at most this many steps in all, which is a few seconds. */
  mostTourSteps: 500_000_000,
  /** The shortest tour is exact up to this many regions. Each further one would double the time, which is then a tenth of a second. */
  mostInTour: 17,
  /** Rows whose figures differ by less than this share are one line of the table, which has three digits. */
  alike: negligible,
  /** An alternative is worth a sentence, and a closed form is reported as wrong, if a figure is this share lower. */
  clearly: 2 * notable,
} as const;
