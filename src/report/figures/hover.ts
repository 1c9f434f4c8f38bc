/** Builds the Vega expressions for the tooltips of a figure's marks. */
import type { Setting } from "../series/setting.ts";
import { isInPercent, isSync, titleOf } from "../series/sweep-points.ts";

/** Returns a tooltip with the mark's position on the first line and its value on the second. */
export function hover(position: string, value: string) {
  return { tooltip: { expr: `${position} + '\\n' + ${value}` } };
}

/** Quotes text for use in an expression. */
export function words(text: string): string {
  return JSON.stringify(text);
}

/** Formats the number in a row's `field` as `measured` does. */
export function figure(field: string): string {
  const value = `datum[${words(field)}]`;
  return `format(${value}, ${value} === 0 ? 'd' : abs(${value}) < 1000 ? '.3r' : ',.0f')`;
}

/** Formats a median with its unit, and with its bounds if there are several runs. A share is shown in per cent. */
export function spreadText(median: string, low: string, high: string, unit: string, share = false): string {
  const of = (field: string) => (share ? `format(datum[${words(field)}], '.3~p')` : figure(field));
  const bounds = `datum.runs > 1 ? ' [' + ${of(low)} + ', ' + ${of(high)} + ']' : ''`;
  return `${of(median)} + (${bounds}) + ${words(unit === "" ? "" : ` ${unit}`)}`;
}

/** Formats the position of a sweep's point: the varied value, and the panel. */
export function sweptPosition(key: string, { runs }: Setting, field = "x"): string {
  const value = `datum[${words(field)}]`;
  const text = isInPercent(key)
    ? `format(100 * ${value}, '.6~r') + ' %'`
    : isSync(key)
      ? `${value} / 1000 + ' ms'`
      : value;
  return `${words(`${titleOf(key, runs)} `)} + ${text} + (datum.panel ? ', ' + datum.panel : '')`;
}
