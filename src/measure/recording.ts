import type { Histogram } from "hdr-histogram-js";
import { histograms as library } from "./histograms.ts";
import { recordedKinds, type RecordedKind } from "./latency.ts";
import { Recorder, type Counts } from "./recorder.ts";

/** A histogram as it crosses threads: every bucket's count. */
export const encodedHistogram = (histogram: Histogram): string => library().encodeIntoCompressedBase64(histogram);
export const decodedHistogram = (encoded: string): Histogram => library().decodeFromCompressedBase64(encoded, 64);

/** A recorder as it crosses threads: histograms are objects with methods and cannot be cloned. */
export interface Recording {
  readonly counts: Counts;
  readonly timeline: readonly number[];
  readonly stalls: readonly number[];
  readonly commandSizes: ReadonlyMap<number, number>;
  readonly histograms: readonly { readonly kind: RecordedKind; readonly site: number; readonly encoded: string }[];
}

export const recordingOf = (recorder: Recorder, sites: number): Recording => ({
  counts: { ...recorder.counts },
  timeline: recorder.timeline,
  stalls: recorder.stalls,
  commandSizes: recorder.commandSizes,
  histograms: recordedKinds.flatMap((kind) =>
    Array.from({ length: sites }, (_, site) => site)
      .filter((site) => recorder.has(kind, site) && recorder.histogram(kind, site).totalCount > 0)
      .map((site) => ({ kind, site, encoded: encodedHistogram(recorder.histogram(kind, site)) })),
  ),
});

/** The encoding holds every bucket's count: whatever is read from buckets, percentiles above all, is as it was. */
export const recorderOf = (
  { counts, timeline, stalls, commandSizes, histograms }: Recording,
  sites: number,
): Recorder => {
  const recorder = new Recorder(sites);
  Object.assign(recorder.counts, counts);
  recorder.timeline.push(...timeline);
  recorder.stalls.push(...stalls);
  for (const [requests, commands] of commandSizes) recorder.commandSizes.set(requests, commands);
  for (const { kind, site, encoded } of histograms) {
    recorder.histogram(kind, site).add(decodedHistogram(encoded));
  }
  return recorder;
};
