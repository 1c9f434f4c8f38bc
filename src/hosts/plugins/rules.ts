/** The rules with which the loader validates the fields of a plug-in's default export. */
import { inputLimits } from "../../sdk/core/limits.ts";
import { faultKinds } from "../../sdk/core/protocol.ts";
import { readKinds } from "../../sdk/core/read-kind.ts";

/** A condition on one field, and its description for error messages. */
export interface Rule {
  readonly allowed: string;
  readonly holds: (value: unknown) => boolean;
}

export const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

export const text: Rule = {
  allowed: "a line of text",
  holds: (value) => typeof value === "string" && /^.+$/.test(value),
};
/** A protocol's name becomes part of the file names of results. */
export const fileName: Rule = {
  allowed: `a word of letters, digits and . _ + -, at most ${inputLimits.name}`,
  holds: (value) => typeof value === "string" && /^\w[\w.+-]*$/.test(value) && value.length <= inputLimits.name,
};
export const truth: Rule = { allowed: "true or false", holds: (value) => typeof value === "boolean" };
export const truthOrReason: Rule = {
  allowed: "true, false, or a line of text that says why not",
  holds: (value) => truth.holds(value) || text.holds(value),
};
export const wholeFromOne: Rule = {
  allowed: "a whole number from 1 on",
  holds: (value) => Number.isSafeInteger(value) && (value as number) >= 1,
};
export const method: Rule = { allowed: "a function", holds: (value) => typeof value === "function" };
export const faultKind: Rule = {
  allowed: faultKinds.join(", "),
  holds: (value) => (faultKinds as readonly unknown[]).includes(value),
};
export const readPath: Rule = {
  allowed: "index, lease or quorum",
  holds: (value) => value === "index" || value === "lease" || value === "quorum",
};
export const transactionModel: Rule = {
  allowed: "list-append or rw-register",
  holds: (value) => value === "list-append" || value === "rw-register",
};
export const kindsOfRead: Rule = {
  allowed: `an object that says of ${readKinds.slice(1, -1).join(", ")}: true, or in a text why not`,
  holds: (value) =>
    isObject(value) &&
    Object.entries(value).every(
      ([kind, has]) => (readKinds as readonly string[]).includes(kind) && (has === true || text.holds(has)),
    ),
};
export const codec: Rule = {
  allowed: "a codec, such as union({…}) makes",
  holds: (value) => isObject(value) && ["write", "read", "sample"].every((name) => method.holds(value[name])),
};
export const options: Rule = {
  allowed: "an object of options, each with default, doc, allowed and parse",
  holds: (value) => isObject(value) && Object.values(value).every(isOption),
};

export const listOf = ({ allowed, holds }: Rule): Rule => ({
  allowed: `a list in which each item is ${allowed}`,
  holds: (value) => Array.isArray(value) && value.every(holds),
});
export const optional = ({ allowed, holds }: Rule): Rule => ({
  allowed,
  holds: (value) => value === undefined || holds(value),
});
const isOption = (value: unknown): boolean =>
  isObject(value) &&
  value["default"] !== undefined &&
  text.holds(value["doc"]) &&
  text.holds(value["allowed"]) &&
  method.holds(value["parse"]);
