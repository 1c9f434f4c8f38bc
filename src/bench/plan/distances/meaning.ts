/** Decides the unit of a file's delays, and whether they are one-way, from the flags and from all that the file says. */
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt, onOneLine, parseBoolean } from "../../../sdk/core/spelling.ts";
import { notice } from "../../../sdk/text/notices.ts";
import type { Hints } from "./hints.ts";
import { delayWord, isUnit, msIn, namesOtherQuantity, type Unit } from "./quantity.ts";
import { mentionsIn, type Kind, type Mention } from "./wording.ts";

const quoted = ({ text }: Mention): string => `"${excerpt(onOneLine(text).replace(/^[\s#/*]+/, ""), 70)}"`;

const flagFor = (value: string): string =>
  value === "one-way" ? "--one-way" : `--topology-fields ${value in msIn ? "unit" : "kind"}=${value.replace("µ", "u")}`;

export class Meaning {
  /** Each of these is the flag, or else the first that the file states. */
  unit: Unit | undefined;
  kind: Kind | undefined;
  readonly #mentions = new Map<string, Mention>();

  constructor({ unit, kind }: Hints) {
    this.unit = unit;
    this.kind = kind;
  }

  states(value: Unit | Kind): boolean {
    return this.#mentions.has(`stated ${value}`);
  }

  /** Reads a title or a comment, or the heading of the column or field that has the delays. */
  read(text: string, as: "remark" | "heading" = "remark"): void {
    for (const mention of mentionsIn(text, as === "heading")) this.#add(mention);
  }

  /** Reads a field beside the delays, or a column that has the same value in all rows. */
  field(name: string, value: string): void {
    if (namesOtherQuantity(name)) return;
    // In any other field, "us" is a country.
    if (/^us$/i.test(value) && !new RegExp(`unit|${delayWord}`, "i").test(name)) return;
    const [flag, text] = [parseBoolean(value), `${name}: ${value.toLowerCase()}`];
    if (flag === true) this.read(name);
    else if (flag === false && /one.?way$/i.test(name)) this.#add({ value: "round-trip", clarity: "stated", text });
    else if (isUnit(value) || /unit/i.test(name)) this.read(text);
    else if (/kind|type|metric|measure/i.test(name) || /^one.?way| /i.test(value)) this.read(value);
  }

  /**
   * Returns the unit or the kind, whichever `usual` is, if the file gives one. What it does not state outright counts
   * only if it `fits` the numbers. Throws a `UsageError` if two answers remain.
   */
  settle<T extends Unit | Kind>(file: string, usual: T, fits: (value: T) => boolean): T | undefined {
    const all = [...this.#mentions.values()].flatMap((each): Mention[] => {
      if (each.value in msIn !== usual in msIn) return [];
      if (each.clarity === "stated" || fits(each.value as T)) return [each];
      return each.clarity === "likely" && fits(usual) ? [{ ...each, clarity: "open" }] : [];
    });
    const clear = all.filter(({ clarity }) => clarity === "stated" || clarity === "likely");
    const answers = clear.length > 0 || fits(usual) ? clear : all;
    const [first] = answers;
    const value = first?.value ?? usual;
    const rival = (first ? answers : all.filter(({ clarity }) => clarity === "open")).find(
      (each) => each.value !== value,
    );
    if (rival === undefined) {
      for (const other of all.filter((each) => each.value !== value && each.value !== usual))
        notice(
          `${file}: ${quoted(other)} is not taken to mean ${other.value}; if it does, pass ${flagFor(other.value)}`,
        );
      return first?.value as T | undefined;
    }
    const what = first && first.text !== rival.text ? `and ${quoted(rival)} disagree on` : "leaves open";
    throw new UsageError(
      `${file}: ${quoted(first ?? rival)} ${what} whether the delays are ${value} or ${rival.value}; allowed: ${flagFor(value)}, or ${flagFor(rival.value)}`,
    );
  }

  #add(mention: Mention): void {
    const { value, clarity } = mention;
    this.#mentions.set(`${clarity} ${value}`, mention);
    if (clarity !== "stated") return;
    if (value === "one-way" || value === "round-trip") this.kind ??= value;
    else this.unit ??= value;
  }
}
