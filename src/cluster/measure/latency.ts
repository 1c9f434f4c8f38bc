/** The kinds of latency that a run measures, and how their distributions are collected and summarized. */
import type { Histogram } from "hdr-histogram-js";
import type { Micros } from "../../sdk/core/ids.ts";
import { drawKinds } from "../../sdk/core/workload.ts";
import { ceiling, createHistogram } from "./histograms.ts";

/**
 * The three latencies of a request. `commit` runs from its arrival at a replica to the decision there, and `execute` to
 * the execution there. `response` runs from the intended send to the reply, as the client sees it.
 */
export const latencyKinds = ["commit", "execute", "response"] as const;
export type LatencyKind = (typeof latencyKinds)[number];

/**
 * An open loop measures two more. `late` runs from the intended to the actual send. `coordinated` is what a closed-loop
 * client would have measured: it sends nothing while it waits, and starts its clock at the actual send. The difference
 * from `response` is coordinated omission (Tene, "How NOT to Measure Latency", 2013).
 */
export const openLoopKinds = ["late", "coordinated"] as const;

/**
 * `overdue` is the response latency of requests that were pending when the measured window ended, and were answered
 * later. `read` is the part of `response` and `overdue` that belongs to reads, and each kind that a workload names has
 * its own. `partition` has all of `response` and `overdue` again, by partition instead of by site.
 */
export const recordedKinds = [...latencyKinds, ...openLoopKinds, "overdue", "read", "partition", ...drawKinds] as const;
export type RecordedKind = (typeof recordedKinds)[number];

/** A read is an operation that writes nothing: a get, a scan, a transaction of gets. */
export const operationKinds = ["read", "write"] as const;
export type OperationKind = (typeof operationKinds)[number];

/** A latency distribution in ms. `count` is the number of samples. Without samples, all fields are 0. */
export interface LatencySummary {
  readonly count: number;
  readonly mean: number;
  readonly min: number;
  readonly p50: number;
  readonly p90: number;
  readonly p95: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
}

/** Records a latency `count` times. */
export const record = (histogram: Histogram, latency: Micros, count = 1): void =>
  histogram.recordValueWithCount(Math.min(Math.max(Math.round(latency), 0), ceiling), count);

/**
 * Buffers latencies for a histogram. Most equal the previous one, especially in a simulation, so runs of equal values
 * are counted and recorded together.
 */
export class Latencies {
  readonly #histogram = createHistogram();
  #latency: Micros = 0;
  #count = 0;

  /** Adds a latency `count` times. */
  add(latency: Micros, count = 1): void {
    if (latency !== this.#latency) {
      this.#record();
      this.#latency = latency;
    }
    this.#count += count;
  }

  get histogram(): Histogram {
    this.#record();
    return this.#histogram;
  }

  #record(): void {
    if (this.#count > 0) record(this.#histogram, this.#latency, this.#count);
    this.#count = 0;
  }
}

export const sumOf = (histograms: readonly Histogram[]): Histogram => {
  const sum = createHistogram();
  for (const histogram of histograms) sum.add(histogram);
  return sum;
};

let empty: Histogram | undefined;

/** Is like `sumOf`, but the caller must not change the result. Histograms are large, so it creates one only if it must. */
export const merged = (histograms: readonly Histogram[]): Histogram =>
  histograms.length > 1 ? sumOf(histograms) : (histograms[0] ?? (empty ??= createHistogram()));

const milliseconds = (micros: Micros): number => micros / 1000;

export const summarize = (histogram: Histogram): LatencySummary => {
  const count = histogram.totalCount;
  const at = (percentile: number): number =>
    count === 0 ? 0 : milliseconds(histogram.getValueAtPercentile(percentile));
  return {
    count,
    // A bucket's midpoint stands for its values, which is at most 0.05 % off.
    mean: count === 0 ? 0 : Math.round(histogram.mean) / 1000,
    min: at(0),
    p50: at(50),
    p90: at(90),
    p95: at(95),
    p99: at(99),
    p999: at(99.9),
    max: at(100),
  };
};
