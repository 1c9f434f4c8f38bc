/** Resolves `--set NAME.ask=…`, the one option of the harness that each protocol can have for itself. */
import { parseOptions } from "../../sdk/core/option.ts";
import { harnessOptions, type HarnessOptions } from "./harness-options.ts";
import { isProtocol, type SubjectUse } from "./subject.ts";

export const askKeyOf = ({ name }: { readonly name: string }): string => `${name}.ask`;

/** A plug-in's own option of that name takes precedence. May throw a `UsageError`. */
export const withAsk = (use: SubjectUse, settings: ReadonlyMap<string, string>): SubjectUse => {
  const text = settings.get(askKeyOf(use));
  if (text === undefined || !isProtocol(use) || Object.hasOwn(use.options, "ask")) return use;
  return { ...use, ask: parseOptions(use.name, harnessOptions, new Map([["ask", text]])).ask };
};

export const askOf = (harness: HarnessOptions, use: SubjectUse): HarnessOptions["ask"] => use.ask ?? harness.ask;

/** All protocols get the same leader, so `--leader best` places it for the clients that ask it, if there are any. */
export const askForPlacement = (harness: HarnessOptions, uses: readonly SubjectUse[]): HarnessOptions["ask"] =>
  uses.some((use) => askOf(harness, use) === "leader") ? "leader" : "nearest";
