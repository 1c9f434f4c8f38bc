/** The syntax of `--set NAME=VALUE`. Plans and sweeps store the texts as they were typed, and read them only through this file. */
import { UsageError } from "./errors.ts";

export const settingName = (setting: string): string => setting.split("=", 1)[0]!.trim();

export const settingValue = (setting: string): string => setting.slice(setting.indexOf("=") + 1).trim();

/** A name may have its owner as a prefix, as in `NAME.heartbeat`. */
export const withoutOwner = (name: string): string => name.slice(name.lastIndexOf(".") + 1);

/** Throws a `UsageError` if a setting is malformed or repeats a name. */
export const parseSettings = (set: readonly string[]): Map<string, string> => {
  const settings = new Map<string, string>();
  for (const setting of set) {
    if (!/^[^=]+=.*$/.test(setting)) throw new UsageError(`--set ${setting}: write it as --set NAME=VALUE`);
    const name = settingName(setting);
    if (settings.has(name)) throw new UsageError(`--set ${setting}: ${name} is given twice`).about(name);
    settings.set(name, settingValue(setting));
  }
  return settings;
};
