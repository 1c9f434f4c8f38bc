/** Parses the flags that say what a topology file does not: `--one-way` and `--topology-fields`. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt, parseList, spelled } from "../../../../sdk/core/spelling.ts";
import type { RunFlags } from "../../state/flags.ts";
import { unitOf, type Unit } from "./quantity.ts";
import { kinds, type Kind } from "./wording.ts";

const roles = ["from", "to", "delay"] as const;
export type Role = (typeof roles)[number];

export interface Hints {
  /** These two override what the file says. */
  readonly unit?: Unit | undefined;
  readonly kind?: Kind | undefined;
  /** The file's own name, or the number of the column, for each role that the user mapped. */
  readonly fields: Readonly<Partial<Record<Role, string>>>;
}

export const noHints: Hints = { fields: {} };

/** May throw a `UsageError`. */
export const hintsOf = ({ "one-way": isOneWay = false, "topology-fields": typed }: RunFlags): Hints => {
  const refuse = (allowed: string): never => {
    throw new UsageError(`--topology-fields ${excerpt(typed!, 100)}: allowed: ${allowed}`).about("topology-fields");
  };
  const given: Partial<Record<Role | "unit" | "kind", string>> = {};
  for (const item of typed === undefined ? [] : parseList(typed)) {
    const [, name = "", field = ""] = /^(.*?) *= *(.+)$/.exec(item) ?? [];
    const role = spelled(name, [...roles, "unit", "kind"]);
    if (role === undefined || role in given)
      return refuse("from=NAME, to=NAME and delay=NAME, unit=UNIT and kind=KIND, each once, separated by commas");
    given[role] = field;
  }
  const { unit, kind = isOneWay ? "one-way" : undefined, ...fields } = given;
  if (isOneWay && spelled(kind!, kinds) !== "one-way") refuse("either kind or --one-way");
  return {
    fields,
    unit: unit === undefined ? unit : (unitOf(unit.toLowerCase()) ?? refuse("unit=s, ms, us or ns")),
    kind: kind === undefined ? kind : (spelled(kind, kinds) ?? refuse("kind=round-trip or one-way")),
  };
};
