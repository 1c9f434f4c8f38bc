/** Finds the series that share the win of a plan's pair. Only the pair decides where a stretch of points ends. */
import { leadOf } from "../../bench/analysis/lead.ts";
import { type Contender, isAhead, medians, type Standing } from "./rank.ts";
import { lookEqual } from "./words.ts";

/** Returns the series outside the pair, in the order of the experiment. */
export const othersAt = ({ point, whole }: Standing): Contender[] =>
  (whole?.point.entries ?? []).flatMap(({ name }) =>
    point.entries.some((one) => one.name === name) ? [] : whole!.all.filter((one) => one.name === name),
  );

/** Returns the others that would be among the best without the series that beat the pair. Those have a sentence of their own. */
export function sharersAt(standing: Standing): Contender[] {
  const { best, whole } = standing;
  if (best.length === 0 || whole === undefined) return [];
  const field = whole.all.filter((one) => !isAhead(one, best[0]!));
  return othersAt(standing).filter(
    (one) =>
      field.includes(one) &&
      !one.flaw &&
      !field.some((rival) => rival !== one && isAhead(rival, one)) &&
      (whole.doubt === null || isLevel(one, best[0]!)),
  );
}

const isLevel = (a: Contender, b: Contender): boolean => leadOf(a, b).kind === "level";

/** Adds the others that are level with the best at every point of `stretch`, and those that always have the loser's value. */
export function withEquals(stretch: readonly Standing[]): Standing[] {
  const throughout = (found: (standing: Standing) => Contender[]): Contender[][] => {
    const all = stretch.map(found);
    return all.map((own) => own.filter(({ name }) => all.every((some) => some.some((one) => one.name === name))));
  };
  const winners = throughout((at) => sharersAt(at).filter((one) => at.best.every((best) => isLevel(one, best))));
  const losers = throughout((at) =>
    othersAt(at).filter((one) =>
      at.behind.some((next) => lookEqual(medians([one, next])) && isAhead(at.best[0]!, one)),
    ),
  );
  return stretch.map((one, at) => ({
    ...one,
    best: [...one.best, ...winners[at]!],
    behind: [...one.behind, ...losers[at]!],
  }));
}
