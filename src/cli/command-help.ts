/** The help for one command. It replaces oclif's layout, which breaks long words. package.json names this class. */
import type { Command } from "@oclif/core/command";
import { Help } from "@oclif/core/help";
import { terminalWidth } from "../report/terminal/terminal.ts";
import { commandLines, type Definition, definitions, indented } from "./help-layout.ts";

export default class CommandHelp extends Help {
  #isShort = false;

  override showHelp(argv: string[]): Promise<void> {
    this.#isShort = !argv.includes("--help");
    return super.showHelp(argv);
  }

  override showCommandHelp(command: Command.Loadable): Promise<void> {
    const isShort = this.#isShort && ["run", "sweep"].includes(command.id);
    this.log((isShort ? shortHelp : commandHelp)(command, terminalWidth()));
    return Promise.resolve();
  }
}

export const commandHelp = (command: Command.Loadable, width: number): string => {
  const args = Object.entries(command.args).map(([name, { required, description = "" }]): Definition => {
    const word = name.toUpperCase() + (command.strict === false ? "..." : "");
    return [required === true ? word : `[${word}]`, description];
  });
  const groups = Map.groupBy(shownFlags(command), ({ helpGroup = "" }) => `${helpGroup} flags`.trim().toUpperCase());
  const usage = ["paxbench", command.id, ...args.map(([word]) => word), ...(groups.size > 0 ? ["[FLAGS]"] : [])];
  const sections = [
    ["USAGE", commandLines([usage.join(" ")], width)],
    ["DESCRIPTION", indented(command.description ?? "", 2, width)],
    ["ARGUMENTS", definitions(args, width)],
    ...Array.from(groups, ([heading, flags]) => [heading, definitions(flags.map(definitionOf), width)]),
    ["EXAMPLES", commandLines(command.examples as string[], width)],
  ].filter(([, body]) => body !== "");
  return [indented(command.summary!, 0, width), ...sections.map((section) => section.join("\n"))].join("\n\n");
};

/** The flags of a first hour, each with what fits on one line. */
const firstFlags: Readonly<Record<string, string>> = {
  protocol: "protocols, separated by commas [default: main]",
  conflict: "share of operations on one hot key [default: 0.02]",
  clients: "clients per replica [default: 10]",
  rate: "operations per second, in an open loop",
  replicas: "number of replicas [default: 3]",
  transport: "threads (the default), processes or the simulator",
  sites: "cloud regions of the replicas",
  scenario: "faults to inject, such as leader-crash",
  duration: "how long to measure each run",
  repeat: "number of runs with different seeds",
  set: "an option of a protocol, the workload or paxbench",
  vary: "a flag or option to vary, and its values",
  plan: "a sweep from paxbench list plans",
  out: "result folder [default: below results/]",
};

/** Fits on one screen. */
export const shortHelp = ({ id, flags, summary, examples }: Command.Loadable, width: number): string => {
  const rows = Object.entries(firstFlags).flatMap(([name, text]): Definition[] =>
    flags[name] ? [[definitionOf(flags[name])[0], text]] : [],
  );
  return [
    indented(`${summary!} A list, as in --clients 1,8,64, makes a sweep.`, 0, width),
    `FLAGS\n${definitions(rows, width)}`,
    `EXAMPLES\n${commandLines((examples as string[]).slice(0, 3), width)}`,
    `paxbench ${id} --help lists all flags.`,
  ].join("\n\n");
};

/** oclif puts `--json` first, in a group of its own. */
const shownFlags = ({ flags: { json, ...own } }: Command.Loadable): Command.Flag.Cached[] => {
  const flags = Object.values(own).filter(({ hidden }) => hidden !== true);
  const helpGroup = flags.some((flag) => flag.helpGroup !== undefined) ? "output" : "";
  return json === undefined ? flags : [...flags, { ...json, description: "print the result as JSON", helpGroup }];
};

const definitionOf = (flag: Command.Flag.Cached): Definition => {
  const { char, name, required, description = "" } = flag;
  const dashes = char === undefined ? "--" : `-${char}, --`;
  if (flag.type === "boolean") return [`${dashes}${flag.allowNo ? "[no-]" : ""}${name}`, description];
  const value = String((flag.default as string | string[] | undefined) ?? "");
  const note = required === true ? " [required]" : value && ` [default: ${value}]`;
  return [`${dashes}${name} ${String(flag.helpValue)}`, description + note];
};
