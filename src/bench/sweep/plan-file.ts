/** Reads the plan files that describe sweeps (`--plan`). */
import { z } from "zod";
import type { RunFlags } from "../plan/state/flags.ts";
import { builtIn, fileOf } from "../plan/draft/catalog.ts";
import { harnessName } from "../plan/state/precedence.ts";
import { allowedOf, decidingMetrics } from "../result/metric.ts";
import { clientKeys } from "../result/client-keys.ts";
import type { ResultFile } from "../result/result.ts";
import { millisecond } from "../../sdk/core/ids.ts";
import { parseDuration } from "../../sdk/core/option.ts";
import { onOneLine, parseList } from "../../sdk/core/spelling.ts";
import { fields, nameField, readLocated } from "../../sdk/text/shaped.ts";
import { withPath } from "./plan-paths.ts";
import { axisOf, flagKeys, problemOfKey, valuesOf, variedFlags, type Axis } from "./vary.ts";

export type Asked = Pick<
  NonNullable<ResultFile["sweep"]>,
  "question" | "measure" | "versus" | "titles" | "latencyBoundMs"
>;

export interface PlanFile {
  readonly name: string;
  readonly summary: string;
  readonly isBuiltIn: boolean;
  readonly asked: Asked;
  /** The flags of `run` that the file sets. */
  readonly run: Partial<RunFlags>;
  readonly axes: readonly Axis[];
  /** Simulated points that have one of the values in each list of `at` may run for up to this duration. */
  readonly longer: readonly { readonly at: Readonly<Record<string, readonly string[]>>; readonly duration: string }[];
  /** Returns the `file:line:column` of a key, or of the whole `vary` section. */
  locationOf(key: string | undefined): string;
}

/** These flags define the experiment of a plan. A sweep never drops them, because its results would answer a different question. */
export const experimentKeys = ["protocol", "topology", "sites", "workload", "scenario"] as const;

/** Returns the values that a plan sets or varies for a flag. */
export const textsIn = ({ run, axes }: PlanFile, key: (typeof experimentKeys)[number]): readonly string[] =>
  axes.find((axis) => axis.key === key)?.texts ?? [run[key] ?? []].flat();

export const planNames = (): string[] => [...builtIn("plans").keys()];

const scalar = z
  .union([z.string().min(1), z.number(), z.boolean()], { error: "allowed: a text, a number, true or false" })
  .transform(String);

const listed = (given: unknown): unknown => (Array.isArray(given) ? given : [given]);

/** Values are a list, or a string as `--vary` takes it, with commas and ranges such as 1..8. */
const values = z
  .preprocess(
    (given) => (typeof given === "string" ? given.split(",") : listed(given)),
    z.array(scalar).min(1, { error: "allowed: a list with at least one value" }),
  )
  .transform((texts, context) => {
    const found = valuesOf(texts);
    if (typeof found !== "string") return found;
    context.addIssue({ code: "custom", message: found });
    return z.NEVER;
  });

const said = (what: string) => ({
  error: ({ input }: { readonly input?: unknown }): string => (input === undefined ? `is missing: ${what}` : what),
});

const mapping = said("allowed: a mapping of names to values");

const vary = z.record(z.string(), values, mapping).superRefine((given, context) => {
  for (const key of Object.keys(given)) {
    const problem = problemOfKey(key);
    if (problem !== null) context.addIssue({ code: "custom", path: [key], message: problem });
  }
});

/** The flags of `run`, as a file spells them. */
export const runFields = fields({
  protocol: z.preprocess(listed, z.array(scalar)).optional(),
  ...(Object.fromEntries(variedFlags.map((flag) => [flag, scalar.optional()])) as Record<
    Exclude<(typeof variedFlags)[number], "spread">,
    z.ZodOptional<typeof scalar>
  >),
  sites: z
    .preprocess(listed, z.array(scalar))
    .transform((names) => names.join(","))
    .optional(),
  "one-way": z.boolean({ error: "allowed: true or false" }).optional(),
  "topology-fields": z.string({ error: "allowed: a text such as from=a,to=b,delay=p90" }).optional(),
  spread: z.boolean({ error: "allowed: true or false" }).optional(),
  spares: scalar.optional(),
  repeat: scalar.optional(),
  paired: z.boolean({ error: "allowed: true or false" }).optional(),
  history: z.boolean({ error: "allowed: true or false" }).optional(),
  set: z
    .record(z.string(), scalar, mapping)
    .transform((given) => Object.entries(given).map(([name, value]) => `${name}=${value}`))
    .optional(),
});

/** Returns the item of a list of protocols that defines this alias. */
export const definitionIn = (protocols: readonly string[] = [], alias: string): string | undefined =>
  protocols.find((item) => item.startsWith(`${alias}=`));

const numberIn = (text: string): number => (text.endsWith("%") ? Number(text.slice(0, -1)) / 100 : Number(text));

/** Returns whether a list has this value, which it may spell differently, as 50% for 0.5. */
export const hasValue = (values: readonly string[] = [], text = ""): boolean =>
  values.some((one) => one === text || numberIn(one) === numberIn(text));

const text = z.string(said("allowed: a text")).overwrite(onOneLine);
const measures = decidingMetrics.map(({ name }) => name);
const aTime = said("allowed: a time above zero, such as 10ms");
const aPair = said("allowed: the names of two protocols or aliases, such as [a, b]");
const shape = fields({
  name: nameField,
  summary: text.default(""),
  question: text.trim().min(1, { error: "allowed: a text" }).optional(),
  measure: z.enum(measures, { error: `allowed: ${allowedOf(decidingMetrics)}` }).optional(),
  versus: z
    .preprocess((given) => (typeof given === "string" ? parseList(given) : given), z.array(scalar, aPair))
    .refine((names) => names.length === 2 && names[0]!.toLowerCase() !== names[1]!.toLowerCase(), aPair)
    .optional(),
  latencyBound: z
    .string(aTime)
    .transform((time) => (parseDuration(time) ?? 0) / millisecond)
    .refine((ms) => ms > 0, aTime)
    .optional(),
  titles: z.record(z.string(), text.trim().pipe(nameField), mapping).optional(),
  run: runFields.default({}),
  vary,
  longer: z
    .array(fields({ at: vary, duration: z.string(aTime).refine((time) => (parseDuration(time) ?? 0) > 0, aTime) }), {
      error: "allowed: a list such as [{ at: { clients: [1, 2] }, duration: 60s }]",
    })
    .default([]),
})
  .refine(
    ({ longer, vary: varied }) =>
      longer.every(({ at }) =>
        Object.entries(at).every(([key, values]) => values.every((one) => hasValue(varied[key], one))),
      ),
    {
      path: ["longer"],
      error: "allowed in at: the keys of vary, with values that it has",
    },
  )
  .refine(({ vary: varied }) => !flagKeys.some((key) => key in varied && `${harnessName}.${key}` in varied), {
    path: ["vary"],
    error: "allowed: a flag's name either with run. or without it",
  })
  .refine(
    ({ titles = {}, run }) => Object.keys(titles).every((alias) => definitionIn(run.protocol, alias) !== undefined),
    {
      path: ["titles"],
      error: "allowed: titles for the aliases in run.protocol",
    },
  )
  .refine(({ titles = {} }) => new Set(Object.values(titles)).size === Object.keys(titles).length, {
    path: ["titles"],
    error: "allowed: a different title for each alias",
  })
  .refine(
    (plan) => !clientKeys.every((key) => key in plan.run || key in plan.vary || `${harnessName}.${key}` in plan.vary),
    {
      path: ["run"],
      error: "allowed in run and vary: either clients or total-clients",
    },
  )
  .refine(
    (plan) => plan.latencyBound === undefined || clientKeys.includes(axisOf(Object.keys(plan.vary)[0] ?? "", []).key),
    {
      path: ["latencyBound"],
      error: "allowed if clients or total-clients is the first key of vary",
    },
  );

/** Loads a built-in plan by name, or a file. May throw a `UsageError`. */
export const loadPlan = (spec: string): PlanFile => {
  const file = fileOf("--plan", spec, builtIn("plans"));
  const { content, locationOf } = readLocated(file, shape);
  const withPaths = <T>(key: string, value: T): T => {
    if (Array.isArray(value)) return value.map((each: string) => withPath(file, key, each)) as T;
    return typeof value === "string" ? (withPath(file, key, value) as T) : value;
  };
  const {
    name,
    summary,
    question,
    measure,
    versus,
    titles,
    latencyBound: latencyBoundMs,
    vary: varied,
    longer,
  } = content;
  const isBuiltIn = [...builtIn("plans").values()].includes(file);
  const axes = Object.entries(varied).map(([typed, texts]): Axis => {
    // A built-in plan knows no plug-in, so its flags always mean the harness.
    const axis = axisOf(isBuiltIn && flagKeys.includes(typed) ? `${harnessName}.${typed}` : typed, texts, flagKeys);
    return { ...axis, texts: withPaths(axis.key, texts) };
  });
  return {
    name,
    summary,
    isBuiltIn,
    asked: {
      ...(question && { question }),
      ...(measure && { measure }),
      ...(versus && { versus }),
      ...(titles && { titles }),
      ...(latencyBoundMs && { latencyBoundMs }),
    },
    run: Object.fromEntries(
      Object.entries(content.run)
        .filter(([, value]) => value !== undefined)
        .map(([key, value]) => [key, withPaths(key, value)]),
    ),
    axes,
    longer,
    locationOf: (key) =>
      locationOf(
        key === undefined
          ? ["vary"]
          : key in varied
            ? ["vary", key]
            : `${harnessName}.${key}` in varied
              ? ["vary", `${harnessName}.${key}`]
              : key in content.run
                ? ["run", key]
                : key === "versus"
                  ? [key]
                  : ["run", "set", key],
      ),
  };
};
