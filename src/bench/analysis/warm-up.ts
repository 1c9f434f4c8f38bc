/** Detects a warm-up that was too short from the run's timeline. */
import { disturbancesOf } from "./degraded.ts";
import { byChance } from "../result/interval.ts";
import type { RunResult } from "../result/result.ts";
import { mean, sum } from "../../sdk/core/lists.ts";

type Observed = Pick<RunResult, "timeline" | "latencyMs" | "faults" | "warmupMs" | "simulated" | "steady">;

export interface Rise {
  /** For how long, from the start of the measured window, throughput was low. */
  readonly lowMs: number;
  /** Throughput in that time, as a share of the later throughput. */
  readonly level: number;
  /** The time from the start of the measured window until it was steady. Null if it was still rising at the end. */
  readonly steadyAfterMs: number | null;
}

/** A start that lowers the mean throughput by a smaller share is not worth a warning. */
export const minBias = 0.03;
/** A start above this share of the later throughput counts as steady. */
const highestLevel = 0.85;
/** Standard deviations that chance is allowed. A cold run needs less evidence, because V8 is still compiling then. */
const [usualChance, coldChance] = [4, 1.5];
const coldMs = 1000;
const [fewestBlocks, maxBlocks] = [8, 20];

/** Returns the initial rise in throughput before the first fault, or null if there is none beyond random variation. */
export const riseOf = (run: Observed): Rise | null => {
  const { windowMs, completed } = run.timeline;
  const firstFaultMs = Math.min(...disturbancesOf(run).map(({ atMs }) => atMs));
  const counts = completed.slice(0, Math.max(0, Math.floor(firstFaultMs / windowMs)));
  const least = minBias * sum(completed);
  return slowRise(counts, run, least) ?? firstReplies(counts, run, least);
};

/** The warm-up was shorter than a request takes, so the window began before the first replies could arrive. */
const firstReplies = (counts: readonly number[], run: Observed, least: number): Rise | null => {
  const { windowMs } = run.timeline;
  const { p50, max } = run.latencyMs.response;
  if (run.warmupMs >= p50) return null;
  const longest = Math.min(Math.ceil((max - run.warmupMs) / windowMs), counts.length / 2);
  let [length, missing] = [0, least];
  for (let first = 1; first <= longest; first++) {
    const lack = first * mean(counts.slice(first)) - sum(counts.slice(0, first));
    if (lack > missing) [length, missing] = [first, lack];
  }
  if (length === 0) return null;
  const level = mean(counts.slice(0, length)) / mean(counts.slice(length));
  return { lowMs: length * windowMs, level, steadyAfterMs: length * windowMs };
};

/** The first blocks of the window are lower than its second half by more than the noise of that half explains. */
const slowRise = (counts: readonly number[], run: Observed, least: number): Rise | null => {
  const { windowMs } = run.timeline;
  const latency = run.latencyMs.response.mean / windowMs;
  const size = Math.max(1, Math.floor(counts.length / maxBlocks), Math.ceil(latency));
  const blocks = Array.from({ length: Math.floor(counts.length / size) }, (_, block) =>
    sum(counts.slice(block * size, (block + 1) * size)),
  );
  if (blocks.length < fewestBlocks) return null;
  const half = Math.floor(blocks.length / 2);
  const later = mean(blocks.slice(half));
  if (later === 0 || blocks[0]! >= Math.min(highestLevel * later, ...blocks.slice(half))) return null;

  // Closed-loop clients get their replies in bursts, so any span may lack as many replies as there are open requests.
  const open = (later * latency) / size;
  const chance = !run.simulated && !run.steady?.found && run.warmupMs < coldMs ? coldChance : usualChance;
  // A machine's noise is in proportion to throughput, and it drifts, so a longer span does not average it out.
  const highest = Math.min(highestLevel, Math.exp((-chance * noiseOf(blocks.slice(half))) / later));
  const isLow = (length: number): boolean => {
    const [first, expected] = [sum(blocks.slice(0, length)) + open, length * later];
    const byArrivals = byChance(expected * (1 + length / half), chance);
    return first < highest * expected && expected - first > Math.max(least, byArrivals);
  };
  if (!blocks.slice(0, half).some((_, block) => isLow(block + 1))) return null;

  // The low start ends where the blocks so far lack most, so that one lucky block does not end it.
  const lacks = blocks.map((_, length) => length * 0.9 * later - sum(blocks.slice(0, length)));
  const low = lacks.indexOf(Math.max(...lacks));
  const quarter = Math.floor(blocks.length / 4);
  const isLevel = low <= half && mean(blocks.slice(-quarter)) <= 1.1 * mean(blocks.slice(half, -quarter));
  const lowMs = low * size * windowMs;
  // A rise that outlasts the warm-up does not end in a moment, so a short dip is a stall.
  if (lowMs < run.warmupMs / 5) return null;
  return { lowMs, level: mean(blocks.slice(0, low)) / later, steadyAfterMs: isLevel ? lowMs : null };
};

/** The standard deviation around the line of least squares, because a rise that goes on is not noise. */
const noiseOf = (values: readonly number[]): number => {
  const [middle, level] = [(values.length - 1) / 2, mean(values)];
  const slope = sum(values.map((value, i) => (i - middle) * value)) / sum(values.map((_, i) => (i - middle) ** 2));
  return Math.sqrt(sum(values.map((value, i) => (value - level - slope * (i - middle)) ** 2)) / (values.length - 2));
};
