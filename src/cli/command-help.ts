/** The help for one command. It replaces oclif's layout, which breaks long words. package.json names this class. */
import type { Command } from "@oclif/core/command";
import { Help } from "@oclif/core/help";
import { terminalWidth } from "../report/terminal/terminal.ts";
import { commandLines, type Definition, definitions, indented } from "./help-layout.ts";

export default class CommandHelp extends Help {
  override showCommandHelp(command: Command.Loadable): Promise<void> {
    this.log(commandHelp(command, terminalWidth()));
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
