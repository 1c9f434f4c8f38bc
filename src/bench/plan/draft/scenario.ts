/** Reads and validates scenario files, which list faults and their times. See docs/faults.md. */
import { existsSync } from "node:fs";
import { z } from "zod";
import { UsageError } from "../../../sdk/core/errors.ts";
import { millisecond, second, type Micros, type ReplicaId } from "../../../sdk/core/ids.ts";
import { inputLimits } from "../../../sdk/core/limits.ts";
import { parseDuration, share as shareOption } from "../../../sdk/core/option.ts";
import { spelled } from "../../../sdk/core/spelling.ts";
import { changesMembers, type Fault, type Scenario, type Step, type Target } from "../../../cluster/faults/scenario.ts";
import { unnamedSites } from "../../../cluster/network/topology.ts";
import { builtIn, fileOf } from "./catalog.ts";
import type { ImpliedFlags, RunFlags } from "../state/flags.ts";
import { fields, nameField, readShaped, typedAs } from "../../../sdk/text/shaped.ts";
import { downPrefix, forEachReplica, regionDown } from "./regions.ts";
import { replicaNamed } from "./replica-name.ts";
import { numberBelow, oneGroup, scoped, type GroupCounts } from "./step-scope.ts";
import { kinds, kindsThat, type Kind } from "../../../cluster/faults/kinds.ts";

export const scenarioNames = (): string[] => [...builtIn("scenarios").keys()];

/**
 * Returns the one-line summary of a built-in scenario, and the end of its fault if that comes within `durationMs`. `sites` has a
 * site for each role that its steps name, in their order, and replaces the roles in the summary.
 */
export function scenarioSummary(name: string, durationMs = Infinity, sites: readonly string[] = []): string {
  const shape = z.looseObject({ summary: z.string(), steps: z.array(z.looseObject({ at: z.string() })) });
  const { summary: general, steps } = readShaped(builtIn("scenarios").get(name)!, shape);
  const role = /leader|follower\d/g;
  const roles: string[] = JSON.stringify(steps).match(role) ?? [];
  const summary = general.replaceAll(role, (word) => sites[roles.indexOf(word)] ?? word);
  const end = steps.find((step) => "heal" in step || "restart" in step);
  const at = end && parseDuration(end.at)!;
  if (at === undefined || at >= durationMs * millisecond) return summary;
  return `${summary}; ${"heal" in end! ? "this ends" : "it restarts from its journal"} at ${at / second} s`;
}

const microsOf = (given: unknown, context: z.RefinementCtx): Micros => {
  const micros = parseDuration(typedAs(given));
  if (micros !== undefined) return micros;
  const what = given === undefined ? "missing" : `${JSON.stringify(given)} is not a time`;
  context.addIssue({ code: "custom", message: `${what}: allowed: a number with us, ms, s or m` });
  return z.NEVER;
};

const duration = z.unknown().transform(microsOf);
const moment = z.unknown().transform((given, context) => (given === "warmup" ? given : microsOf(given, context)));

const conditions = kindsThat(({ inWarmup }) => inWarmup);

const numberIn = (min: number, max: number) => {
  const error = `allowed: a number in ${min}..${max}`;
  return z.number({ error }).min(min, { error }).max(max, { error });
};

type Word = Exclude<Target, ReplicaId>;

const unsynced = z.enum(["lost", "kept", "torn"], { error: "allowed: lost, kept or torn" });

/** Accepts a word or a mapping. Unlike a union, it reports the errors of the form that was meant. */
const either = <A, B>(word: z.ZodType<A>, mapping: z.ZodType<B>) =>
  z
    .unknown()
    .transform((given, context) => parsedBy<A | B>(typeof given === "object" ? mapping : word, given, context));

const parsedBy = <T>(shape: z.ZodType<T>, given: unknown, context: z.RefinementCtx): T => {
  const result = shape.safeParse(given);
  if (result.success) return result.data;
  for (const issue of result.error.issues) context.addIssue({ ...issue });
  return z.NEVER;
};

const under = (field: string, shape: z.ZodType<Fault>) =>
  fields({ [field]: shape }).transform((given) => given[field]!);

/**
 * Returns the schema of each fault under its type, as in `crash: leader` or `loss: { from: leader, to: all, share: 0.1
 * }`. A replica is named by its number, its site, or a role of `Target`. `mappings` has the form beside a scope, if that
 * is another one.
 */
const faultsAt = (sites: readonly string[], groupCounts?: GroupCounts) => {
  const followers = sites.slice(1).map((_, index): Word => `follower${index + 1}`);
  const replicaOr = <const W extends Word | "all">(words: readonly W[], more: readonly W[] = []) =>
    z.unknown().transform((given, context): ReplicaId | W => {
      const text = typedAs(given);
      const named = [...words, ...more];
      const meant = named.find((word) => word === text) ?? replicaNamed(text, sites) ?? spelled(text, named);
      if (meant !== undefined) return meant;
      const allowed = [...words, `0..${sites.length - 1}`, ...sites, ...more].join(", ");
      const problem = given === undefined ? "missing" : `no replica ${JSON.stringify(given)}`;
      context.addIssue({ code: "custom", message: `${problem}: allowed: ${allowed}` });
      return z.NEVER;
    });
  const target = replicaOr<Word>(["leader", "asked", "follower"], followers);
  const end = replicaOr<Word | "all">(["all", "leader", "asked", "follower"], followers);
  const link = z.tuple([end, end], { error: "allowed: [from, to]" });
  const site = replicaOr<never>([]);
  const members = "allowed: a list of replicas";
  const pairs = "allowed: a list of pairs: [[replica, replica], …]";
  const groups = "allowed: a list of groups of replicas: [[0, 1], [2, 3, 4]]";
  const fraction = z.preprocess((given) => shareOption(0, "").parse(typedAs(given)), numberIn(0, 1));
  const share = fields({ from: end, to: end, share: fraction });
  const alone = target.transform((replica) => ({ replica }));
  const crashed = end.transform((replica) => ({ replica }));
  const withFate = fields({ replica: end, unsynced });
  const peers = z.array(target, { error: members }).exactOptional();
  const whole = fraction.default(1);
  const ranges = groupCounts?.count ?? 0;
  const move = fields({ range: numberBelow(ranges, "range"), to: numberBelow(ranges, "partition") });
  const plain = {
    crash: either(crashed, withFate).transform((given): Fault => ({ type: "crash", ...given })),
    restart: replicaOr(["all"]).transform((replica): Fault => ({ type: "restart", replica })),
    crashBeforeSync: alone.transform((given): Fault => ({ type: "crashBeforeSync", ...given })),
    crashNewLeader: z.literal(true, { error: "allowed: true" }).transform((): Fault => ({ type: "crashNewLeader" })),
    wipe: alone.transform((given): Fault => ({ type: "wipe", ...given })),
    damage: alone.transform((given): Fault => ({ type: "damage", ...given })),
    pause: fields({ replica: target, for: duration }).transform((given): Fault => ({ type: "pause", ...given })),
    slow: fields({ replica: target, each: duration }).transform((given): Fault => ({ type: "slow", ...given })),
    slowDisk: fields({ replica: target, sync: duration }).transform((given): Fault => ({ type: "slowDisk", ...given })),
    clock: fields({ replica: target, rate: numberIn(0.01, 100).default(1), jump: duration.default(0) }).transform(
      (given): Fault => ({ type: "clock", ...given }),
    ),
    cut: link.transform(([from, to]): Fault => ({ type: "cut", from, to })),
    loss: share.transform((given): Fault => ({ type: "loss", ...given })),
    duplicate: share.transform((given): Fault => ({ type: "duplicate", ...given })),
    reorder: share.transform((given): Fault => ({ type: "reorder", ...given })),
    delay: fields({ from: end, to: end, extra: duration }).transform((given): Fault => ({ type: "delay", ...given })),
    isolate: alone.transform((given): Fault => ({ type: "isolate", ...given })),
    twin: either(alone, fields({ replica: target, peers })).transform((given): Fault => ({ type: "twin", ...given })),
    silent: either(alone, fields({ replica: target, peers })).transform((given): Fault => ({
      type: "silent",
      ...given,
    })),
    corrupt: either(alone, fields({ replica: target, peers, share: whole })).transform((given): Fault => ({
      type: "corrupt",
      share: 1,
      ...given,
    })),
    lie: either(alone, fields({ replica: target, share: whole })).transform((given): Fault => ({
      type: "lie",
      share: 1,
      ...given,
    })),
    only: z
      .array(z.tuple([target, target], { error: pairs }), { error: pairs })
      .transform((pairs): Fault => ({ type: "only", pairs })),
    partition: z
      .array(z.array(target, { error: groups }).min(1, { error: groups }), { error: groups })
      .min(1, { error: groups })
      .superRefine(refuseRepeated)
      .transform((groups): Fault => ({ type: "partition", groups })),
    move: (ranges === 0 ? z.never({ error: oneGroup }) : move).transform((given): Fault => ({
      type: "move",
      ...given,
    })),
    transfer: alone.transform((given): Fault => ({ type: "transfer", ...given })),
    snapshot: end.transform((replica): Fault => ({ type: "snapshot", replica })),
    members: z
      .array(target, { error: members })
      .min(1, { error: members })
      .transform((members): Fault => ({ type: "members", members })),
    add: site.transform((replica): Fault => ({ type: "add", replica })),
    remove: alone.transform((given): Fault => ({ type: "remove", ...given })),
    replace: fields({ old: target, new: site }).transform((given): Fault => ({ type: "replace", ...given })),
    heal: either(
      z.literal("all", { error: "allowed: all or [from, to]" }).transform((): Fault => ({ type: "heal" })),
      link.transform(([from, to]): Fault => ({ type: "heal", from, to })),
    ),
  };
  const ends = { from: end, to: end };
  const mappings: Partial<Record<Kind, z.ZodType<Fault>>> = {
    ...Object.fromEntries(
      kindsThat(({ isBare }) => isBare).map((kind) => [kind, under(kinds[kind].field!, plain[kind])]),
    ),
    crash: fields({ replica: end, unsynced: unsynced.exactOptional() }).transform((given): Fault => ({
      type: "crash",
      ...given,
    })),
    crashNewLeader: fields({}).transform((): Fault => ({ type: "crashNewLeader" })),
    isolate: fields({ replica: end }).transform((given): Fault => ({ type: "isolate", ...given })),
    cut: fields(ends).transform((given): Fault => ({ type: "cut", ...given })),
    heal: fields({ from: end.exactOptional(), to: end.exactOptional() }).transform(({ from, to }): Fault =>
      from === undefined && to === undefined
        ? { type: "heal" }
        : { type: "heal", from: from ?? "all", to: to ?? "all" },
    ),
  };
  return { plain, mappings };
};

/** Returns the schema of each fault under its type, with an optional scope. */
const scopedFaultsAt = (sites: readonly string[], groups: GroupCounts | undefined): Record<Kind, z.ZodType<Fault>> => {
  const own = faultsAt(sites, groups);
  const ofManager = groups === undefined ? own : faultsAt(unnamedSites(groups.managers));
  const shapeOf = (kind: Kind): z.ZodType<Fault> => {
    const fieldsFor = (isManager: boolean): z.ZodType<Fault> | string => {
      if (kind === "move") return "a move has no such field: allowed: range, to";
      if (isManager && changesMembers({ type: kind })) return "the manager keeps its members: allowed for a partition";
      const { plain, mappings } = isManager ? ofManager : own;
      return mappings[kind] ?? plain[kind];
    };
    return scoped({ plain: own.plain[kind], fieldsFor, main: kinds[kind].field ?? null }, groups);
  };
  return Object.fromEntries(Object.keys(own.plain).map((kind) => [kind, shapeOf(kind as Kind)])) as Record<
    Kind,
    z.ZodType<Fault>
  >;
};

const refuseRepeated = (groups: readonly (readonly Target[])[], context: z.RefinementCtx): void => {
  const named = groups.flatMap((group, outer) => group.map((replica, inner) => ({ replica, path: [outer, inner] })));
  const repeated = named.find(({ replica }, index) => named.findIndex((other) => other.replica === replica) < index);
  if (repeated === undefined) return;
  const name = typeof repeated.replica === "number" ? `replica ${repeated.replica}` : repeated.replica;
  const message = `${name} is named twice: name each replica once`;
  context.addIssue({ code: "custom", path: repeated.path, message });
};

/** Returns the one fault that a step names. */
const onlyFault = (given: Record<string, Fault | undefined>, kinds: object, context: z.RefinementCtx): Fault => {
  const [fault, ...more] = Object.values(given).filter((value) => value !== undefined);
  if (fault !== undefined && more.length === 0) return fault;
  context.addIssue({ code: "custom", message: `a step has exactly one of ${Object.keys(kinds).join(", ")}` });
  return z.NEVER;
};

/** Returns the schema of a step without its time. */
export const faultShape = (sites: readonly string[], groups?: GroupCounts): z.ZodType<Fault> => {
  const faults = scopedFaultsAt(sites, groups);
  return fields(z.object(faults).partial().shape).transform((given, context) => onlyFault(given, faults, context));
};

const count = z.int().min(1).exactOptional();

/** The cluster for which a scenario was written. It supplies the flags that the user has omitted. */
const needs = fields({ replicas: count, spares: count, partitions: count }).default({});

/** Returns the schema of a file: a `name`, and `steps` that each have a time after the warm-up and one fault. */
const shapeFor = (sites: readonly string[], groups: GroupCounts | undefined): z.ZodType<Scenario> => {
  const faults = scopedFaultsAt(sites, groups);
  const step = fields({ at: moment, ...z.object(faults).partial().shape }).transform(
    ({ at, ...given }, context): Step => {
      const fault = onlyFault(given, faults, context);
      if (at !== "warmup") return { at, fault };
      if (!conditions.includes(fault.type))
        context.addIssue({ code: "custom", path: ["at"], message: `warmup: allowed with ${conditions.join(", ")}` });
      return { at: 0, inWarmup: true, fault };
    },
  );
  const forRegions = z
    .unknown()
    .transform((given, context) => forEachReplica(given, sites).map((one) => parsedBy(step, one, context)));
  const text = z.string({ error: "allowed: a text" });
  const steps = z
    .array(forRegions, { error: "allowed: a list of steps, each a time and a fault" })
    .max(inputLimits.steps, { error: `too many steps; allowed: ${inputLimits.steps}` });
  return fields({ name: nameField, summary: text.default(""), needs, steps }).transform(
    ({ name, summary, steps: all }) => ({ name, summary, steps: all.flat() }),
  );
};

/** Loads a built-in scenario by name, or a file. May throw a `UsageError`. */
export const loadScenario = (spec: string, sites: readonly string[], groups?: GroupCounts): Scenario => {
  if (spec.startsWith(downPrefix) && !existsSync(spec)) {
    const replica = replicaNamed(spec.slice(downPrefix.length), sites);
    if (replica === undefined)
      throw new UsageError(`--scenario ${spec}: no replica is there; allowed: ${sites.join(", ")}`);
    if ((groups?.count ?? 1) > 1)
      throw new UsageError(
        `--scenario ${spec}: it crashes the replicas of one group; allowed without --partitions`,
      ).about("scenario", "partitions");
    return regionDown(sites[replica]!, sites);
  }
  const file = fileOf("--scenario", spec, builtIn("scenarios"));
  return readShaped(file, shapeOfFile(file === spec, sites, groups));
};

/** Built-in scenarios name replicas by number, whatever the sites are called. */
const shapeOfFile = (isOwn: boolean, sites: readonly string[], groups: GroupCounts | undefined): z.ZodType<Scenario> =>
  shapeFor(isOwn ? sites : unnamedSites(sites.length), groups);

/** The flags that would give a scenario the cluster for which it was written. */
export interface NeededSize {
  readonly flags: Pick<ImpliedFlags, "replicas" | "spares" | "partitions">;
  /** This is set if the steps also fit the number of members that the cluster has now. */
  readonly alsoFits: number | undefined;
}

/** Compares the `needs` of the flags' scenario with a cluster of `members` and spares at `sites`. May throw a `UsageError`. */
export const neededSizeOf = (
  flags: RunFlags,
  sites: readonly string[],
  members: number,
  groups?: GroupCounts,
): NeededSize | undefined => {
  const spec = flags.scenario!;
  if (spec.startsWith(downPrefix) && !existsSync(spec)) return undefined;
  const file = fileOf("--scenario", spec, builtIn("scenarios"));
  const content = readShaped(file, z.unknown());
  const stated = z.object({ needs }).safeParse(content).data?.needs ?? {};
  if (Object.keys(stated).length === 0) return undefined;
  const { replicas = members, spares = 0, partitions = 1 } = stated;
  const fits = shapeOfFile(file === spec, sites, groups).safeParse(content).success;
  const isSmall = !fits && sites.length < replicas + spares;
  // Steps that fit another cluster may mean something else there: without spares, a replacement only removes members.
  const hasOwnSize = replicas !== members && flags.replicas !== undefined;
  const lacksSpares = spares > 0 && (isSmall || (flags.spares === undefined && !hasOwnSize));
  // Spares take the sites of members, unless the number of members is stated.
  const isSizeOpen = (flags.replicas ?? flags.sites ?? flags.endpoints) === undefined;
  const lacksReplicas = isSmall || (isSizeOpen && (replicas !== members || lacksSpares));
  const lacksPartitions = (groups?.count ?? 1) < partitions && (!fits || flags.partitions === undefined);
  const needed = {
    ...(lacksReplicas &&
      stated.replicas !== undefined &&
      flags.replicas !== String(replicas) && { replicas: String(replicas) }),
    ...(lacksSpares && { spares: String(spares) }),
    ...(lacksPartitions && { partitions: String(partitions) }),
  };
  if (Object.keys(needed).length === 0) return undefined;
  return { flags: needed, alsoFits: fits && lacksReplicas && spares === 0 ? members : undefined };
};
