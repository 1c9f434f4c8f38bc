/** Reads the fields `partition` and `manager` of a scenario's step, which say what group it is for. */
import { z } from "zod";
import { parseBoolean, parseWhole } from "../../../sdk/core/spelling.ts";
import { typedAs } from "../../../sdk/text/shaped.ts";
import type { Fault, Scope } from "../../../cluster/faults/scenario.ts";

/** The sizes of a cluster with partitions. */
export interface GroupCounts {
  readonly count: number;
  readonly managers: number;
}

export const oneGroup = "there is only one group: allowed with --partitions 2 or more";

/** Accepts the number of a partition or of a range. */
export const numberBelow = (count: number, what: string) =>
  z.unknown().transform((given, context): number => {
    const number = parseWhole(typedAs(given), 0, count - 1);
    if (number !== undefined) return number;
    const problem = given === undefined ? "missing" : `no ${what} ${JSON.stringify(given)}`;
    context.addIssue({ code: "custom", message: `${problem}: allowed: 0..${count - 1}` });
    return z.NEVER;
  });

export interface ScopedForms {
  /** The step without a scope. */
  readonly plain: z.ZodType<Fault>;
  /** Returns the schema of the fields beside the scope, or why the step cannot have that scope. */
  fieldsFor(isManager: boolean): z.ZodType<Fault> | string;
  /** The field that a value of `manager` other than true stands for, as in `{ manager: leader }`. */
  readonly main: string | null;
}

const withScope = (fault: Fault | undefined, scope: Scope): Fault => (fault ? { ...fault, ...scope } : z.NEVER);

/** Returns the schema of one kind of step, with or without a scope. */
export const scoped = (forms: ScopedForms, groups: GroupCounts | undefined): z.ZodType<Fault> =>
  z.unknown().transform((given, context): Fault => {
    const parsed = <T>(shape: z.ZodType<T>, value: unknown, pathOf = (path: PropertyKey[]) => path): T | undefined => {
      const result = shape.safeParse(value);
      for (const issue of result.error?.issues ?? []) context.addIssue({ ...issue, path: pathOf(issue.path) });
      return result.data;
    };
    const { partition, manager, ...rest }: Record<string, unknown> = typeof given === "object" ? { ...given } : {};
    if (partition === undefined && manager === undefined) {
      // A mapping in which the scope is misspelt should get the message of a mapping.
      const isMapping = groups !== undefined && !Array.isArray(given) && Object.keys(rest).length > 0;
      const shape = isMapping ? forms.fieldsFor(false) : forms.plain;
      return parsed(typeof shape === "string" ? forms.plain : shape, given) ?? z.NEVER;
    }

    const refuse = (message: string): never => {
      context.addIssue({ code: "custom", path: [manager === undefined ? "partition" : "manager"], message });
      return z.NEVER;
    };
    if (groups === undefined) return refuse(oneGroup);
    if (partition !== undefined && manager !== undefined) return refuse("give partition or manager, not both");
    const shape = forms.fieldsFor(manager !== undefined);
    if (typeof shape === "string") return refuse(shape);
    if (manager === undefined) {
      const number = parsed(numberBelow(groups.count, "partition"), partition, () => ["partition"]);
      return number === undefined ? z.NEVER : withScope(parsed(shape, rest), { partition: number });
    }
    if (parseBoolean(typedAs(manager)) === true) return withScope(parsed(shape, rest), { manager: true });
    const { main } = forms;
    if (main === null || main in rest) return refuse("allowed: true");
    const asWritten = (path: PropertyKey[]): PropertyKey[] => (path[0] === main ? path.with(0, "manager") : path);
    return withScope(parsed(shape, { ...rest, [main]: manager }, asWritten), { manager: true });
  });
