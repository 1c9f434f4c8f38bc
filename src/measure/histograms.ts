import { createRequire } from "node:module";
import type * as Library from "hdr-histogram-js";
import type { Micros } from "../core/ids.ts";

let library: typeof Library | undefined;

/**
 * The library, loaded at the first call: that takes a tenth of a run's start, and the main thread needs it only at the
 * end. A node in real time calls this before it starts.
 */
export const histograms = (): typeof Library =>
  (library ??= createRequire(import.meta.url)("hdr-histogram-js") as typeof Library);

/** Longest latency that a histogram tells from longer ones: an hour, which is below 2³² µs. */
export const ceiling: Micros = 3_600_000_000;

const powersOfTwo = Array.from({ length: 33 }, (_, exponent) => 2 ** exponent);

/**
 * The library's buckets, found without its calls of `Math.pow` and `Math.log2`. It makes several for each bucket that it
 * passes, empty or not, and a summary takes four times as long with them.
 */
const histogramClass = (): new () => Library.Histogram =>
  class extends histograms().Float64Histogram {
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
  };

let Made: (new () => Library.Histogram) | undefined;

/** Of whole µs, three significant digits. 64-bit buckets: narrower ones overflow in silence. */
export const createHistogram = (): Library.Histogram => new (Made ??= histogramClass())();
