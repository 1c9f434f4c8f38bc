/**
 * Parses YAML, or JSON with comments and trailing commas, and keeps the location of each value. It rewords the parsers'
 * errors for users.
 */
import { createRequire } from "node:module";
import {
  findNodeAtLocation,
  getNodeValue,
  parseTree,
  printParseErrorCode,
  visit as visitJson,
  type ParseError,
} from "jsonc-parser";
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

/** `file` is only used in messages. Throws a `UsageError` for a syntax error. */
export const documentOf = (file: string, text: string): Document => {
  const locationAt = (offset: number): string => {
    const before = text.slice(0, offset);
    return `${file}:${before.split("\n").length}:${offset - before.lastIndexOf("\n")}`;
  };
  const found = parsed(text);
  if ("what" in found) throw new UsageError(`${locationAt(found.offset)}: ${found.what}`);
  const locationOf = (path: Path): string => {
    const offset = path.length === 0 ? 0 : found.offsetOf(path);
    return offset === undefined ? locationOf(path.slice(0, -1)) : locationAt(offset);
  };
  return { content: found.content, locationOf };
};

const parsed = (text: string): Parsed | SyntaxProblem => {
  if (text.trim() === "") return { offset: 0, what: "the file is empty; allowed: JSON or YAML" };
  try {
    const json = /^\s*(?:[{[]|\/[/*])/.test(text) ? parsedJson(text) : null;
    if (json !== null && !("what" in json)) return json;
    const curly = text.search(/[“”„‘][^“”’\n]{0,200}[“”’] ?[:,}\]]/);
    if (curly >= 0 && json !== null) return { offset: curly, what: 'curly quotes; allowed: straight ones, "…"' };
    // YAML accepts more than JSON: unquoted keys, single quotes and # comments.
    const yaml = parsedYaml(text);
    return "what" in yaml ? (json ?? yaml) : yaml;
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return { offset: 0, what: `nested too deep; allowed: ${inputLimits.depth} levels` };
  }
};

const twice = (offset: number, key: string): SyntaxProblem => ({
  offset,
  what: `${excerpt(key)} is given twice; allowed: each field once`,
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

const parsedJson = (text: string): Parsed | SyntaxProblem => {
  const errors: ParseError[] = [];
  const tree = parseTree(text, errors, { allowTrailingComma: true });
  if (errors.length > 0) {
    const { error, offset, length } = errors[0]!;
    const cause =
      jsonErrors[printParseErrorCode(error)] ?? `${excerpt(text.slice(offset, offset + length))} is not a value`;
    return { offset, what: `${offset === text.length ? "the file is cut off" : cause}; allowed: JSON or YAML` };
  }
  let duplicate: SyntaxProblem | undefined;
  const keys: Set<string>[] = [];
  visitJson(text, {
    onObjectBegin: () => void keys.push(new Set()),
    onObjectEnd: () => void keys.pop(),
    onObjectProperty(key, offset) {
      if (keys.at(-1)!.has(key)) duplicate ??= twice(offset, key);
      keys.at(-1)!.add(key);
    },
  });
  const offsetOf = (path: Path) => findNodeAtLocation(tree!, path as (string | number)[])?.offset;
  return duplicate ?? { content: structuredClone(getNodeValue(tree!)), offsetOf }; // the clone has ordinary objects
};

const indented = "allowed: the same indentation for all fields of a mapping";
const yamlErrors: Partial<Record<Yaml.ErrorCode, string>> = {
  TAB_AS_INDENT: "a tab indents this line; allowed: spaces",
  BAD_INDENT: `the line is out of line, or a bracket before it is not closed; ${indented}`,
  BLOCK_AS_IMPLICIT_KEY: `a second colon, or the next line is indented too far; allowed: a text in quotes`,
  MULTILINE_IMPLICIT_KEY: 'the line has no colon and space behind its name; allowed: "name: value" and # comments',
  MISSING_CHAR: `a quote, comma, colon, space or dash is missing here; allowed: JSON or YAML`,
  BAD_DQ_ESCAPE: "a backslash between double quotes is not doubled; allowed: \\\\, or single quotes",
  BAD_SCALAR_START: "a value begins with a sign that YAML keeps for itself; allowed: the value in quotes",
  MULTIPLE_DOCS: "a second document begins here; allowed: one a file",
};

const parsedYaml = (text: string): Parsed | SyntaxProblem => {
  if (text.split(/[,[\n]/, inputLimits.yaml + 1).length > inputLimits.yaml)
    return { offset: 0, what: `too many values and lines for YAML; allowed: ${inputLimits.yaml}, or more as JSON` };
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
  try {
    return duplicate ?? { content: document.toJS(), offsetOf: (path) => startOf(document.getIn(path, true)) };
  } catch {
    const what = "an alias (*name) has no anchor (&name) before it, or aliases multiply; allowed: 100 uses";
    return { offset: Math.max(0, text.search(/\*\w/)), what };
  }
};

const startOf = (node: unknown): number | undefined => (node as { range?: number[] } | null | undefined)?.range?.[0];
