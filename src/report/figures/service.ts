/** Divides a site's timeline into the stretches in which it was served, was slow, had no reply or had no request. */
import { harnessOptionOf } from "../../bench/result/harness-option.ts";
import { median } from "../../bench/result/interval.ts";
import { waitAt } from "../../bench/result/metric.ts";
import type { RunResult, SiteResult } from "../../bench/result/result.ts";
import { sum } from "../../sdk/core/lists.ts";

export type State = "served" | "slower than before" | "no reply" | "no request";

export interface Stretch {
  readonly state: State;
  readonly fromMs: number;
  readonly toMs: number;
  /** The mean latency of its replies, or null without any. */
  readonly meanMs: number | null;
}

/** These are multiples of a site's usual latency. With one bound for slowness, a latency near it would flicker. */
const [slowUntil, slowFrom, noReplyFrom] = [1.7, 1.9, 3];
/** A longer pause between replies is shown, even if the site is slow or sends few requests. */
const longestPauseMs = 1000;
/** A pause in which a site would have sent this many requests is no chance. */
const manyRequests = 10;

/** A window with replies. */
interface Window {
  readonly index: number;
  readonly replies: number;
  readonly ms: number;
}

const repliesIn = (windows: readonly Window[]): number => sum(windows.map(({ replies }) => replies));
const meanOf = (windows: readonly Window[]): number =>
  sum(windows.map(({ replies, ms }) => replies * ms)) / repliesIn(windows);
const typicalOf = (windows: readonly Window[]): number => median(windows.map(({ ms }) => ms)) || 0;

/** All figures over time draw this run. Of two in the middle it is the worse. A run with an unanswered request has no longest wait. */
export const medianRun = (runs: readonly RunResult[]): RunResult =>
  runs.toSorted((a, b) => (waitAt(a) ?? Infinity) - (waitAt(b) ?? Infinity) || 0)[runs.length >> 1]!;

export function stretchesAt(site: SiteResult, run: RunResult): Stretch[] {
  if (site.timeline === undefined) return [{ state: "no request", fromMs: 0, toMs: run.durationMs, meanMs: null }];
  const { windowMs, meanMs } = site.timeline;
  // The replies in a standstill answer retries of requests that were executed before it, which is no service.
  const completed = site.timeline.completed.map((replies, at) =>
    run.faults?.standstills?.some(({ fromMs, toMs }) => fromMs <= at * windowMs && at * windowMs < toMs) ? 0 : replies,
  );
  const windowsIn = (from: number, to: number): Window[] =>
    completed
      .slice(from, to)
      .flatMap((replies, at) => (replies ? { index: from + at, replies, ms: meanMs[from + at] ?? 0 } : []));
  const all = windowsIn(0, completed.length);
  const faultMs = run.faults?.events[0]?.atMs ?? 0;
  const before = windowsIn(0, Math.floor(Math.max(0, faultMs) / windowMs));
  // Without earlier replies, the median may be that of an outage.
  const usualMs = before[0] ? meanOf(before) : Math.min(site.latencyMs.response.p50, longestPauseMs / noReplyFrom);
  const waits = waitsAt(site, run, all, usualMs);

  const states = Array<State>(completed.length).fill("no request");
  // In a long run, the pauses of a quiet site would be thousands of rectangles that are too narrow to see.
  const idleFromMs = Math.max(longestPauseMs, run.durationMs / 100);
  let isSlow = false;
  for (let at = 0; at <= all.length; at++) {
    const [from, to] = [(all[at - 1]?.index ?? -1) + 1, all[at]?.index ?? completed.length];
    // A single slow request is no change of service, unless it is very slow.
    const [ms, level] = [all[at]?.ms ?? 0, typicalOf(all.slice(Math.max(0, at - 2), at + 3))];
    isSlow = isSlow ? level > slowUntil * usualMs : Math.min(ms, level) > slowFrom * usualMs;
    const state = isSlow || ms > noReplyFrom * usualMs ? "slower than before" : "served";
    // A site that has become slow has empty windows between all its replies.
    const aroundMs = Math.max(typicalOf(all.slice(Math.max(0, at - 3), at)), typicalOf(all.slice(at + 1, at + 4)));
    const waited = waits(from, to);
    const isLong =
      waited * windowMs > Math.max(noReplyFrom * usualMs, Math.min(longestPauseMs, noReplyFrom * aroundMs));
    const isSteady = !isLong && all.length > 0 && (to - from) * windowMs <= idleFromMs;
    const isDelayed = waited * windowMs > slowFrom * usualMs;
    states.fill(isLong ? "no reply" : isDelayed ? "slower than before" : state, isSteady ? from : to - waited, to);
    states.fill(state, to, to + 1);
  }

  const starts = [...states.keys()].filter((index) => states[index] !== states[index - 1]);
  return starts.map((from, place) => {
    const [state, to] = [states[from]!, starts[place + 1] ?? states.length];
    const own = windowsIn(from, to);
    return { state, fromMs: from * windowMs, toMs: to * windowMs, meanMs: own[0] ? meanOf(own) : null };
  });
}

/** Returns a function that says in how many of some empty windows, counted from the last, a request was waiting. */
function waitsAt(site: SiteResult, run: RunResult, all: readonly Window[], usualMs: number) {
  const { windowMs, completed } = site.timeline!;
  const { max } = site.latencyMs.response;
  // The slowest request of a window took this long if the others took their usual time.
  const longestIn = ({ replies, ms }: Window): number => ms + (replies - 1) * Math.max(0, ms - usualMs);
  // For each window, this is when the oldest request was sent that got its reply then or later.
  const oldest = Array<number>(completed.length + 1).fill(Infinity);
  for (const one of all) oldest[one.index] = one.index + 0.5 - Math.min(max, longestIn(one)) / windowMs;
  for (let index = completed.length - 1; index >= 0; index--)
    oldest[index] = Math.min(oldest[index]!, oldest[index + 1]!);
  // A request that no window explains was answered after the last one, or never.
  const isLate = all.every((one) => 1.1 * longestIn(one) < max);
  const lastMs = site.unanswered ? Infinity : isLate ? max : 0;
  const isBusy = !run.openLoop && !Number(harnessOptionOf(run, "think"));
  const rate = repliesIn(all) / ((all.at(-1)?.index ?? 0) + 1);
  return (from: number, to: number): number => {
    const length = to - from;
    if (length === 0) return 0;
    const hadRequests = isBusy || rate * length >= manyRequests;
    if (hadRequests && (site.unanswered || max >= (length * windowMs) / 2)) return length;
    const since = to === completed.length ? to - lastMs / windowMs : Math.min(to, oldest[to]!);
    return Math.min(length, Math.round(to - since));
  };
}
