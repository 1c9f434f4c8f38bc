/** The base class of all commands. It adapts oclif's output and errors to paxbench's conventions. */
import * as Args from "@oclif/core/args";
import { Command as OclifCommand } from "@oclif/core/command";
import { CLIError } from "@oclif/core/errors";
import { concealed, withoutPasswords } from "../hosts/external/passwords.ts";
import { UsageError } from "../sdk/core/errors.ts";
import { parseBoolean } from "../sdk/core/spelling.ts";
import { wrapped } from "./errors.ts";

/** Declares an argument. By default oclif would read an omitted one from standard input, which may be that of a script. */
export const argument = Args.custom({ ignoreStdin: true });

/** Returns the arguments in their order. oclif's `argv` sorts them by where each word first occurs, even as a flag's value. */
export const argumentsIn = (tokens: readonly { readonly type: string; readonly input: string }[]): string[] =>
  tokens.filter(({ type }) => type === "arg").map(({ input }) => input);

/**
 * A command throws a `UsageError` for bad input, returns what `--json` prints, and sets `process.exitCode` for any
 * other outcome. It imports heavy modules inside `run`, because help and completion load all commands.
 */
export abstract class Command extends OclifCommand {
  /** Describes the required arguments for an error message, as in "two results". */
  static readonly needs: string = "";

  /** oclif would give the value of a switch to an earlier flag, or take it for an argument. */
  protected override init(): Promise<unknown> {
    const flags: Readonly<Record<string, { type: string; allowNo?: boolean }>> = this.#flags;
    const takesArguments = !this.ctor.strict || Object.keys(this.ctor.args).length > 0;
    for (const [at, word] of this.argv.entries()) {
      if (word === "--") break;
      const [, name = "", value] = /^--([^=]+)(=)?/.exec(word) ?? [];
      const isSwitch = flags[name]?.type === "boolean" || flags[name.replace(/^no-/, "")]?.allowNo === true;
      const hasValue = value !== undefined || (!takesArguments && parseBoolean(this.argv[at + 1] ?? "") !== undefined);
      if (isSwitch && hasValue) throw new CLIError(`--${name} takes no value; give it alone, or leave it out`);
    }
    return super.init();
  }

  /** Writes to stderr even with `--json`. */
  override logToStderr(message: string): void {
    process.stderr.write(`${wrapped(message)}\n`);
  }

  protected jsonText(json: unknown): string {
    return JSON.stringify(json, null, 2);
  }

  protected override logJson(json: unknown): void {
    process.stdout.write(this.jsonText(json));
    // Node reports no error if a disk fills up in the middle of a write, but it does for the next one.
    process.stdout.write("\n");
  }

  /** Rethrows errors for `main` to report. oclif would print them as part of the JSON. */
  protected override async catch(error: Error): Promise<never> {
    if (error instanceof UsageError) throw await this.#explained(error);
    if (!(error instanceof CLIError)) throw error;
    // oclif does not export the classes of these errors.
    const { flags, args } = error as { flags?: readonly string[]; args?: readonly unknown[] };
    if (flags !== undefined) throw await this.#unknownFlag(flags[0]!.replace(/=.*$/s, ""));
    if (args === undefined) throw error;
    const words = args.filter((arg) => typeof arg === "string");
    throw words.length > 0 ? await this.#unexpected(words) : this.#missing();
  }

  get #flags() {
    const { flags, enableJsonFlag } = this.ctor;
    return { ...flags, ...(enableJsonFlag && { json: { type: "boolean" } }), help: { type: "boolean" } };
  }

  async #explained(error: UsageError): Promise<UsageError> {
    // oclif reads -protocol as -p rotocol.
    const oneDash = this.argv.find((word) => word.startsWith("-") && Object.hasOwn(this.#flags, word.slice(1)));
    if (oneDash !== undefined) return this.#unknownFlag(oneDash);
    const refusal = await (await import("./misplaced-names.ts")).misplacedName(this.id!, this.#flags, this.argv);
    return refusal === undefined ? error : new UsageError(refusal);
  }

  async #unknownFlag(typed: string): Promise<UsageError> {
    const hint = await (await import("./hints.ts")).flagHint(typed, this.#flags, this.argv);
    return new UsageError(`no flag ${typed}${hint}; see paxbench ${this.id} --help`);
  }

  async #unexpected(words: readonly string[]): Promise<UsageError> {
    const hint = (await import("./hints.ts")).argumentHint(words, this.#flags, this.argv);
    // They may be endpoints that were separated by spaces, or that lack their flag.
    const hasEndpoints = this.argv.some((word) => /^--endpoints|@|:\/\//.test(word));
    const shown = (hasEndpoints ? words.map(concealed) : words).join(" ");
    return new UsageError(`${this.id}: unexpected ${shown}${withoutPasswords(hint)}; see paxbench ${this.id} --help`);
  }

  #missing(): UsageError {
    const { needs, examples } = this.ctor as typeof Command;
    return new UsageError(`${this.id} needs ${needs}, as in: ${examples[0] as string}`);
  }
}
