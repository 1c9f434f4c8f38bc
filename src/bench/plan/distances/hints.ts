/** Parses the flags that say what a topology file does not: `--one-way` and `--topology-fields`. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt, parseList, spelled } from "../../../sdk/core/spelling.ts";
import type { RunFlags } from "../flags.ts";

const roles = ["from", "to", "delay"] as const;
export type Role = (typeof roles)[number];

export interface Hints {
  readonly isOneWay: boolean;
  /** The file's own name, or the number of the column, for each role that the user mapped. */
  readonly fields: Readonly<Partial<Record<Role, string>>>;
}

export const noHints: Hints = { isOneWay: false, fields: {} };

/** May throw a `UsageError`. */
export const hintsOf = ({ "one-way": isOneWay = false, "topology-fields": typed }: RunFlags): Hints => {
  const fields: Partial<Record<Role, string>> = {};
  for (const item of typed === undefined ? [] : parseList(typed)) {
    const [, name = "", field = ""] = /^(.*?) *= *(.+)$/.exec(item) ?? [];
    const role = spelled(name, roles);
    if (role === undefined || role in fields)
      throw new UsageError(
        `--topology-fields ${excerpt(typed!, 100)}: allowed: from=NAME, to=NAME and delay=NAME, each once, separated by commas`,
      );
    fields[role] = field;
  }
  return { isOneWay, fields };
};
