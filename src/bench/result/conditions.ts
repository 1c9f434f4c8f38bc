/**
 * The conditions of a run are everything but what is compared (protocol and options) and what is repeated (the seed).
 * Reports group runs by this list, `compare` matches points by it, and captions and the terminal state it.
 */
import { harnessOptionOf } from "./harness-option.ts";
import { partitionCount, partitionSettings } from "./partitions.ts";
import { digestIn } from "./prediction.ts";
import { parametersOf, readByIn, type RunResult } from "./result.ts";
import { hasShares } from "../../cluster/network/shares.ts";

export type Conditions = Readonly<Record<string, string | number | boolean>>;

/** A value that is null or undefined is left out. */
type Values = Readonly<Record<string, Conditions[string] | null | undefined>>;

/** Returns a value of a point's key between two texts, or "" if the key lacks it. */
type Part = (name: string, before?: string, after?: string) => string;

interface Condition {
  /** A new condition must be left out at its default, so that earlier results still match and keys stay stable. */
  readonly values: (run: RunResult) => Values;
  /** Replaces `values` in the key of a point, whose released form differs from the columns of a report. */
  readonly key?: (run: RunResult) => Values;
  /** Puts that part of the key into words. */
  readonly point: (part: Part, run: RunResult) => string[];
}

const list = {
  network: {
    values: (run) => ({ transport: run.transport, topology: run.topology ?? "none", distances: digestIn(run) }),
    key: (run) => ({ transport: run.transport, topology: run.topology, distances: digestIn(run) }),
    point: (part) => [part("transport") + part("topology", " on ") + part("distances", " (", ")")],
  },
  sites: {
    values: ({ replicaSites }) => ({ sites: replicaSites?.join("+") }),
    point: () => [], // They are named with the replicas.
  },
  // The topology's name or digest tells these apart too, except along a sweep in which it varies.
  clientSites: {
    values: ({ topology, clientSites }) => ({ "clients-at": topology && clientSites?.toSorted().join("+") }),
    key: () => ({}),
    point: () => [],
  },
  replicas: {
    values: ({ replicas }) => ({ replicas }),
    point: (part) => [counted(part, "replica") + part("sites", " at ")],
  },
  partitions: {
    values: partitionSettings,
    key: (run) => (partitionCount(run) > 1 ? partitionSettings(run) : {}),
    point: (part) => [
      counted(part, "partition"),
      part("spread") === "true" ? "spread" : "",
      part("manager-replicas", "manager of "),
    ],
  },
  // A protocol without a leader has this value too, so that it stays with the others that ran under the same flags.
  leader: {
    values: ({ leader }) => ({ leader }),
    key: ({ topology, leader }) => ({ leader: topology === null ? null : leader }),
    point: (part) => [part("leader", "leader ")],
  },
  load: {
    values: ({ clientsPerSite, totalClients, openLoop }) => ({
      clients: totalClients === undefined ? clientsPerSite : null,
      "total-clients": totalClients,
      rate: openLoop?.rateOpsPerSec,
      arrivals: openLoop?.arrivals,
      outstanding: openLoop?.autoOutstanding ? "auto" : (openLoop?.raisedFrom ?? openLoop?.outstanding),
    }),
    point: (part, run) => [
      counted(part, "client", namesShares(part, run) ? " per share" : " per site"),
      part("total-clients", "", ` client${part("total-clients") === "1" ? "" : "s"} in total`),
      part("rate", "", " ops/s"),
      part("arrivals"),
      part("outstanding", "", " outstanding"),
    ],
  },
  connections: {
    values: ({ transport, connections = "shared" }) => (transport === "tcp" ? { connections } : {}),
    key: ({ connections }) => ({ connections: connections === "shared" ? null : connections }),
    point: (part) => [part("connections", "", " connections")],
  },
  workload: {
    values: ({ workload }) => ({ workload: workload.name, ...parametersOf(workload) }),
    key: ({ workload }) => ({ workload: workload.name, ...within("workload", parametersOf(workload)) }),
    point: (part, { workload }) => {
      // A parameter such as conflict=0.3 already names its workload.
      const name = part(`workload.${workload.name}`) ? "" : part("workload");
      return [[name, ...assigned(part, "workload", parametersOf(workload))].filter(Boolean).join(" ")];
    },
  },
  // Users compare results to see what an option does, so only the options that a sweep varies tell points apart.
  options: {
    values: () => ({}),
    key: (run) => within("options", sweptOptions(run)),
    point: (part, run) => assigned(part, "options", sweptOptions(run)),
  },
  costs: {
    values: ({ costs }) => ({ costs: costs?.name }),
    point: (part) => [part("costs", "costs ")],
  },
  scenario: {
    values: ({ scenario, steps }) => ({ scenario, steps }),
    point: (part) => [part("scenario", "scenario ") + part("steps", " (", ")")],
  },
  duration: {
    values: (run) => ({ durationMs: run.durationMs, warmupMs: run.steady ? "auto" : commonWarmupMs(run) }),
    key: (run) => ({ durationMs: (run.planned ?? run).durationMs }),
    point: (part) => [part("durationMs") && `${Number(part("durationMs")) / 1000} s`],
  },
  terms: {
    values: (run) => ({
      durability: run.environment.durability,
      "read-by": readByIn(run),
      "replica-cpu": run.replicaCpu,
    }),
    key: ({ readBy = "log", ownReads, varied, external, replicaCpu, environment: { durability } }) => ({
      // A protocol that lacks a kind of read still has a run at that point of a sweep.
      readBy:
        (ownReads ? varied?.["read-by"] : null) ??
        (readBy === "log" || (external && readBy !== "local") ? null : readBy),
      durability: durability === "none" ? null : durability,
      "replica-cpu": replicaCpu,
    }),
    point: (part) => [part("readBy", "read by "), part("durability"), part("replica-cpu", "", " CPU per replica")],
  },
  // Virtual time is the same on any computer, and `compare` also serves to compare two computers.
  computer: {
    values: ({ simulated, environment: { cpu, cores } }) => (simulated ? {} : { cpu, cores }),
    key: () => ({}),
    point: () => [],
  },
} satisfies Record<string, Condition>;

export type ConditionName = keyof typeof list;

/** Returns the names of all conditions, with those in `first` moved to the front. */
export const conditionNames = (...first: ConditionName[]): ConditionName[] => [
  ...new Set([...first, ...(Object.keys(list) as ConditionName[])]),
];

export const reportOrder = conditionNames("network", "sites", "costs", "scenario");
const keyOrder = conditionNames("network", "leader");

/** Returns the warm-up that all repeats of a run have, to the microsecond. */
export const commonWarmupMs = ({ warmupMs, extraWarmupMs = 0 }: RunResult): number =>
  Math.max(0, Math.round((warmupMs - extraWarmupMs) * 1000) / 1000);

export const conditions = (run: RunResult): Conditions => {
  const planned = { ...run, ...run.planned };
  return Object.fromEntries(reportOrder.flatMap((name) => given(list[name].values(planned))));
};

/** Returns the option `ask` if the best leader depends on it, which takes clients at a site without a replica. */
export const askMovingLeader = (run: RunResult) =>
  run.sites.some(({ replica }) => replica === null) ? harnessOptionOf(run, "ask") : undefined;

/** Returns what identifies a run's point in `compare`, without the `ignored` settings. */
export const pointKey = (run: RunResult, ignored: readonly { name: string }[] = []): URLSearchParams => {
  const key = new URLSearchParams({ protocol: run.protocol });
  for (const condition of keyOrder.map((name): Condition => list[name]))
    for (const [name, value] of given((condition.key ?? condition.values)(run))) key.set(name, String(value));
  for (const { name } of ignored) key.delete(name);
  return key;
};

export const pointName = (run: RunResult, ignored: readonly { name: string }[]): string => {
  const key = pointKey(run, ignored);
  const part: Part = (name, before = "", after = "") => (key.has(name) ? before + key.get(name)! + after : "");
  return [part("protocol"), ...Object.values(list).flatMap(({ point }) => point(part, run))]
    .map((text) => text.trim())
    .filter(Boolean)
    .join(", ");
};

/** Points are matched by their names, so shares must not show in the name of one whose topology or distances are ignored. */
const namesShares = (part: Part, run: RunResult): boolean =>
  hasShares(run.clientSites) && part("topology") !== "" && part("distances") === (digestIn(run) ?? "");

const given = (values: Values) =>
  Object.entries(values).flatMap(([name, value]) =>
    value === undefined || value === null ? [] : [[name, value] as const],
  );

const counted = (part: Part, noun: string, rest = ""): string =>
  part(`${noun}s`, "", ` ${noun}${part(`${noun}s`) === "1" ? "" : "s"}${rest}`);

const assigned = (part: Part, owner: string, values: Values): string[] =>
  Object.keys(values).map((name) => part(`${owner}.${name}`, `${name}=`));

const within = (owner: string, values: Values): Values =>
  Object.fromEntries(
    Object.keys(values)
      .sort()
      .map((name) => [`${owner}.${name}`, values[name]]),
  );

/** A sweep may name an option by the protocol's or the harness' qualified name. */
const sweptOptions = ({ protocol, varied = {}, options }: RunResult): Values =>
  Object.fromEntries(
    Object.entries(varied).filter(([key]) =>
      ["", `${protocol}.`, "run."].some(
        (owner) => key.startsWith(owner) && Object.hasOwn(options, key.slice(owner.length)),
      ),
    ),
  );
