/** Skewed random choices for workloads. */
import type { Random } from "../core/random.ts";

/** Draws a rank from 0 to items-1. Rank 0 is the most likely. */
export type Ranks = (random: Random) => number;

/**
 * Returns a sampler for Zipf's law: the probability of rank k is proportional to 1 / (k+1)^exponent. It supports any
 * exponent from 0 (uniform) up, and up to 2^53 items. It needs no table, and fewer than 1.1 draws per rank on average.
 * The method is from Hörmann and Derflinger, "Rejection-inversion to generate variates from monotone discrete
 * distributions", ACM TOMACS 6(3), 1996.
 */
export const zipf = (items: number, exponent: number): Ranks => {
  const density = (x: number): number => Math.exp(-exponent * Math.log(x));
  /** Integrates the density. Near an exponent of 1 it uses a series, because the closed form is undefined there. */
  const integral = (x: number): number => {
    const log = Math.log(x);
    return log * relativeExp((1 - exponent) * log);
  };
  const inverse = (y: number): number => {
    const t = Math.max(-1, y * (1 - exponent));
    return Math.exp(y * relativeLog(t));
  };
  const top = integral(1.5) - 1;
  const bottom = integral(items + 0.5);
  const squeeze = 2 - inverse(integral(2.5) - density(2));
  return (random) => {
    for (;;) {
      const u = bottom + fine(random) * (top - bottom);
      const x = inverse(u);
      const k = Math.min(items, Math.max(1, Math.round(x)));
      if (k - x <= squeeze || u >= integral(k + 0.5) - density(k)) return k - 1;
    }
  };
};

/** Returns a fraction with 53 random bits, because 32 bits would never select some of a very large number of items. */
const fine = (random: Random): number => (random.below(2 ** 21) * 2 ** 32 + random.below(2 ** 32)) / 2 ** 53;

/** Returns (e^x - 1) / x. */
const relativeExp = (x: number): number => (Math.abs(x) > 1e-8 ? Math.expm1(x) / x : 1 + x / 2);

/** Returns ln(1 + x) / x. */
const relativeLog = (x: number): number => (Math.abs(x) > 1e-8 ? Math.log1p(x) / x : 1 - x / 2);
