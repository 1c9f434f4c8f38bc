/** Recognizes a name that was given to the wrong flag, such as a plan as a workload. It is loaded only after an error. */
import { existsSync } from "node:fs";
import { builtIn } from "../bench/plan/draft/catalog.ts";
import { variedFlags } from "../bench/sweep/vary.ts";
import { builtInPlugin, listPlugins, loadWorkload, resolvePlugin } from "../hosts/plugins/modules.ts";
import { protocolSets } from "../hosts/plugins/protocol-sets.ts";
import { parseList, spelled } from "../sdk/core/spelling.ts";
import { didYouMean } from "../sdk/text/did-you-mean.ts";
import { quoted } from "../sdk/text/shell.ts";
import { valuesOfFlag } from "./built-in-names.ts";
import { evenTopology, type Flags, flagWithValues, optionMeantBy, optionNames, spelling, synonymOf } from "./hints.ts";
import { summaries } from "./summaries.ts";
import { settingName, settingValue } from "../sdk/core/setting.ts";

/** The flags that take built-in names, and what such a name is called. */
const kinds = new Map([
  ["protocol", "a protocol"],
  ["workload", "a workload"],
  ["topology", "a topology"],
  ["scenario", "a scenario"],
  ["costs", "a cost profile"],
  ["plan", "a plan"],
]);

/** Says what a built-in name is, and how to use it from a command that has these flags. */
function useOf(name: string, flags: Flags): string | undefined {
  if (builtIn("published").has(name)) return `${name} is a published figure; use paxbench reproduce ${name}`;
  const flag = [...kinds.keys()].find((each) => valuesOfFlag(each, "").includes(name));
  if (flag === undefined) return undefined;
  const command = flag in flags ? "" : `paxbench ${flag === "plan" ? "sweep" : "run"} `;
  const kind = protocolSets.has(name) ? "a set of protocols" : kinds.get(flag)!;
  return `${name} is ${kind}; use ${command}${spelling(flag)} ${name}`;
}

/** Returns the refusal of a command line whose first word is not a command. */
export function unknownCommand(name: string, rest: readonly string[]): string {
  const commands = Object.keys(summaries);
  if (name.startsWith("-")) {
    // A folder may be named like a command.
    const at = rest.findIndex((word, index) => commands.includes(word) && (rest[index - 1] ?? name) !== "--out");
    const typo = rest.length === 0 ? didYouMean(name, ["--version", "--help"]) : "";
    if (typo !== "") return `no flag ${name}${typo}`;
    const isSweep = [name, ...rest].some((word) => /^--(?:plan|vary|resume)\b/.test(word));
    const words = [rest[at] ?? (isSweep ? "sweep" : "run"), name, ...rest.filter((_, index) => index !== at)];
    return `the command must come first, as in paxbench ${words.map(quoted).join(" ")}`;
  }
  const use = useOf(name, {});
  return `no command ${name}${use === undefined ? `${didYouMean(name, commands)}; see paxbench --help` : `: ${use}`}`;
}

/** No command accepts these two ways to write a range. */
function misspeltRange(flag: string, value: string): string | undefined {
  if (["clients", "total-clients", "replicas", "partitions", "rate", "seed"].includes(flag) && /^\d+-\d+$/.test(value))
    return `--${flag} ${value}: a range has two dots, as in paxbench sweep --${flag} ${value.replace("-", "..")}`;
  const [, last = 0] = /^\d+(?:\.\.|-)(\d+)(?::\d+)?$/.exec(value) ?? [];
  return flag === "conflict" && Number(last) > 1
    ? `--conflict ${value}: allowed: rates in 0..1 or percentages, as in paxbench sweep --conflict 0,10%,50%,100%`
    : undefined;
}

const isProtocol = (word: string): boolean => valuesOfFlag("protocol", "").includes(word) && !existsSync(word);

/** Returns a better refusal if the words after the command's name have a misplaced name. */
export async function misplacedName(
  command: string,
  flags: Flags,
  argv: readonly string[],
): Promise<string | undefined> {
  const [first = ""] = argv;
  if (command === "reproduce")
    return beginsOneOf(first, [...builtIn("published").keys(), "all"]) ? undefined : useOf(first, {});
  const words = argv.filter((word) => !word.startsWith("-"));
  if (command === "compare" && words.length > 0 && words.every(isProtocol))
    return `${first}: no such result; compare takes two result folders. To compare protocols, use paxbench run -p ${words.join(",")}`;
  // In commands that run nothing, -p selects among a result's own names.
  if (!("set" in flags)) return undefined;
  const given = valuesIn(argv);
  const [range] = "duration" in flags ? given.flatMap(([flag, value]) => misspeltRange(flag, value) ?? []) : [];
  if (range !== undefined) return range;
  // The user's own files may give any name to an option or a site.
  const isAllBuiltIn = given.every(([flag, value]) =>
    kinds.has(flag)
      ? parseList(value).every((name) => valuesOfFlag(flag, "").includes(name) && !existsSync(name))
      : !["machine", "cluster", "data", "replay"].includes(flag) && !value.includes("/"),
  );
  const workload = given.find(([flag]) => flag === "workload")?.[1] ?? "";
  // A workload's property may have the name of a flag.
  const properties = listPlugins("workload").includes(workload)
    ? (await loadWorkload(builtInPlugin("workload", workload))).properties?.options
    : undefined;
  for (const [flag, value] of given) {
    let use: string | undefined;
    if (kinds.has(flag)) for (const name of parseList(value)) use ??= await asBuiltInName(flag, name, flags);
    else if (!isAllBuiltIn || Object.hasOwn(properties ?? {}, settingName(value))) continue;
    else if (flag === "set" || flag === "vary") use = await asOption(flag, value, flags);
    else if (isVaried(flag) && !protocolSets.has(value)) use = useOf(value, flags);
    if (use !== undefined) return `--${flag} ${value}: ${use}`;
  }
  return undefined;
}

const isVaried = (flag: string): boolean => ["protocol", ...variedFlags].includes(flag);

/** The beginning of a name of the right kind, as in `--plan conflict`, is more likely to mean that name. */
const beginsOneOf = (word: string, names: readonly string[]): boolean => names.some((name) => name.startsWith(word));

const valuesIn = (argv: readonly string[]): (readonly [flag: string, value: string])[] =>
  argv.flatMap((word, at) => {
    const [, flag, value = argv[at + 1]] = /^--([^=]+)(?:=(.*))?$/s.exec(word === "-p" ? "--protocol" : word) ?? [];
    return flag === undefined || value === undefined ? [] : [[flag, value] as const];
  });

async function asBuiltInName(flag: string, name: string, flags: Flags): Promise<string | undefined> {
  if (beginsOneOf(name, [...valuesOfFlag(flag, ""), "none"]) || existsSync(name) || isPlugin(flag, name))
    return undefined;
  // After -p, "every" is more likely another word for "all" than a workload's option.
  const use = useOf(flag === "protocol" && name === "every" ? "all" : name, flags);
  if (use !== undefined) return use;
  const chooser = flagWithValues([name], flags);
  if (chooser !== undefined) return `${name} is a value of another flag; use --${chooser} ${name}`;
  if (Object.hasOwn(summaries, name)) return `${name} is a command; see paxbench ${name} --help`;
  if ((await optionNames()).includes(name)) return `${name} is an option; use --set ${name}=VALUE`;
  const family = listPlugins("workload").find((each) => new RegExp(`^${each}[-_]?.$`, "i").test(name));
  return flag !== "workload" || family === undefined
    ? undefined
    : `no such workload; use --workload ${family}, and --set for the options in paxbench list ${family}`;
}

function isPlugin(flag: string, name: string): boolean {
  if (flag !== "protocol" && flag !== "workload") return false;
  try {
    resolvePlugin(flag, name, process.cwd());
    return true;
  } catch {
    return false;
  }
}

async function asOption(flag: "set" | "vary", setting: string, flags: Flags): Promise<string | undefined> {
  const [key, value] = [settingName(setting), setting.includes("=") ? settingValue(setting) : "VALUE"];
  if (spelled(key, await optionNames()) !== undefined) return undefined;
  const option = "conflict" in flags && optionMeantBy(key);
  const instead = option ? `--${flag} ${option}=${value}` : "topology" in flags && evenTopology(key, value);
  if (instead) return `no option ${key} (did you mean ${instead}?)`;
  const own = spelled(key, Object.keys(flags));
  const meant = own ?? synonymOf(key, flags);
  if (meant === undefined) return useOf(key, flags);
  // The value of a mere synonym may have another unit.
  if (flag === "set" && own === undefined) return `no option ${key} (did you mean the flag ${spelling(meant)}?)`;
  if (flag === "set")
    return `this is set by a flag; use ${spelling(meant)}${flags[meant]!.type === "boolean" ? "" : ` ${quoted(value)}`}`;
  return own === undefined && isVaried(meant) ? `no flag or option ${key}; use --vary ${meant}=${value}` : undefined;
}
