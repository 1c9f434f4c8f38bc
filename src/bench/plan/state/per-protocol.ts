/** Resolves `--set NAME.ask=…` and `--set NAME.split=…`, the options of the harness that a protocol can have for itself. */
import { parseOptions } from "../../../sdk/core/option.ts";
import { harnessOptions, type HarnessOptions } from "./harness-options.ts";
import { isProtocol, type SystemUnderTest } from "../draft/system-under-test.ts";

export const perProtocol = ["ask", "split"] as const;

export const perProtocolKeys = ({ name }: { readonly name: string }): string[] =>
  perProtocol.map((option) => `${name}.${option}`);

/** A plug-in's own option of such a name takes precedence. May throw a `UsageError`. */
export const withPerProtocol = (use: SystemUnderTest, settings: ReadonlyMap<string, string>): SystemUnderTest => {
  const given = perProtocol.flatMap((option) => {
    const text = settings.get(`${use.name}.${option}`);
    return text === undefined || !isProtocol(use) || Object.hasOwn(use.options, option)
      ? []
      : [[option, text] as const];
  });
  const values = parseOptions(use.name, harnessOptions, new Map(given));
  return { ...use, ...Object.fromEntries(given.map(([option]) => [option, values[option]])) };
};

export const askOf = (harness: HarnessOptions, use: SystemUnderTest): HarnessOptions["ask"] => use.ask ?? harness.ask;

export const splitOf = (harness: HarnessOptions, use: SystemUnderTest): HarnessOptions["split"] =>
  use.split ?? harness.split;
