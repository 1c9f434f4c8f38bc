/** Chooses the next rate of a ramp. It doubles the rate until one fails, and then bisects. */

export interface Try {
  /** The rate in ops/s. */
  readonly rate: number;
  readonly held: boolean;
}

export interface Search {
  readonly from: number;
  readonly to: number;
  /** True if a run may fail by chance, so that a rate only counts as broken after it has failed twice. */
  readonly confirms: boolean;
}

/** The search ends when the two bounds are within this factor. */
const precision = 1.1;
/** If even the first rate fails, the search goes down to this fraction of it. */
const lowest = 1 / 1024;

export interface Bounds {
  /** The highest rate that held and is below all that broke, or null. */
  readonly held: number | null;
  /** The lowest rate that broke, or null. */
  readonly broken: number | null;
}

export const boundsOf = (tries: readonly Try[], { confirms }: Pick<Search, "confirms">): Bounds => {
  const byRate = Map.groupBy(tries, ({ rate }) => rate);
  const rates = (of: (attempts: readonly Try[]) => boolean): number[] =>
    [...byRate].flatMap(([rate, attempts]) => (of(attempts) ? [rate] : []));
  const held = (attempts: readonly Try[]): boolean => attempts.some((each) => each.held);
  const broken = Math.min(...rates((attempts) => !held(attempts) && attempts.length >= (confirms ? 2 : 1)));
  const below = rates(held).filter((rate) => rate < broken);
  return { held: below.length === 0 ? null : Math.max(...below), broken: broken === Infinity ? null : broken };
};

/** Returns the next rate in ops/s, or null if the knee is found or lies outside the bounds. */
export const nextRate = (tries: readonly Try[], search: Search): number | null => {
  const last = tries.at(-1);
  if (last === undefined) return search.from;
  if (search.confirms && !last.held && tries.filter(({ rate }) => rate === last.rate).length === 1) return last.rate;
  const { held, broken } = boundsOf(tries, search);
  if (broken === null) return held! < search.to ? Math.min(held! * 2, search.to) : null;
  if (held === null) return broken / 2 < search.from * lowest ? null : rounded(broken / 2);
  return broken / held <= precision ? null : rounded(Math.sqrt(held * broken));
};

const rounded = (rate: number): number => Number(rate.toPrecision(3));
