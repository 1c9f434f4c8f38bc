/** Gives the values of a varied key the colours that protocols have otherwise. */
import { keysIn } from "./excerpt.ts";
import type { Series, Setting } from "./setting.ts";
import { valueNamed } from "./spoken.ts";
import { styleOfValue, valueColours } from "./style.ts";
import { valuesIn } from "./sweep-points.ts";

export const hasFewValues = ({ runs }: Setting, key: string): boolean =>
  valuesIn(runs, key).length <= valueColours.length;

/** Returns a series for each value of `key`, with the runs of all protocols. */
export function seriesByValue({ series, runs: all }: Setting, key: string): Series[] {
  return valuesIn(all, key).map((value, index) => {
    const name = valueNamed(key, value, all);
    const runs = series.flatMap((one) => one.runs).filter(({ result }) => result.varied![key] === value);
    return { name, label: name, style: styleOfValue(index), runs };
  });
}

/** If there is only one protocol, a reader compares its settings, so the first key besides the `axis` gives the lines. */
export function valuesAsLines(setting: Setting, axis: string): Setting {
  const [only, ...others] = setting.series;
  const key = keysIn(setting, axis).find((one) => hasFewValues(setting, one));
  if (only === undefined || others.length > 0 || key === undefined) return setting;
  const series = seriesByValue(setting, key).map((one) => ({
    ...one,
    name: only.name,
    label: `${only.label}, ${one.label}`,
  }));
  return { ...setting, series, colouredBy: key };
}
