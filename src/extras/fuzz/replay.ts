/** Builds the command line that reproduces a failure. */
import { quoted } from "../../sdk/text/shell.ts";
import type { Failure } from "./task.ts";
import { parseSettings } from "../../sdk/core/setting.ts";

/** `protocol`, `workload` and `set` are as the user typed them. */
export const replayOf = (
  {
    protocol,
    workload,
    machine,
    set,
  }: {
    readonly protocol: string;
    readonly workload: string;
    readonly machine?: string | undefined;
    readonly set: readonly string[];
  },
  { seed, limits }: Pick<Failure, "seed" | "limits">,
): string => {
  const words = ["paxbench fuzz", `-p ${quoted(protocol)}`, `--seed ${seed} --seeds 1`];
  if (limits.partitions !== undefined && machine === undefined) words.push(`--partitions ${limits.partitions}`);
  if (limits.spread !== undefined) words.push(limits.spread ? "--spread" : "--no-spread");
  if (limits.managers !== undefined) words.push(`--manager-replicas ${limits.managers}`);
  if (limits.replicas !== undefined) words.push(`--replicas ${limits.replicas}`);
  if (limits.clients !== undefined) words.push(`--clients ${limits.clients}`);
  if (limits.duration !== undefined) words.push(`--duration ${limits.duration / 1000}ms`);
  if (limits.commands !== undefined) words.push(`--commands ${limits.commands}`);
  if (typeof limits.traitors === "number") words.push(`--traitors ${limits.traitors}`);
  if (limits.faults !== undefined)
    words.push(`--faults ${limits.faults.length === 0 ? "none" : limits.faults.join(",")}`);
  if (limits.mode !== undefined) words.push(`--mode ${limits.mode}`);
  if (limits.readBy !== undefined) words.push(`--read-by ${limits.readBy}`);
  if (machine !== undefined) words.push(`--machine ${quoted(machine)}`);
  if (workload !== "mixed") words.push(`--workload ${quoted(workload)}`);
  for (const setting of set) words.push(`--set ${quoted(setting)}`);
  if (limits.transactions === "all" && !parseSettings(set).has("run.transactions"))
    words.push("--set run.transactions=on");
  return words.join(" ");
};

/** The flags are those that the user typed beside `--case`, which override the file. */
export const replayOfCase = (
  file: string,
  {
    protocol,
    machine,
    set,
  }: Readonly<{ protocol: string | undefined; machine?: string | undefined; set: readonly string[] }>,
): string => {
  const words = [`paxbench fuzz --case ${quoted(file)}`];
  if (protocol !== undefined) words.push(`-p ${quoted(protocol)}`);
  if (machine !== undefined) words.push(`--machine ${quoted(machine)}`);
  return [...words, ...set.map((setting) => `--set ${quoted(setting)}`)].join(" ");
};
