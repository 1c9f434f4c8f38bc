/** Adjusts oclif's help for one command. package.json names this class. */
import type { Command } from "@oclif/core/command";
import { Help } from "@oclif/core/help";

export default class CommandHelp extends Help {
  /** oclif would repeat every flag in the usage line, and would put `--json` first, in a group of its own. */
  protected override formatCommand(command: Command.Loadable): string {
    const { json, ...own } = command.flags;
    const isGrouped = Object.values(own).some(({ helpGroup }) => helpGroup !== undefined);
    const flags = {
      ...own,
      ...(json && { json: { ...json, description: "print the result as JSON", helpGroup: isGrouped ? "output" : "" } }),
    };
    const args = Object.entries(command.args).map(([name, { required }]) => {
      const word = name.toUpperCase() + (command.strict === false ? "..." : "");
      return required === true ? word : `[${word}]`;
    });
    const usage = [command.id, ...args, ...(Object.keys(flags).length === 0 ? [] : ["[FLAGS]"])].join(" ");
    return super.formatCommand({ ...command, flags, usage });
  }
}
