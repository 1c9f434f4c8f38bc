/**
 * Parses YAML, or JSON with comments and trailing commas, and keeps the location of each value. It rewords the parsers'
 * errors for users.
 */
import { createRequire } from "node:module";
import { isDeepStrictEqual } from "node:util";
import { printParseErrorCode, visit as visitJson, type JSONPath, type JSONVisitor } from "jsonc-parser";
import type * as Yaml from "yaml";
import { UsageError } from "../core/errors.ts";
import { inputLimits } from "../core/limits.ts";
import { excerpt } from "../core/spelling.ts";

export type Path = readonly PropertyKey[];

export interface Document<T = unknown> {
  readonly content: T;
  /** Returns the `file:line:column` of the longest prefix of `path` that exists. */
  readonly locationOf: (path: Path) => string;
}

interface Parsed {
  readonly content: unknown;
  readonly offsetOf: (path: Path) => number | undefined;
}

interface SyntaxProblem {
  readonly offset: number;
  readonly what: string;
}

/** Returns the content for an unquoted scalar, given the value that JSON or YAML assigns to it and its text. */
export type Reading = (value: unknown, source: string) => unknown;

/**
 * Only a field knows whether `007` or `1.10` is a number or a name. So a scalar stays text unless its value prints as it was
 * written, and `String` gives what the user wrote in either case.
 */
const asWritten: Reading = (value, source) => (String(value) === source || value === null ? value : source);

/** This suits files that a program wrote, because it puts every text in quotes. */
export const asParsed: Reading = (value) => value;

/** Works like `Object.fromEntries`, but also keeps the order of keys such as "2" and "1", which an object would sort. */
export const inOrder = <T>(entries: Iterable<readonly [string, T]>): Record<string, T> => {
  const map = new Map(entries);
  const [mapping, keys] = [Object.fromEntries(map), [...map.keys()]];
  return Object.keys(mapping).every((key, at) => key === keys[at])
    ? mapping
    : new Proxy(mapping, { ownKeys: () => keys });
};

/** `file` is only used in messages. Throws a `UsageError` for a syntax error. */
export const documentOf = (file: string, text: string, reading = asWritten): Document => {
  const locationAt = (offset: number): string => {
    const before = text.slice(0, offset);
    return `${file}:${before.split("\n").length}:${offset - before.lastIndexOf("\n")}`;
  };
  const read = parsed(text, reading);
  const found = "content" in read && isDeeper(read.content, inputLimits.depth) ? tooDeep : read;
  if ("what" in found) throw new UsageError(`${locationAt(found.offset)}: ${found.what}`);
  const locationOf = (path: Path): string => {
    const offset = path.length === 0 ? 0 : found.offsetOf(path);
    return offset === undefined ? locationOf(path.slice(0, -1)) : locationAt(offset);
  };
  return { content: found.content, locationOf };
};

const parsed = (text: string, reading: Reading): Parsed | SyntaxProblem => {
  if (text.trim() === "") return { offset: 0, what: "the file is empty; allowed: JSON or YAML" };
  try {
    const json = /^\s*(?:[{[]|\/[/*])/.test(text) ? parsedJson(text, reading) : null;
    if (json !== null && !("what" in json)) return json;
    const curly = text.search(/[“”„‘][^“”’\n]{0,200}[“”’] ?[:,}\]]/);
    if (curly >= 0 && json !== null) return { offset: curly, what: 'curly quotes; use straight ones, "…"' };
    // YAML accepts more than JSON: unquoted keys, single quotes and # comments.
    const yaml = parsedYaml(text, reading);
    return "what" in yaml ? (json ?? yaml) : yaml;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return tooDeep;
  }
};

const tooDeep: SyntaxProblem = { offset: 0, what: `nested too deep; allowed: ${inputLimits.depth} levels` };

/** Returns whether lists and mappings are nested more than `levels` deep. An alias can even make a cycle. */
const isDeeper = (value: unknown, levels: number): boolean =>
  typeof value === "object" &&
  value !== null &&
  (levels === 0 || Object.values(value).some((inner) => isDeeper(inner, levels - 1)));

const twice = (offset: number, key: string): SyntaxProblem => ({
  offset,
  what: `${excerpt(key)} is given twice; give each field once`,
});

const jsonErrors: Partial<Record<ReturnType<typeof printParseErrorCode>, string>> = {
  CommaExpected: "a comma is missing before this",
  ColonExpected: "a colon is missing before this",
  CloseBraceExpected: "a } is missing",
  CloseBracketExpected: "a ] is missing",
  ValueExpected: "a value is missing",
  PropertyNameExpected: "the name of a field is missing",
  EndOfFileExpected: "more follows behind the last bracket",
  UnexpectedEndOfString: "a closing quote is missing",
  UnexpectedEndOfComment: "the comment has no end",
  InvalidEscapeCharacter: "a backslash in this text is not doubled",
};

const jsonOptions = { allowTrailingComma: true };

/** Builds the values directly, because a syntax tree takes many times their memory. */
const parsedJson = (text: string, reading: Reading): Parsed | SyntaxProblem => {
  const root: unknown[] = [];
  const open: (unknown[] | Map<string, unknown>)[] = [root];
  const keys: string[] = [];
  let problem: SyntaxProblem | undefined;
  let duplicate: SyntaxProblem | undefined;
  const add = (value: unknown): void => {
    const holder = open.at(-1)!;
    if (Array.isArray(holder)) holder.push(value);
    else holder.set(keys.pop()!, value);
  };
  const visitor: JSONVisitor = {
    onObjectBegin: () => void open.push(new Map()),
    onObjectProperty(key, offset) {
      if ((open.at(-1) as Map<string, unknown>).has(key)) duplicate ??= twice(offset, key);
      keys.push(key);
    },
    onObjectEnd: () => add(inOrder(open.pop() as Map<string, unknown>)),
    onArrayBegin: () => void open.push([]),
    onArrayEnd: () => add(open.pop()),
    onLiteralValue: (value: unknown, offset, length) =>
      add(typeof value === "number" ? reading(value, text.slice(offset, offset + length)) : value),
    onError(error, offset, length) {
      const cause =
        jsonErrors[printParseErrorCode(error)] ?? `${excerpt(text.slice(offset, offset + length))} is not a value`;
      problem ??= { offset, what: `${offset === text.length ? "the file is cut off" : cause}; allowed: JSON or YAML` };
    },
  };
  visitJson(text, visitor, jsonOptions);
  return problem ?? duplicate ?? { content: root[0], offsetOf: (path) => offsetInJson(text, path) };
};

const offsetInJson = (text: string, path: Path): number | undefined => {
  let found: number | undefined;
  const at = (offset: number, _length: number, _line: number, _column: number, pathOf: () => JSONPath): void => {
    if (found === undefined && isDeepStrictEqual(pathOf(), path)) found = offset;
  };
  visitJson(text, { onObjectBegin: at, onArrayBegin: at, onLiteralValue: (_, ...place) => at(...place) }, jsonOptions);
  return found;
};

const indented = "use the same indentation for all fields of a mapping";
const yamlErrors: Partial<Record<Yaml.ErrorCode, string>> = {
  TAB_AS_INDENT: "a tab indents this line; use spaces",
  BAD_INDENT: `the line is out of line, or a bracket before it is not closed; ${indented}`,
  BLOCK_AS_IMPLICIT_KEY: `a second colon, or the next line is indented too far; put a text that has a colon in quotes`,
  MULTILINE_IMPLICIT_KEY: 'the line has no colon and space behind its name; allowed: "name: value" and # comments',
  MISSING_CHAR: `a quote, comma, colon, space or dash is missing here; allowed: JSON or YAML`,
  BAD_DQ_ESCAPE: "a backslash between double quotes is not doubled; allowed: \\\\, or single quotes",
  BAD_SCALAR_START: "a value begins with a sign that YAML keeps for itself; put the value in quotes",
  MULTIPLE_DOCS: "a second document begins here; put each document in its own file",
};

const parsedYaml = (text: string, reading: Reading): Parsed | SyntaxProblem => {
  if (text.trimEnd().split(/[,[\n]/, inputLimits.yaml + 1).length > inputLimits.yaml)
    return {
      offset: 0,
      what: `too many lines, commas and lists for YAML; allowed: ${inputLimits.yaml}, or more as JSON`,
    };
  // YAML is loaded lazily. It would add an eighth to a node's start-up, and a run gives its nodes JSON.
  const { parseDocument, visit } = createRequire(import.meta.url)("yaml") as typeof Yaml;
  // The parser's own check for duplicate keys is quadratic.
  const options = { uniqueKeys: false, prettyErrors: false, merge: true, logLevel: "error" } as const;
  const document = parseDocument(text.replaceAll(/^\/\//gm, "##").replace(/^---\s*$(?![^])/m, ""), options);
  if (document.errors.length > 0) {
    const { code, pos } = document.errors[0]!;
    const there = excerpt(text.slice(pos[0]).split("\n", 1)[0]!);
    return { offset: pos[0], what: yamlErrors[code] ?? `"${there}" cannot stand here; allowed: JSON or YAML` };
  }
  visit(document, {
    Scalar(role, node) {
      // The value of the merge key << is a symbol.
      if (node.tag !== undefined || typeof node.value === "string" || typeof node.value === "symbol") return;
      node.value = role === "key" ? node.source : reading(node.value, node.source!);
    },
  });
  let duplicate: SyntaxProblem | undefined;
  visit(document, {
    Map(_, { items }) {
      const keys = new Set<string>();
      for (const { key } of items) {
        if (keys.has(String(key))) duplicate ??= twice(startOf(key) ?? 0, String(key));
        keys.add(String(key));
      }
    },
  });
  let content: unknown;
  try {
    // The parser counts the anchor as a use.
    content = document.toJS({ mapAsMap: true, maxAliasCount: inputLimits.aliases + 1 });
  } catch {
    const what = `an alias (*name) has no anchor (&name) before it, or is used too often; allowed: ${inputLimits.aliases} uses`;
    return { offset: Math.max(0, text.search(/\*\w/)), what };
  }
  return duplicate ?? { content: withoutMaps(content), offsetOf: (path) => startOf(document.getIn(path, true)) };
};

/** Each use of an alias gets a copy, because two fields may read the same scalar as different types. */
const withoutMaps = (value: unknown): unknown => {
  if (value instanceof Map)
    return inOrder(Array.from(value, ([key, inner]) => [String(key), withoutMaps(inner)] as const));
  return Array.isArray(value) ? value.map(withoutMaps) : value;
};

const startOf = (node: unknown): number | undefined => (node as { range?: number[] } | null | undefined)?.range?.[0];
