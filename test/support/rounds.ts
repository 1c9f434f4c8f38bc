/** What benchmarks that go round after round have in common. */
import { UsageError } from "../../src/sdk/core/errors.ts";
import { spread } from "../../src/report/series/spread.ts";
import type { RunResult } from "../../src/bench/result/result.ts";

/** Throws a `UsageError`. */
export const roundsOf = (flag: string): number => {
  if (!/^[1-9]\d*$/.test(flag)) throw new UsageError(`--rounds "${flag}": allowed: a whole number from 1 on`);
  return Number(flag);
};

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
