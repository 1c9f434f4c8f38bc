/** Validates settings files against zod schemas, and reports the first error in one line with its location. */
import { z } from "zod";
import { didYouMean } from "./did-you-mean.ts";
import { UsageError } from "../core/errors.ts";
import { inputLimits } from "../core/limits.ts";
import {
  excerpt,
  onOneLine,
  parseBoolean,
  parseNumber,
  parseWhole,
  punctuationHint,
  spelled,
} from "../core/spelling.ts";
import { documentOf, type Document, type Path } from "./document.ts";
import { readTyped } from "./file.ts";

/**
 * Reads a JSON or YAML file of the given shape. Throws a `UsageError` of the form `file:line:column: path: problem`.
 */
export const readShaped = <T>(file: string, shape: z.ZodType<T>): T => readLocated(file, shape).content;

export const readLocated = <T>(file: string, shape: z.ZodType<T>): Document<T> => {
  const document = documentOf(file, readTyped(file));
  return { ...document, content: shaped(document, shape) };
};

/** Validates a document, and accepts values in other spellings. May throw a `UsageError`. */
export const shaped = <T>(document: Document, shape: z.ZodType<T>): T => {
  const parse = () => shape.safeParse(document.content, { error: allowedInstead });
  let result = parse();
  if (!result.success) {
    refuseInexactIntegers(document, shape, result.error.issues);
    for (const issue of result.error.issues) respell(document.content, issue);
    result = parse();
  }
  if (result.success) return result.data;
  // Report an unknown key first, because a misspelt field also shows up as a missing one.
  const { issues } = result.error;
  const issue = issues.find(({ code }) => code === "unrecognized_keys") ?? issues[0]!;
  const { path } = issue;
  const unknownKey = issue.code === "unrecognized_keys" ? issue.keys.slice(0, 1) : [];
  const message = issue.code === "unrecognized_keys" ? withMissing(document.content, issue, issues) : issue.message;
  throw new UsageError(
    `${document.locationOf([...path, ...unknownKey])}: ${path.length > 0 ? `${path.map(String).join(".")}: ` : ""}${message}`,
  );
};

type Holder = Record<PropertyKey, unknown> | undefined;

const holderAt = (content: unknown, path: Path): Holder =>
  path.reduce((outer: Holder, key) => outer?.[key] as Holder, content as Holder);

/** Returns the message for unknown fields. If their mapping also lacks a required field, it names both. */
const withMissing = (
  content: unknown,
  { path, keys, message }: z.core.$ZodIssueUnrecognizedKeys,
  issues: readonly z.core.$ZodIssue[],
): string => {
  const missing = issues
    .filter((other) => other.path.length === path.length + 1 && path.every((key, at) => key === other.path[at]))
    .map((other) => String(other.path.at(-1)))
    .filter((key) => holderAt(content, path)?.[key] === undefined);
  if (missing.length === 0) return message;
  const meant = missing.find((key) => didYouMean(keys[0]!, [key]) !== "") ?? missing[0]!;
  const unused = `${excerpt(keys.join(", "))} ${keys.length === 1 ? "is" : "are"} not used`;
  return `${meant} is missing, and ${unused} (rename it?)${message.slice(message.lastIndexOf("; allowed"))}`;
};

/** Returns a scalar as it would be typed after a flag, or "" for anything else. */
export const typedAs = (given: unknown): string =>
  typeof given === "string" || typeof given === "number" || typeof given === "boolean" ? String(given) : "";

/** Lets a number have any spelling inside a union, whose issues do not say which type is wanted. */
export const numeric = <S extends z.ZodType>(shape: S) =>
  z.preprocess((given) => parseNumber(typedAs(given)) ?? given, shape);

const scalarAt = (content: unknown, path: Path) => {
  const holder = holderAt(content, path.slice(0, -1));
  const key = path.at(-1) ?? "";
  const text = typedAs(typeof holder === "object" ? holder?.[key] : undefined);
  return { path, text, set: (value: unknown): void => void (holder![key] = value) };
};

/** Reads a scalar as the type that its field wants, by the rules for flags. */
const respell = (content: unknown, issue: z.core.$ZodIssue): void => {
  const { text, set } = scalarAt(content, issue.path);
  if (text === "") return;
  const types: Holder = { string: text, number: parseNumber(text), boolean: parseBoolean(text) };
  let meant: unknown;
  if (issue.code === "invalid_type") meant = types[issue.expected];
  if (issue.code === "invalid_value") {
    const word = spelled(text, issue.values.map(String));
    meant = issue.values.find((value) => String(value) === word || value === types[typeof value]);
  }
  if (meant !== undefined) set(meant);
};

/** `1.000` is a number, but no integer. An issue does not say whether its field takes only integers, so a fraction is tried there. */
const refuseInexactIntegers = (
  { content, locationOf }: Document,
  shape: z.ZodType,
  issues: readonly z.core.$ZodIssue[],
): void => {
  const doubtful = issues
    .filter((issue) => issue.code === "invalid_type" && issue.expected === "number")
    .map(({ path }) => scalarAt(content, path))
    .filter(({ text }) => Number.isSafeInteger(parseNumber(text)) && parseWhole(text, -Infinity) === undefined);
  if (doubtful.length === 0) return;
  for (const { set } of doubtful) set(0.5);
  const integers = new Set(
    shape
      .safeParse(content)
      .error?.issues.flatMap((issue) =>
        issue.code === "invalid_type" && issue.expected === "int" ? issue.path.join(".") : [],
      ),
  );
  for (const { text, set } of doubtful) set(text);
  for (const { path, text } of doubtful)
    if (integers.has(path.join(".")))
      throw new UsageError(`${locationOf(path)}: ${path.join(".")}: allowed: a whole number${punctuationHint(text)}`);
};

const error = ({ input }: { readonly input?: unknown }): string =>
  `${input === undefined ? "is missing: " : ""}allowed: a text of 1 to ${inputLimits.name} characters`;
/** A name that tables and figures can show. */
export const nameField = z.string({ error }).min(1, { error }).max(inputLimits.name, { error }).transform(onOneLine);

/** Works like `z.strictObject`, but its errors list the allowed fields. */
export const fields = <const S extends z.ZodRawShape>(shape: S) =>
  z.strictObject(shape, {
    error: (issue) => {
      const allowed = `allowed: ${Object.keys(shape).join(", ")}`;
      return issue.code === "unrecognized_keys"
        ? `no field ${excerpt(issue.keys.join(", "))} here${didYouMean(issue.keys[0]!, Object.keys(shape))}; ${allowed}`
        : `is not a mapping of fields; ${allowed}`;
    },
  });

/** Supplies the error message if a schema has none of its own. */
const allowedInstead = (issue: z.core.$ZodRawIssue): string | undefined => {
  const missing = issue.input === undefined ? "missing: " : "";
  switch (issue.code) {
    case "invalid_type":
      return `${missing}allowed: ${kinds[issue.expected] ?? issue.expected}`;
    case "invalid_value":
      return `${missing}allowed: ${issue.values.join(", ")}`;
    case "too_small":
      return `allowed: ${sizes[issue.origin] ?? ""}${issue.minimum} or more`;
    case "too_big":
      return `allowed: ${sizes[issue.origin] ?? ""}${issue.maximum} or less`;
    default:
      return undefined;
  }
};

const sizes: Readonly<Record<string, string>> = { string: "a text whose length is ", array: "a list whose length is " };
const kinds: Readonly<Record<string, string>> = {
  string: "a text",
  number: "a number",
  int: "a whole number",
  boolean: "true or false",
  array: "a list",
  object: "a mapping",
  record: "a mapping",
};
