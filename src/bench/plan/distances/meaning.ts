/** Decides the unit of a file's delays, and whether they are one-way, from the flags and from all that the file says. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt, onOneLine, parseBoolean } from "../../../sdk/core/spelling.ts";
import type { Hints } from "./hints.ts";
import { delayWord, isUnit, namesOtherQuantity, wordsOf, type Unit } from "./quantity.ts";
import { mentionsIn, type Kind } from "./wording.ts";

const quoted = (text: string): string => `"${excerpt(onOneLine(text).replace(/^[\s#/*]+/, ""), 70)}"`;

/** The answers that a file gives to one question, each with the first text that gave it. */
class Answers<T extends string> {
  /** The flag, or else the first clear answer. */
  value: T | undefined;
  readonly clear = new Map<T, string>();
  readonly doubtful = new Map<T, string>();
  readonly isTyped: boolean;
  readonly #name: string;
  readonly #usual: T;
  #hasHeading = false;

  constructor(name: string, usual: T, typed: T | undefined) {
    this.#name = name;
    this.#usual = usual;
    this.value = typed;
    this.isTyped = typed !== undefined;
  }

  add(value: T, text: string, isClear: boolean, isHeading: boolean): void {
    const answers = isClear ? this.clear : this.doubtful;
    if (!answers.has(value)) answers.set(value, text);
    if (isClear) this.value ??= value;
    this.#hasHeading ||= isClear && isHeading;
  }

  /** Throws a `UsageError` if the answer is in doubt. */
  settle(file: string): void {
    if (this.isTyped) return;
    const value = this.value ?? this.#usual;
    const other = (answers: Map<T, string>) => answers.entries().find(([each]) => each !== value);
    // A remark that names µs and ms often describes a conversion, whose direction is unknown.
    const isWeak = this.value === undefined || (!this.#hasHeading && value !== "ms" && this.doubtful.has("ms" as T));
    const [rival, text] = other(this.clear) ?? (isWeak ? other(this.doubtful) : undefined) ?? [];
    if (text === undefined) return;
    const first = this.clear.get(value) ?? text;
    const what = first === text ? `${quoted(text)} leaves open` : `${quoted(first)} and ${quoted(text)} disagree on`;
    const [a, b] = [value, rival!].map((each) =>
      each === "one-way" ? "--one-way" : `--topology-fields ${this.#name}=${each.replace("µ", "u")}`,
    );
    throw new UsageError(`${file}: ${what} whether the delays are ${value} or ${rival!}; allowed: ${a!}, or ${b!}`);
  }
}

export class Meaning {
  readonly unit: Answers<Unit>;
  readonly kind: Answers<Kind>;

  constructor({ unit, kind }: Hints) {
    this.unit = new Answers("unit", "ms", unit);
    this.kind = new Answers("kind", "round-trip", kind);
  }

  /** Reads the name of the column or field that has the delays. */
  heading(text: string): void {
    this.#read(text, true);
  }

  /** Reads a title or a comment. */
  remark(text: string): void {
    this.#read(text, false);
  }

  /** Reads a field beside the delays, or a column that has the same value in all rows. */
  field(name: string, value: string): void {
    if (namesOtherQuantity(name)) return;
    const flag = parseBoolean(value);
    if (/^(?:is )?one.?way$/.test(wordsOf(name)) && flag !== undefined)
      this.kind.add(flag ? "one-way" : "round-trip", `${name}: ${value}`, true, true);
    else if (flag === true) this.remark(name);
    else if (/\bunits?\b/.test(wordsOf(name))) this.remark(`${name} (${value.toLowerCase()})`);
    // Under another name, `us` is most likely a place.
    else if (value === "us" && !new RegExp(`\\b(?:${delayWord}|time)$`).test(wordsOf(name))) return;
    else if (isUnit(value)) this.remark(`${name} (${value})`);
    else if (/kind|type|metric|measure/i.test(name) || /^one.?way| /i.test(value)) this.remark(value);
  }

  #read(text: string, isHeading: boolean): void {
    for (const { value, isClear } of mentionsIn(text, isHeading)) {
      if (value === "one-way" || value === "round-trip") this.kind.add(value, text, isClear, isHeading);
      else this.unit.add(value, text, isClear, isHeading);
    }
  }
}
