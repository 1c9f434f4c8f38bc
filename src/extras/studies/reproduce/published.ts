/**
 * The format of the files in catalog/published. Each has a paper's values, how they were read, and the runs that
 * reproduce them.
 */
import { basename } from "node:path";
import { z } from "zod";
import { didYouMean } from "../../../sdk/text/did-you-mean.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import { builtIn } from "../../../bench/plan/draft/catalog.ts";
import { fields, numeric, readShaped } from "../../../sdk/text/shaped.ts";
import type { RunFlags } from "../../../bench/plan/state/flags.ts";
import { runFields } from "../../../bench/sweep/plan-file.ts";

const text = z.string({ error: "allowed: a text" }).min(1, { error: "allowed: a text" });
const positive = z.number({ error: "allowed: a number" }).min(0, { error: "allowed: a number from 0 on" });

const point = fields({
  /** The position on the figure's first axis. It is a site's name if one site is measured. */
  at: numeric(z.union([text, z.number()])),
  /** A number in the figure's unit, or a word. */
  value: numeric(z.union([text, positive])),
  /** True if the value was read off the plot and is not printed in the paper. */
  readOffPlot: z.boolean(),
  /** The reading error on either side, in the figure's unit. */
  error: positive.default(0),
  /** True if the paper gives the value as a lower or an upper bound. */
  atLeast: z.boolean().default(false),
  atMost: z.boolean().default(false),
  /** The theoretical value, if no protocol's closed form gives it. `inferred` or `setup` has the formula. */
  theory: positive.optional(),
  note: text.optional(),
  run: runFields.default({}),
});

/** Candidate values for settings that the paper does not state. Our result is the range over them. */
const inputs = z.array(fields({ name: text, run: runFields })).min(1);

/** What is measured in our runs. */
const measure = z.discriminatedUnion("kind", [
  /**
   * `read` is the response time of reads. `over` selects the point's site, or the mean, minimum or maximum over all
   * sites.
   */
  fields({
    kind: z.literal("latency"),
    of: z.enum(["commit", "execute", "response", "read"]),
    statistic: z.enum(["p50", "mean", "max"]),
    over: z.enum(["site", "mean", "min", "max"]),
    inputs: inputs.optional(),
  }),
  fields({ kind: z.literal("throughput") }),
  /** The percentage of commands that were committed on the fast path. */
  fields({ kind: z.literal("fastPath") }),
  /**
   * The time without a leader after a crash, over `trials` elections. `rttMs` is the round trip between replicas, with
   * several values if the paper does not explain its broadcast time. An election is given up after `limitMs`.
   */
  fields({
    kind: z.literal("election"),
    statistic: z.enum(["median", "mean", "min", "max"]),
    rttMs: z.array(positive).min(1),
    trials: z.number().int().min(1),
    limitMs: positive,
  }),
  /**
   * The time from a scenario's first fault to the first reply to a request made after its last, in units of
   * `timeoutMs`.
   */
  fields({
    kind: z.literal("service"),
    statistic: z.enum(["median", "verdict"]),
    timeoutMs: positive,
    seeds: z.number().int().min(1),
  }),
  /** The word is "stops" if no client had a reply for `atLeastMs`, and otherwise "continues". */
  fields({ kind: z.literal("outage"), atLeastMs: positive }),
  /**
   * The cost of the scenario's membership change: the throughput lost (%), how long it was reduced (s), or the longest
   * time without a reply (s). `windowMs` is the paper's sampling window, and the loss is that of the worst window.
   */
  fields({
    kind: z.literal("change"),
    of: z.enum(["lost", "reduced", "stall"]),
    windowMs: positive.default(0),
    inputs,
  }),
]);

const series = fields({
  name: text,
  measure,
  /** The value of `Protocol.closedForm` that is shown beside our result. */
  theory: z.enum(["log", "conflicting"]).optional(),
  run: runFields.default({}),
  points: z.array(point).min(1),
});

const shape = fields({
  title: text,
  paper: text,
  figure: text,
  /** What the paper ran. */
  setup: text,
  /** What we had to assume because the paper does not say, and what differs in our runs. */
  inferred: z.array(text).default([]),
  differs: z.array(text).default([]),
  /** The fraction by which our value may differ from the published one, in addition to the reading error. */
  tolerance: fields({ share: positive, why: text }),
  unit: z.string(),
  x: text,
  y: text,
  /** If this is set, values are compared as multiples of that series' value. */
  relativeTo: text.optional(),
  run: runFields.default({}),
  series: z.array(series).min(1),
});

export type Published = z.infer<typeof shape> & { readonly id: string };
export type PublishedSeries = Published["series"][number];
export type PublishedPoint = PublishedSeries["points"][number];
export type Measure = PublishedSeries["measure"];
/** Flags that a file, a series or a point sets. */
export type GivenFlags = { readonly [K in keyof RunFlags]?: RunFlags[K] | undefined };

export const publishedIds = (): string[] => [...builtIn("published").keys()];

/** Loads a built-in figure by name. May throw a `UsageError`. */
export const loadPublished = (id: string): Published => {
  const file = builtIn("published").get(id);
  const ids = [...publishedIds(), "all"];
  if (file === undefined)
    throw new UsageError(`no published figure ${id}${didYouMean(id, ids)}: allowed: ${ids.join(", ")}`);
  const published = { id: basename(file).replace(/\.yaml$/, ""), ...readShaped(file, shape) };
  const { relativeTo, series: all } = published;
  if (relativeTo !== undefined && !all.some(({ name }) => name === relativeTo)) {
    throw new UsageError(
      `${file}: relativeTo: no series ${relativeTo}; allowed: ${all.map(({ name }) => name).join(", ")}`,
    );
  }
  return published;
};
