/** Keeps the times in which a load generator got no reply. A run with several has stalled only while all of them were silent. */
import type { Micros } from "../../sdk/core/ids.ts";

export interface Silences {
  /** Silences up to this length are left out. It rises to keep the list short. */
  floor: Micros;
  /** These are in order, and count from the start of the measured window. */
  spans: (readonly [from: Micros, to: Micros])[];
}

const maxSpans = 8192;

export const noSilences = (): Silences => ({ floor: 1, spans: [] });

export const addSilence = (silences: Silences, from: Micros, to: Micros): void => {
  if (to - from > silences.floor) silences.spans.push([from, to]);
  while (silences.spans.length > maxSpans) {
    silences.floor *= 2;
    silences.spans = silences.spans.filter(([start, end]) => end - start > silences.floor);
  }
};

export const commonSilences = (a: Silences, b: Silences): Silences => {
  const common: Silences = { floor: Math.max(a.floor, b.floor), spans: [] };
  for (let [i, j] = [0, 0]; i < a.spans.length && j < b.spans.length;) {
    const [[fromA, toA], [fromB, toB]] = [a.spans[i]!, b.spans[j]!];
    addSilence(common, Math.max(fromA, fromB), Math.min(toA, toB));
    if (toA < toB) i++;
    else j++;
  }
  return common;
};

/** If all silences were left out, this is an upper bound. */
export const longestSilence = ({ floor, spans }: Silences): Micros =>
  spans.reduce((longest, [from, to]) => Math.max(longest, to - from), floor);
