/** Guesses what a user meant by a wrong command line. This module is loaded only after an error. */
import { parseList, parseNumber, spelled } from "../sdk/core/spelling.ts";
import { millisecond } from "../sdk/core/ids.ts";
import { parseDuration } from "../sdk/core/option.ts";
import { isList } from "../bench/sweep/lists.ts";
import { harnessOptions } from "../bench/plan/state/harness-options.ts";
import { builtInPlugin, listPlugins, loadProtocol, loadWorkload } from "../hosts/plugins/modules.ts";
import { didYouMean } from "../sdk/text/did-you-mean.ts";
import { quoted } from "../sdk/text/shell.ts";
import { valuesOfFlag } from "./built-in-names.ts";

export type Flags = Readonly<Record<string, { readonly type: string; readonly helpValue?: unknown }>>;

/** The names that other benchmark tools have for our flags. */
const synonyms: Readonly<Record<string, readonly string[]>> = {
  protocol: ["algorithm", "algo", "system"],
  conflict: ["contention", "conflict-rate"],
  partitions: ["shards", "groups"],
  topology: ["network", "wan", "geo"],
  durability: ["disk", "persist", "storage"],
  verbose: ["v", "debug"],
  replicas: ["n", "cluster-size", "nodes", "node-count", "servers"],
  clients: ["c", "concurrency", "connections", "threads", "users"],
  rate: ["qps", "rps", "throughput"],
  duration: ["d", "t", "time", "time-limit", "seconds", "ops", "requests", "operations"],
  repeat: ["count", "iterations", "runs"],
  "replica-cpu": ["cpu", "cpus", "slowdown"],
  sites: ["regions"],
  scenario: ["fault", "faults", "failures", "nemesis"],
  jobs: ["j", "parallel", "threads", "workers"],
  out: ["o", "output", "dir"],
  paper: ["format", "pdf", "latex", "tex"],
  quiet: ["q", "silent", "no-progress"],
};

/** Likewise for the options of `--set`. */
const optionSynonyms: Readonly<Record<string, readonly string[]>> = {
  valueBytes: ["size", "value-size", "val-size", "payload", "payload-size"],
  reads: ["read-ratio", "read-share", "read-percent"],
  batch: ["batch-size", "batching"],
  packetLoss: ["loss", "drop"],
  requestTimeout: ["timeout"],
};

export const synonymOf = (name: string, flags: Flags): string | undefined =>
  Object.keys(flags).find((flag) => Object.hasOwn(synonyms, flag) && synonyms[flag]!.includes(name));

export const optionMeantBy = (name: string): string | undefined =>
  Object.keys(optionSynonyms).find((each) => spelled(name, optionSynonyms[each]!));

const meant = (words: string): string => ` (did you mean ${words}?)`;

/** Returns the topology that sets the round trips, if `name` is another word for them. `times` may be a list. */
export function evenTopology(name: string, times = ""): string | undefined {
  if (!["latency", "rtt", "delay", "ping"].includes(name)) return undefined;
  const all = parseList(times).map((time) => parseNumber(time) ?? (parseDuration(time) ?? 0) / millisecond);
  if (!all.every((ms) => ms > 0)) return "--topology even-Nms, for round trips of N ms";
  return `--topology ${all.map((ms) => `even-${ms}ms`).join(",")}, for round trips of that length`;
}

export const spelling = (flag: string): string => (flag === "protocol" ? "-p" : `--${flag}`);

/** Returns a hint for a flag that the command does not have, or "". `argv` has the words after the command's name. */
export async function flagHint(typed: string, flags: Flags, argv: readonly string[]): Promise<string> {
  const name = typed.replace(/^-+/, "");
  const words = argv.flatMap((word) => (word.startsWith(`${typed}=`) ? [typed, word.slice(typed.length + 1)] : word));
  const next = words[words.indexOf(typed) + 1];
  const value = next === undefined || next.startsWith("-") ? "VALUE" : quoted(next);

  const even = evenTopology(name, next);
  if ("topology" in flags && even !== undefined) return meant(even);
  if ("protocol" in flags && name === "bin")
    return meant(`-p ${value === "VALUE" ? "exec:COMMAND" : quoted(`exec:${next}`)}`);
  if ("no-report" in flags && synonyms["paper"]!.concat("paper").includes(name))
    return meant("paxbench report results/latest --paper, after this command");
  if ("scenario" in flags && ["crash", "kill", "fail"].includes(name))
    return meant(`--scenario ${value === "follower" ? value : "leader"}-crash`);
  if ("no-report" in flags && name === "csv") return " (every result folder has runs.csv)";
  if ("no-report" in flags && ["html", "plot", "report"].includes(name))
    return " (report.html and its plots are written by default)";
  // Other tools count their clients with --connections, but ours is an option that takes a word.
  const isOwnOption = name === "connections" && harnessOptions.connections.parse(value) !== undefined;
  const synonym = isOwnOption ? undefined : synonymOf(name, flags);
  if (synonym !== undefined) return meant(`--${synonym}`);
  if (["node-count", "time-limit"].includes(name))
    return ` (this command chooses that itself; paxbench run has --${name === "node-count" ? "replicas" : "duration"})`;
  const choice = name.replace(/^simulat\w+$/, "sim");
  const chooser = flagWithValues([choice], flags);
  if (chooser !== undefined) return meant(`${spelling(chooser)} ${choice}`);
  const option = ("conflict" in flags ? optionMeantBy(name) : undefined) ?? spelled(name, await optionNames());
  const isPercentage = option === "reads" ? Number(value) > 1 : option === "packetLoss" && Number(value) > 0.5;
  if ("set" in flags && option !== undefined) return meant(`--set ${option}=${value}${isPercentage ? "%" : ""}`);
  if ("duration" in flags && valuesOfFlag("plan", "").includes(name)) return meant(`paxbench sweep --plan ${name}`);
  if ("duration" in flags && ["vary", "plan", "resume"].includes(name)) return meant(`paxbench sweep ${typed}`);
  return didYouMean(
    `--${name}`,
    Object.keys(flags).map((flag) => `--${flag}`),
  );
}

/** Returns a hint for arguments that lack their flag, or "". `argv` has the words after the command's name. */
export function argumentHint(words: readonly string[], flags: Flags, argv: readonly string[]): string {
  const items = words.flatMap(parseList);
  const [before, last = ""] = argv.slice(0, argv.indexOf(words[0]!)).slice(-2);
  if (before === "--sites") return meant(`--sites ${[...parseList(last), ...items].filter(Boolean).join(",")}`);
  if ("sites" in flags && items.length > 1 && items.every((item) => /^[a-z]+-[a-z]+-?\d$/.test(item)))
    return meant(`--sites ${items.join(",")}`);
  const flag = flagWithValues(items, flags);
  if (flag !== undefined) return meant(`${spelling(flag)} ${items.join(",")}`);
  if (valuesOfFlag("plan", "").includes(words[0]!)) return meant(`paxbench sweep --plan ${words[0]}`);
  const [, key, value] = /^([\w.-]+)=(.+)$/.exec(words[0]!) ?? [];
  if (key === undefined || value === undefined)
    return "protocol" in flags ? didYouMean(words[0]!, valuesOfFlag("protocol", ""), 2, "-p ") : "";
  if ("vary" in flags && isList(value)) return meant(`--vary ${quoted(words[0]!)}`);
  if (Object.hasOwn(flags, key)) return meant(`${spelling(key)} ${quoted(value)}`);
  return "set" in flags ? meant(`--set ${quoted(words[0]!)}`) : "";
}

export const flagWithValues = (values: readonly string[], flags: Flags): string | undefined =>
  Object.keys(flags).find((flag) =>
    values.every((value) => valuesOfFlag(flag, flags[flag]!.helpValue).includes(value)),
  );

export async function optionNames(): Promise<string[]> {
  const modules = await Promise.all([
    ...listPlugins("protocol").map((name) => loadProtocol(builtInPlugin("protocol", name))),
    ...listPlugins("workload").map((name) => loadWorkload(builtInPlugin("workload", name))),
  ]);
  return Object.keys(Object.assign({}, harnessOptions, ...modules.map(({ options }) => options)) as object);
}
