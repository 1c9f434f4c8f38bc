/** Collects the explanation of a run: the steps of single requests, where the mean latency goes, and the messages by type. */
import type { Recorder } from "../../../cluster/measure/recorder.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import type { Cause, Operation } from "./cause.ts";
import { type Step, stepsTo, type TimePart, timeParts, unexplained } from "./steps.ts";

export interface ExplainedStep {
  readonly kind: Cause["kind"];
  /** The type of a message, also while it waits for its link, the name of a timer, or what was awaited. */
  readonly name: string;
  readonly ms: number;
  /** This is false on the way of another command, or of none, as in an election. */
  readonly own: boolean;
  /** A message has the first two of these sites, and other steps the third. */
  readonly from?: string;
  readonly to?: string;
  readonly site?: string;
  /** This is set if the step had begun earlier, so that `ms` is only its rest. */
  readonly partial?: true;
  /** The other command, with the site of its client. */
  readonly command?: { readonly name: string; readonly site: string; readonly path?: "fast" | "slow" };
}

export interface ExplainedRequest {
  readonly site: string;
  readonly percentile: 50 | 99;
  readonly latencyMs: number;
  readonly steps: readonly ExplainedStep[];
}

export interface Explanation {
  readonly requests: readonly ExplainedRequest[];
  /** The parts of the mean latency over all `measured` requests, from a sample of `explained` ones. */
  readonly meanMs: Readonly<Record<TimePart, number>>;
  readonly measured: number;
  readonly explained: number;
  /** The messages between replicas in the measured window. */
  readonly messages: Readonly<Record<string, { readonly count: number; readonly bytes: number }>>;
}

/** The requests of one site whose latencies a histogram does not tell apart. The latest explained one stands for them. */
interface Bucket {
  count: number;
  latency: Micros;
  steps: readonly Step[];
}

/** After so many requests, only every `stride`-th of each bucket is explained. */
const [allUpTo, stride] = [20_000, 31];

/** Keeps the leading eleven bits, as a histogram of three decimal digits does. */
const bucketOf = (latency: Micros): number =>
  latency - (latency % 2 ** Math.max(0, Math.floor(Math.log2(latency)) - 10));

/** A percentile is known only at the end, so it keeps a request for each bucket, of which there is a bounded number. */
export class Explainer {
  readonly #buckets: Map<number, Bucket>[] = [];
  readonly #totals = new Map<TimePart, Micros>();
  readonly #messages = new Map<string, { count: number; bytes: number }>();
  #measured = 0;
  #explained = 0;

  sent(type: string, bytes: number): void {
    const sum = this.#messages.get(type) ?? this.#messages.set(type, { count: 0, bytes: 0 }).get(type)!;
    sum.count++;
    sum.bytes += bytes;
  }

  add(site: number, latency: Micros, operation: Operation | undefined, last: Cause | null, now: Micros): void {
    const [buckets, key] = [(this.#buckets[site] ??= new Map<number, Bucket>()), bucketOf(latency)];
    const bucket = buckets.get(key) ?? buckets.set(key, { count: 0, latency, steps: [] }).get(key)!;
    if (++this.#measured <= allUpTo || bucket.count % stride === 0) {
      this.#explained++;
      bucket.latency = latency;
      const due = now - latency;
      bucket.steps = operation && last ? stepsTo(last, operation, due) : [unexplained({ id: -1, site }, due, now)];
    }
    bucket.count++;
    for (const { part, time } of bucket.steps) this.#totals.set(part, (this.#totals.get(part) ?? 0) + time);
  }

  finish(recorder: Recorder, sites: readonly string[]): Explanation {
    const requests = this.#buckets.flatMap((buckets, site) =>
      ([50, 99] as const).map((percentile) => {
        const wanted = bucketOf(recorder.latencies("response", site).getValueAtPercentile(percentile));
        const nearest = buckets.keys().reduce((a, b) => (Math.abs(b - wanted) < Math.abs(a - wanted) ? b : a));
        const { latency, steps } = buckets.get(nearest)!;
        return {
          site: sites[site]!,
          percentile,
          latencyMs: latency / 1000,
          steps: steps.map((one) => named(one, sites)),
        };
      }),
    );
    const meanOf = (part: TimePart): number => Math.round((this.#totals.get(part) ?? 0) / (this.#measured || 1)) / 1000;
    return {
      requests,
      meanMs: Object.fromEntries(timeParts.map((part) => [part, meanOf(part)])) as Explanation["meanMs"],
      measured: this.#measured,
      explained: this.#explained,
      messages: Object.fromEntries([...this.#messages].sort(([, a], [, b]) => b.count - a.count)),
    };
  }
}

function named(
  { kind, name, time, own, from, place, isPartial, awaited }: Step,
  sites: readonly string[],
): ExplainedStep {
  return {
    kind,
    name,
    ms: time / 1000,
    own,
    ...(kind === "message" ? { from: sites[from.site]!, to: sites[place.site]! } : { site: sites[place.site]! }),
    ...(isPartial && kind !== "wait" && { partial: true }),
    ...(awaited && {
      command: { name: awaited.name, site: sites[awaited.client.site]!, ...(awaited.path && { path: awaited.path }) },
    }),
  };
}
