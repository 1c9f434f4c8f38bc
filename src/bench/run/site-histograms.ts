/**
 * Writes and reads the histograms of a run's sites in HdrHistogram's log format (`.hlog`). It has every bucket, which a distribution
 * over several sites needs, and is compressed, so that five sites take less room than one `.hgrm` file.
 */
import { deflateSync, inflateSync } from "node:zlib";
import type { Histogram } from "hdr-histogram-js";
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import { mixedCurveOf } from "../../cluster/measure/distribution.ts";
import { bucketsOfRunLengths, ceiling, runLengthsOf, type Buckets } from "../../cluster/measure/histograms.ts";
import { sitesDiffer, unansweredAt, weightOf } from "../result/metric.ts";
import type { LatencyCurve, RunResult } from "../result/result.ts";

const heading = [
  "#[Histogram log format version 1.3]",
  "#[Response latencies by site. The histograms have microseconds, and Interval_Max has milliseconds.]",
  '"StartTimestamp","Interval_Length","Interval_Max","Interval_Compressed_Histogram"',
];

/** These begin version 2 of the encoding, and its compressed form. */
const cookies = { plain: 0x1c84_9313, compressed: 0x1c84_9314 };
const headerBytes = 40;

/** No histogram of ours is larger, even with all buckets full. */
const maxBytes = 2 ** 18;

/** Returns the text of the file, with a line for each site in the order of the result. */
export const siteLogOf = ({ sites, durationMs }: RunResult, histogramAt: (site: number) => Histogram): string => {
  const lines = sites.map(({ site, latencyMs }, index) => {
    const times = [0, durationMs / 1000, latencyMs.response.max].map((value) => value.toFixed(3));
    // A tag must have no comma and no space.
    return [`Tag=${encodeURIComponent(site.toWellFormed())}`, ...times, encoded(histogramAt(index))].join(",");
  });
  return [...heading, ...lines, ""].join("\n");
};

/**
 * Returns the distribution of response latency in which sites count as they do in `siteMean`. The list is empty if that is the pooled
 * one. Returns null unless `text` is the whole file of this run.
 */
export const siteCurvesOf = (run: RunResult, text: string): Omit<LatencyCurve, "run">[] | null => {
  const lines = text.split("\n").filter((line) => line.startsWith("Tag="));
  const all = lines.map((line) => decoded(line.slice(line.lastIndexOf(",") + 1)));
  if (all.length !== run.sites.length || !all.every((buckets) => buckets !== null)) return null;
  if (!sitesDiffer(run)) return [];
  const parts = run.sites.map(({ site, latencyMs, unanswered }, index) => ({
    buckets: all[index]!,
    unanswered: latencyMs.response.count || unanswered ? unansweredAt(run, index) : 0,
    weight: weightOf(site, run),
  }));
  return [{ kind: "sites", ...mixedCurveOf(parts) }];
};

/** The library's encoder writes an index offset of 1 and a scale of almost 0, which HdrHistogram for Rust refuses. */
const encoded = (histogram: Histogram): string => {
  const counts = new Writer();
  for (const count of runLengthsOf(histogram)) counts.uint(count < 0 ? -2 * count - 1 : 2 * count); // ZigZag
  const header = Buffer.alloc(headerBytes);
  header.writeUInt32BE(cookies.plain, 0);
  header.writeUInt32BE(counts.length, 4);
  header.writeUInt32BE(histogram.numberOfSignificantValueDigits, 12);
  header.writeBigUInt64BE(1n, 16); // The lowest value that differs from 0.
  header.writeBigUInt64BE(BigInt(ceiling), 24);
  header.writeDoubleBE(1, 32); // The values are not scaled.
  const deflated = deflateSync(Buffer.concat([header, counts.copy()]));
  const front = Buffer.alloc(8);
  front.writeUInt32BE(cookies.compressed, 0);
  front.writeUInt32BE(deflated.length, 4);
  return Buffer.concat([front, deflated]).toString("base64");
};

/** The library's decoder has no limit on the size of what it inflates. */
const decoded = (base64: string): Buckets | null => {
  try {
    const plain = inflateSync(Buffer.from(base64, "base64").subarray(8), { maxOutputLength: maxBytes });
    if (plain.readUInt32BE(0) !== cookies.plain || plain.readUInt32BE(4) !== plain.length - headerBytes) return null;
    const counts: number[] = [];
    for (const reader = new Reader(plain, headerBytes); !reader.done;) {
      const zigZag = reader.uint();
      counts.push(zigZag % 2 === 0 ? zigZag / 2 : -(zigZag + 1) / 2);
    }
    return bucketsOfRunLengths(counts);
  } catch {
    return null; // The compressed data has a checksum, so any damage ends here.
  }
};
