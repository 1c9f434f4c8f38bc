/**
 * Validates the flags of `paxbench saturate`. The flags that it shares with `run` are validated when the first step is
 * planned.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import { parseNumber } from "../../sdk/core/spelling.ts";
import { maxRate } from "../plan/draft/draft.ts";
import type { RunFlags } from "../plan/state/flags.ts";
import { parseThreshold } from "../analysis/threshold.ts";
import type { Ramp } from "./saturate.ts";

export interface RampFlags {
  readonly from: string;
  readonly to: string;
  readonly knee: string;
  readonly thresholds: readonly string[];
}

/** May throw a `UsageError`. */
export const rampOf = (flags: RunFlags, { from, to, knee, thresholds }: RampFlags): Ramp => {
  const first = numberIn("--from", from, 1, maxRate);
  return {
    flags,
    rule: { factor: numberIn("--knee", knee, 1.1, 1e6), thresholds: thresholds.map(parseThreshold) },
    search: { from: first, to: numberIn("--to", to, first, maxRate), confirms: flags.transport !== "sim" },
  };
};

const numberIn = (flag: string, text: string, min: number, max: number): number => {
  const number = parseNumber(text);
  if (number !== undefined && number >= min && number <= max) return number;
  throw new UsageError(`${flag} ${text}: allowed: a number in ${min}..${max}`);
};
