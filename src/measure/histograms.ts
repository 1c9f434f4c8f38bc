/** Latency histograms: a faster subclass of HdrHistogram, and its serialization for other threads. */
import { createRequire } from "node:module";
import type * as Library from "hdr-histogram-js";
import type { Micros } from "../core/ids.ts";

/**
 * This loads only one class, because the whole library, with WebAssembly and a compressor, takes a tenth of a run's
 * start.
 */
const { default: Float64Histogram } = createRequire(import.meta.url)("hdr-histogram-js/dist/Float64Histogram.js") as {
  readonly default: typeof Library.Float64Histogram;
};

/** The largest latency that a histogram distinguishes: an hour, which is below 2³² µs. */
export const ceiling: Micros = 3_600_000_000;

const powersOfTwo = Array.from({ length: 33 }, (_, exponent) => 2 ** exponent);

/**
 * Uses the library's buckets, but finds them without `Math.pow` and `Math.log2`. The library calls those several times
 * for every bucket that it passes, empty or not, which makes a summary four times slower.
 */
class Histogram extends Float64Histogram {
  constructor() {
    super(1, ceiling, 3);
  }

  override getBucketIndex(value: number): number {
    return Math.max(31 - Math.clz32(value) - this.subBucketHalfCountMagnitude, 0);
  }

  override getSubBucketIndex(value: number, bucket: number): number {
    return value >>> bucket;
  }

  override countsArrayIndex(value: number): number {
    const bucket = this.getBucketIndex(value);
    return (bucket << this.subBucketHalfCountMagnitude) + (value >>> bucket);
  }

  override valueFromIndexes(bucket: number, subBucket: number): number {
    return subBucket * powersOfTwo[bucket]!;
  }

  override sizeOfEquivalentValueRange(value: number): number {
    return powersOfTwo[this.getBucketIndex(value)]!;
  }
}

/**
 * Creates a histogram of whole µs with three significant digits. Buckets have 64 bits, since narrower ones overflow
 * silently.
 */
export const createHistogram = (): Library.Histogram => new Histogram();

/** A histogram in a form that can cross threads: the highest value and the count of each bucket that is not empty. */
export type Buckets = readonly number[];

/** The histogram must come from `createHistogram`. */
export const bucketsOf = (made: Library.Histogram): Buckets => {
  const histogram = made as Histogram;
  const buckets: number[] = [];
  for (let index = 0, left = histogram.totalCount; left > 0; index++) {
    const count = histogram.getCountAtIndex(index);
    if (count > 0) buckets.push(histogram.highestEquivalentValue(histogram.valueFromIndex(index)), count);
    left -= count;
  }
  return buckets;
};

export const addBuckets = (histogram: Library.Histogram, buckets: Buckets): Library.Histogram => {
  for (let i = 0; i < buckets.length; i += 2) histogram.recordValueWithCount(buckets[i]!, buckets[i + 1]!);
  return histogram;
};
