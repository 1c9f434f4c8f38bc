/** What benchmarks that go round after round have in common. */
import { UsageError } from "../../src/sdk/core/errors.ts";
import { spread } from "../../src/report/series/spread.ts";
import { meanRatio, type Ratio } from "../../src/bench/result/interval.ts";
import type { RunResult } from "../../src/bench/result/result.ts";

/** Parses the value of a flag, or throws a `UsageError`. */
export const countOf = (flag: string, value: string, least = 1): number => {
  if (/^\d+$/.test(value) && Number(value) >= least) return Number(value);
  throw new UsageError(`${flag} "${value}": allowed: a whole number from ${least} on`);
};

export const roundsOf = (value: string, least = 1): number => countOf("--rounds", value, least);

export const ratioText = ({ ratio, low, high }: Ratio): string =>
  `${ratio.toFixed(3)} [${low.toFixed(3)}, ${high.toFixed(3)}]`;

/** Formats the geometric mean of a ratio of each round, with its interval. */
export const meanRatioText = <T>(rounds: readonly T[], ratio: (round: T) => number): string =>
  ratioText(meanRatio(rounds.map(ratio)));

export const ratioLegend = "ratios are geometric means with 95 % intervals";

/** The median of a figure of each round, and its bounds. */
export const spreadText = <T>(rounds: readonly T[], digits: number, figure: (round: T) => number): string => {
  const { median, low, high } = spread(rounds.map(figure));
  return `${median.toFixed(digits)} [${low.toFixed(digits)}, ${high.toFixed(digits)}]`;
};

/** Returns the CPU time of replicas, clients and checker together, in µs per operation. */
export const cpuMicrosOf = ({ work, completed }: RunResult): number => {
  const { replicas, loads, judge: checker } = work!;
  return ([...replicas, ...loads, checker].reduce((sum, node) => sum + (node?.cpuMs ?? 0), 0) * 1000) / completed;
};
