/** Small helpers for lists, and for naming their values in a sentence. */

export const distinct = <T>(values: Iterable<T>): T[] => [...new Set(values)];

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const mean = (values: readonly number[]): number => sum(values) / values.length;

/** Returns "3", "3 or 5", or "3 to 7" for more than two numbers. Words keep their order. */
export function rangeText<T extends string | number | boolean>(
  all: readonly T[],
  text: (value: T) => string = String,
): string {
  const values = distinct(all);
  if (!values.every((value) => typeof value === "number")) return values.map(text).join(" or ");
  const rising = values.toSorted((a, b) => a - b);
  return rising.length <= 2 ? rising.map(text).join(" or ") : `${text(rising[0]!)} to ${text(rising.at(-1)!)}`;
}

/** Returns, for example, "1 run" or "1,200 runs". */
export const plural = (count: number, noun: string): string =>
  `${String(count).replaceAll(/\B(?=(?:\d{3})+$)/g, ",")} ${noun}${count === 1 ? "" : "s"}`;
