import { createRequire } from "node:module";
import type * as Library from "hdr-histogram-js";
import type { Micros } from "../core/ids.ts";

/** The class alone, because all of the library, with WebAssembly and a compressor, takes a tenth of a run's start. */
const { default: Float64Histogram } = createRequire(import.meta.url)("hdr-histogram-js/dist/Float64Histogram.js") as {
  readonly default: typeof Library.Float64Histogram;
};

/** Longest latency that a histogram tells from longer ones: an hour, which is below 2³² µs. */
export const ceiling: Micros = 3_600_000_000;

const powersOfTwo = Array.from({ length: 33 }, (_, exponent) => 2 ** exponent);

/**
 * The library's buckets, found without its calls of `Math.pow` and `Math.log2`. It makes several for each bucket that it
 * passes, empty or not, and a summary takes four times as long with them.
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

  override valueFromIndexes(bucket: number, subBucket: number): number {
    return subBucket * powersOfTwo[bucket]!;
  }

  override sizeOfEquivalentValueRange(value: number): number {
    return powersOfTwo[this.getBucketIndex(value)]!;
  }
}

/** Of whole µs, three significant digits. 64-bit buckets: narrower ones overflow in silence. */
export const createHistogram = (): Library.Histogram => new Histogram();

/** A histogram as it crosses threads: of each bucket that is not empty its highest value, then its count. */
export type Buckets = readonly number[];

/** Of one that `createHistogram` made. */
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
