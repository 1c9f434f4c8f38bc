/** A protocol's timers depend on each other, and one `--set` reaches every protocol that has a timer of that name. */
import type { Option, OptionValue } from "../core/option.ts";
import type { Protocol } from "../core/protocol.ts";
import { accepts } from "../plugins/modules.ts";

type Values = Readonly<Record<string, OptionValue>>;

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
  const timers = Object.entries(protocol.options as Readonly<Record<string, Option<number>>>).filter(
    ([, option]) => option.allowed.startsWith("milliseconds") && option.default > 0,
  );
  const unset = timers.filter(([name]) => !settings.has(name));
  for (const [name, timer] of timers.filter(([each]) => settings.has(each))) {
    const factor = (values[name] as number) / timer.default;
    const scaled = Object.fromEntries(
      unset.map(([other, option]) => [
        other,
        option.parse(String(Math.max(1, Math.round(option.default * factor)))) ?? option.default,
      ]),
    );
    if (accepts(protocol, { ...values, ...scaled }, replicas)) return scaled;
  }
  return {};
};
