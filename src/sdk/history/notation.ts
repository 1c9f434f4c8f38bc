/**
 * A streaming parser for a sequence of JSON or EDN values (github.com/edn-format/edn). The lines need not all fit in
 * memory. Integers beyond 2^53 become bigints, keywords and symbols become strings, and sets and lists become arrays.
 * Tags are ignored.
 */
import { inputLimits } from "../core/limits.ts";
import { excerpt } from "../core/spelling.ts";
import { ParseError } from "./parse-error.ts";

const closers: Readonly<Record<string, string>> = { "{": "}", "#{": "}", "[": "]", "(": ")" };
const constants = new Map<string, boolean | null>([
  ...["null", "nil", "None"].map((name) => [name, null] as const),
  ...["true", "True"].map((name) => [name, true] as const),
  ...["false", "False"].map((name) => [name, false] as const),
]);

const space = /(?:[\s,\u200b]+|\/\*.*?\*\/|(?:;|\/\/|#+(?:\s|$)).*)*/sy;
const atom = /#[{_]|[{}[\]()]|\\?.[^\s,{}[\]()";]*/sy;
/** Clojure prints regular expressions into the errors of a history, with single backslashes. */
const regularExpression = /#"(?:[^"\\]|\\.)*"/y;
const colon = /\s*:/y;

/** Excludes long numbers and deep lists. The first test is much faster than the second, and usually suffices. */
const suitsJsonParse = (text: string): boolean =>
  (!/\d{16}/.test(text) || !/[:,[](?<!"time".) *-?\d{16}/.test(text)) && !text.includes("[[[[[[[[[");

/** An element of a list, and the line on which it begins. */
interface Item {
  readonly line: number;
  readonly value: unknown;
}

export class Notation {
  /** The number of the line that is being read. */
  line: number;
  /** True once a keyword has been seen. */
  isEdn = false;
  readonly #lines: Iterator<string>;
  #text = "";
  #at = 0;
  #start = 0;
  /** The characters of the lines before the current one. */
  #before = 0;
  /** This is true if the key that was read last had a colon after it, as in JSON. */
  #hasColon = false;

  /** `before` is the number of lines that were already read. */
  constructor(lines: Iterator<string>, before = 0) {
    this.#lines = lines;
    this.line = before;
  }

  /** Returns the first character of the next value or bracket, or undefined at the end. */
  peek(): string | undefined {
    for (;;) {
      while (this.#text[this.#at] === " " || this.#text[this.#at] === ",") this.#at++;
      if (this.#at < this.#text.length && !'{}[]:"0123456789'.includes(this.#text[this.#at]!)) this.#match(space);
      if (this.#at < this.#text.length) return this.#text[this.#at];
      const next = this.#lines.next();
      if (next.done === true) return undefined;
      this.#before += this.#text.length;
      this.#text = next.value;
      this.#at = 0;
      this.line++;
    }
  }

  /** Skips the character that `peek` returned. */
  skip(): void {
    this.#at++;
  }

  /** The rest of the current line. */
  get rest(): string {
    return this.#text.slice(this.#at);
  }

  /** The number of characters that have been read. */
  get position(): number {
    return this.#before + this.#at;
  }

  /** This is true if the rest of the line is short and ends with a closing brace, as a whole record does. */
  get endsSoon(): boolean {
    return this.#text.length - this.#at < 2 ** 16 && this.#text.endsWith("}");
  }

  /**
   * Reads the mapping that comes next, one field at a time. A list in brackets comes as `items`, which the caller must
   * read to the end. May throw a `ParseError`.
   */
  *fields(): Generator<{ readonly name: string; readonly value?: unknown; readonly items?: Iterable<Item> }, void> {
    this.#start = this.line;
    this.skip();
    for (let isJson = false; !this.#closes("}", 1);) {
      const name = this.#key(1, isJson);
      isJson = this.#hasColon;
      yield this.peek() === "[" ? { name, items: this.#items(isJson) } : { name, value: this.#value(1, isJson) };
    }
  }

  *#items(isJson: boolean): Generator<Item, void> {
    this.skip();
    while (!this.#closes("]", 1)) yield { line: this.line, value: this.#value(2, isJson) };
  }

  /** Reads the next value. May throw a `ParseError`. */
  read(): unknown {
    this.peek();
    this.#start = this.line;
    const text = this.#text;
    // JSON.parse is several times as fast, but rounds large numbers. A time may be rounded.
    if (this.#at === 0 && text.startsWith('{"') && text.endsWith("}") && suitsJsonParse(text)) {
      try {
        const value: unknown = JSON.parse(text);
        this.#at = text.length;
        return value;
      } catch {
        // The parser below reports the error, if there is one.
      }
    }
    return this.#value(0, false);
  }

  /** `isJson` is true inside a mapping in JSON syntax, where an unquoted word is an error. */
  #value(depth: number, isJson: boolean): unknown {
    if (depth > inputLimits.depth) this.#refuse(`nested too deep; allowed: ${inputLimits.depth} levels`);
    const first = this.peek() ?? this.#cutOff();
    if (first === '"' || first === "'") return this.#string(first);
    const pattern = first === "#" && !isJson ? this.#match(regularExpression) : undefined;
    if (pattern !== undefined) return pattern;
    const small = first >= "0" && first <= "9" ? this.#smallInteger() : undefined;
    if (small !== undefined) return small;
    const token = first === "[" ? this.#text[this.#at++]! : this.#match(atom)!;
    if (first === ":" && !isJson) {
      this.isEdn = true;
      return token.slice(1);
    }
    if (token === "{") return this.#mapping(depth + 1);
    if (Object.hasOwn(closers, token)) {
      const list: unknown[] = [];
      while (!this.#closes(closers[token]!, depth)) list.push(this.#value(depth + 1, isJson));
      return list;
    }
    if (constants.has(token)) return constants.get(token);
    if (/^[+-]?\d+N?$/.test(token) && token.length < 1000) {
      const digits = token.replace("N", "");
      return Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);
    }
    if (/^[+-]?\d+(?:\.\d*)?(?:e[+-]?\d+)?M?$/i.test(token)) return Number.parseFloat(token);
    if ("“”„‘".includes(first)) this.#refuse('curly quotes; allowed: straight ones, "…"');
    if (isJson && this.rest === "" && !"}])".includes(first)) this.#cutOff();
    if (isJson || "}])".includes(first))
      this.#refuse(`${excerpt(token)} where a value must stand; allowed: JSON or EDN`);
    return /^#[^#']/.test(token) ? this.#value(depth + 1, false) : token;
  }

  /** Reads the digits that come next, if they are a whole token. Elle's histories consist mostly of such numbers. */
  #smallInteger(): number | undefined {
    const text = this.#text;
    let [at, value] = [this.#at, 0];
    for (let digit; (digit = text.charCodeAt(at) - 48) >= 0 && digit <= 9; at++) value = 10 * value + digit;
    const next = text[at];
    if (at - this.#at > 15 || (next !== " " && next !== "]" && next !== "," && next !== "}")) return undefined;
    this.#at = at;
    return value;
  }

  #mapping(depth: number): object {
    const mapping: Record<string, unknown> = {};
    let isJson = false;
    while (!this.#closes("}", depth)) {
      const key = this.#key(depth, isJson);
      isJson = this.#hasColon;
      const value = this.#value(depth, isJson);
      if (key !== "__proto__") mapping[key] = value;
    }
    return mapping;
  }

  #key(depth: number, isJson: boolean): string {
    const first = this.peek()!;
    if (first === "{" && (isJson || depth === 1)) this.#cutOff(); // the next record has begun
    const key = this.#value(depth, isJson);
    this.#hasColon = !this.isEdn && (first === '"' || first === "'") && this.#match(colon) !== undefined;
    if (isJson && !this.#hasColon) this.#refuse("a colon or a quote is missing; allowed: JSON or EDN");
    if (!this.isEdn && first !== '"' && typeof key === "string" && /^\w+:/.test(key))
      this.#refuse(`${excerpt(key)} has no quotes; allowed: JSON or EDN`);
    return typeof key === "string" ? key : textOf(key);
  }

  /** Skips what `#_` discards. Then consumes `bracket` and returns true if it comes next. */
  #closes(bracket: string, depth: number): boolean {
    while (this.peek() === "#" && this.#text[this.#at + 1] === "_") {
      this.#at += 2;
      this.#value(depth + 1, false);
    }
    const isThere = (this.peek() ?? this.#cutOff()) === bracket;
    if (isThere) this.#at++;
    return isThere;
  }

  #string(quote: string): string {
    const text = this.#text;
    let end = this.#at + 1;
    for (; text[end] !== quote; end += text[end] === "\\" ? 2 : 1) if (end >= text.length) this.#cutOff();
    const inner = text.slice(this.#at + 1, end);
    this.#at = end + 1;
    if (!inner.includes("\\")) return inner;
    return inner.replaceAll(/\\(?:u[\da-fA-F]{4}|.)/g, (escape) => {
      if (/^\\(?:u.|["\\/bfnrt])/.test(escape)) return JSON.parse(`"${escape}"`) as string;
      return escape === "\\'" ? "'" : this.#refuse(`${escape} in a text; allowed: a backslash that is doubled`);
    });
  }

  #match(pattern: RegExp): string | undefined {
    pattern.lastIndex = this.#at;
    return pattern.test(this.#text) ? this.#text.slice(this.#at, (this.#at = pattern.lastIndex)) : undefined;
  }

  #cutOff(): never {
    throw new ParseError("what begins on this line is cut off; allowed: whole records", this.#start);
  }

  #refuse(what: string): never {
    throw new ParseError(what, this.line);
  }
}

/** Returns canonical JSON, which does not depend on the order of fields. */
export const textOf = (value: unknown): string => {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(textOf).join(",")}]`;
  const entries = Object.entries(value).map(([key, inner]) => `${JSON.stringify(key)}:${textOf(inner)}`);
  return `{${entries.sort().join(",")}}`;
};

/** Formats a value for an error message. */
export const json = (value: unknown): string => (value === undefined ? "missing" : excerpt(textOf(value)));
