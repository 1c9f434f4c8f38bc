/**
 * Scales a protocol's timers together. They depend on each other, and one `--set` reaches every protocol that has a
 * timer of that name.
 */
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Option, OptionValue } from "../../../sdk/core/option.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { accepts } from "../../../hosts/plugins/modules.ts";

type Values = Readonly<Record<string, OptionValue>>;

const timersOf = (options: object): [string, Option<number>][] =>
  Object.entries(options as Readonly<Record<string, Option<number>>>).filter(
    ([, option]) => option.scales === true && option.default > 0,
  );

/** Returns the ms that `text` gives the option `name`, or undefined if that is no timer or the text is invalid or turns it off. */
export const timerValueOf = (options: object, name: string, text: string): number | undefined =>
  new Map(timersOf(options)).get(name)?.parse(text) || undefined;

const scaledText = (timer: Option<number>, factor: number): string =>
  String(Math.max(1, Math.round(timer.default * factor)));

/** Adds a setting for each timer among `options` that has none: its default times `scale`. Throws a `UsageError`. */
export const withTimeoutScale = (
  owner: string,
  options: object,
  settings: ReadonlyMap<string, string>,
  scale: number,
  scaledBy = "--set",
): ReadonlyMap<string, string> => {
  if (scale === 1) return settings;
  const unset = timersOf(options).filter(([name]) => !settings.has(name));
  const scaled = unset.map(([name, timer]) => {
    const text = scaledText(timer, scale);
    if (timer.parse(text) !== undefined) return [name, text] as const;
    throw new UsageError(
      `${scaledBy} timeoutScale=${scale}: gives ${owner} ${name}=${text}; allowed: ${timer.allowed}`,
    ).about("timeoutScale", "replica-cpu");
  });
  return new Map([...settings, ...scaled]);
};

/**
 * Returns the timers that have to change so that the protocol accepts `values`: those that were not set are scaled by the
 * same factor as one that was. Returns none if the protocol accepts `values` as they are, or if scaling does not help.
 */
export const scaledTimers = (
  protocol: Protocol,
  replicas: number,
  values: Values,
  settings: ReadonlyMap<string, string>,
): Values => {
  if (accepts(protocol, values, replicas)) return {};
  const timers = timersOf(protocol.options);
  const unset = timers.filter(([name]) => !settings.has(name));
  for (const [name, timer] of timers.filter(([each]) => settings.has(each))) {
    const factor = (values[name] as number) / timer.default;
    const scaled = Object.fromEntries(
      unset.map(([other, option]) => [other, option.parse(scaledText(option, factor)) ?? option.default]),
    );
    if (accepts(protocol, { ...values, ...scaled }, replicas)) return scaled;
  }
  return {};
};
