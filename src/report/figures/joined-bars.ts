/** Gives series whose bars would be the same one row, which is labelled with all their names. */
import type { Series, Setting } from "../series/setting.ts";
import { seriesOf } from "../series/sweep-points.ts";

/** A shared bar has the colour of no protocol, so that each keeps its own in the page's other figures. */
const neutral = "#6b7280";

/** In the `setting` that this returns, each series has the label of its row, by which the page finds that. */
export function joinedBars<T extends { readonly series: string }>(
  all: readonly T[],
  whole: Setting,
  lookOf: (row: T) => string,
) {
  const looksOf = ({ label }: Series): string => all.flatMap((row) => (row.series === label ? lookOf(row) : [])).join();
  const sets = [...Map.groupBy(seriesOf(all, whole), looksOf).values()];
  const labelOf = (label: string): string =>
    (sets.find((set) => set.some((one) => one.label === label)) ?? [{ label }]).map((one) => one.label).join(", ");
  return {
    rows: all.flatMap((row) =>
      sets.some(([first]) => first!.label === row.series) ? { ...row, series: labelOf(row.series) } : [],
    ),
    series: sets.map(([first, ...others]) =>
      others.length === 0
        ? first!
        : { ...first!, label: labelOf(first!.label), style: { ...first!.style, colour: neutral } },
    ),
    setting: { ...whole, series: whole.series.map((one) => ({ ...one, label: labelOf(one.label) })) },
    notes: sets.some(({ length }) => length > 1) ? ["Protocols with the same values share a grey bar."] : [],
  };
}
