/** Writes a cell of the map of winners, for the table and for the figure. */
import { isGeneratorLimited } from "../../bench/analysis/caveats.ts";
import { runsAt } from "./points.ts";
import { leadIn, reasonsIn, type Standing } from "./rank.ts";
import { undecidedText } from "./reasons.ts";
import { list, range } from "./words.ts";

export interface Winners {
  /** Their names, or a word that says why there are none. */
  readonly who: string;
  /** Their difference from the next best, or "" if they have no common one. */
  readonly lead: string;
  readonly signs: string;
}

const signs = [
  { sign: "?", meaning: "cannot be ranked", applies: ({ doubt }: Standing) => doubt !== null },
  {
    sign: "†",
    meaning: "without protocols that were overloaded, failed a check, were spared a fault or cut off more sites",
    applies: ({ flawed }: Standing) => flawed.length > 0,
  },
  {
    sign: "‡",
    meaning: "limited by the load generator",
    applies: ({ all }: Standing) => all.some(({ runs }) => runs.some(isGeneratorLimited)),
  },
];

export function winnersOf(standing: Standing): Winners {
  const { best, behind, doubt } = standing;
  const ratio = leadIn(standing);
  const tie = reasonsIn(standing).length > 0 ? undecidedText([], runsAt([standing.point])) : "all level";
  const names = best.length > 1 && behind.length === 0 ? tie : list(best.map(({ name }) => name));
  return {
    who: doubt === null ? names || "none" : "",
    lead: ratio === null || ratio === Infinity ? "" : leadText(ratio),
    signs: signs.flatMap(({ sign, applies }) => (applies(standing) ? sign : [])).join(""),
  };
}

const leadText = (ratio: number): string =>
  ratio >= 2 ? `${range([ratio], 0.1)}×` : `${ratio < 1 ? "−" : "+"}${range([100 * Math.abs(ratio - 1)])} %`;

/** Explains what these cells have. `leads` is the word for their differences from the next best. */
export const keyOfMap = (all: readonly Standing[], leads = "Numbers"): string[] => [
  ...(all.some((one) => leadIn(one) !== null) ? [`${leads} give the difference from the next best.`] : []),
  ...(all.some(({ best, behind }) => best.length > 1 && behind.length > 0)
    ? [
        `The protocols in one cell are level, or ${undecidedText(all.flatMap(reasonsIn), runsAt(all.map(({ point }) => point)))}.`,
      ]
    : []),
  ...signs.flatMap(({ sign, meaning, applies }) => (all.some(applies) ? `${sign} ${meaning}` : [])),
];
