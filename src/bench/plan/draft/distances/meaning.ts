/** Decides the unit of a file's delays, and whether they are one-way, from the flags and from all that the file says. */
import { UsageError } from "../../../../sdk/core/errors.ts";
import { excerpt, onOneLine, parseBoolean } from "../../../../sdk/core/spelling.ts";
import { notice } from "../../../../sdk/text/notices.ts";
import { delayWord, earthMs, isUnit, msIn, namesOtherQuantity, type Unit } from "./quantity.ts";
import { mentionsIn, type Clarity, type Kind, type Mention } from "./wording.ts";

/** How much each position may count. An aside is a comment that may or may not be attached to the delays. */
const clarities = {
  heading: {},
  title: {},
  field: { likely: "open" },
  description: { likely: "open" },
  aside: { stated: "open", likely: "open" },
  elsewhere: { stated: "unlikely", likely: "unlikely", open: "unlikely" },
} as const;

/** A remark is prose, as opposed to a name or a value. */
type Said = Mention & { readonly isRemark: boolean };

/** Few pairs of cloud regions have a longer round trip, so a median above it supports even a doubtful unit. */
const farMs = 400;

const quoted = ({ text }: Mention): string =>
  `"${excerpt(onOneLine(text).replaceAll(/^[\s#/*]+|\s*\*\/$/g, ""), 200)}"`;

const flagFor = (value: string): string =>
  value === "one-way" ? "--one-way" : `--topology-fields ${value in msIn ? "unit" : "kind"}=${value.replace("µ", "u")}`;

export class Meaning {
  readonly #mentions = new Map<string, Said>();

  states(value: Unit | Kind): boolean {
    return this.#mentions.values().some((each) => each.value === value && each.clarity === "stated");
  }

  read(text: string, position: keyof typeof clarities): void {
    const isRemark = (position !== "heading" && position !== "field") || /\w \S+ \w/.test(text);
    const lowered: Partial<Record<Clarity, Clarity>> = clarities[position];
    for (const { value, clarity: worded } of mentionsIn(text, position === "heading")) {
      const clarity = lowered[worded] ?? worded;
      this.#mentions.set(`${clarity} ${value} ${isRemark}`, { value, clarity, text, isRemark });
    }
  }

  /** Reads a field beside the delays, or a column that has the same value in all rows. */
  field(name: string, value: string): void {
    if (namesOtherQuantity(name)) return;
    // In any other field, "us" is a country.
    if (/^us$/i.test(value) && !new RegExp(`unit|${delayWord}`, "i").test(name)) return;
    const [flag, text] = [parseBoolean(value), `${name}: ${value.toLowerCase()}`];
    if (flag === true) this.read(name, "field");
    else if (flag === false && /one.?way$/i.test(name))
      this.#mentions.set(text, { value: "round-trip", clarity: "stated", text, isRemark: false });
    else if (isUnit(value) || /unit/i.test(name)) this.read(text, "field");
    else if (/kind|type|metric|measure/i.test(name)) this.read(value, "field");
    else if (/^one.?way| /i.test(value)) this.read(value, "description");
  }

  /**
   * Returns the unit or the kind, whichever `usual` is, if the file gives one. `medianMs` returns the median round trip
   * under each answer, or NaN if no number depends on it. Throws a `UsageError` if two answers remain.
   */
  settle<T extends Unit | Kind>(file: string, usual: T, medianMs: (value: T) => number): T | undefined {
    const fits = (value: Unit | Kind, slack = 1): boolean =>
      medianMs(value as T) * slack >= msIn.µs && medianMs(value as T) <= earthMs * slack;
    const said = [...this.#mentions.values()].filter(({ value }) => value in msIn === usual in msIn);
    const all = said.flatMap((each): Said[] => {
      const isStated = each.clarity === "stated";
      if (fits(each.value) || (isStated && (!each.isRemark || each.value === usual))) return [each];
      // A narrow miss may be meant, as between the cores of a processor or with the moon.
      return isStated && fits(each.value, 10) ? [{ ...each, clarity: "open" }] : [];
    });
    const stated = all.filter(({ clarity }) => clarity === "stated");
    const isFollowed = ({ clarity }: Said): boolean =>
      clarity === "likely" || !fits(usual) || (clarity === "open" && medianMs(usual) > farMs);
    const [first] = stated.length > 0 ? stated : all.filter(isFollowed);
    const value = first?.value ?? usual;
    const isRival = (each: Said): boolean => isFollowed(each) || each.clarity === "open" || each.value === usual;
    const rival = (stated.length > 0 ? stated : all.filter(isRival)).find((each) => each.value !== value);
    const hasNumbers = !Number.isNaN(medianMs(usual));
    if (rival !== undefined || (hasNumbers && value !== usual && !fits(value, 10))) {
      const what = first && rival && first.text !== rival.text ? `and ${quoted(rival)} disagree on` : "leaves open";
      const other = rival?.value ?? usual;
      throw new UsageError(
        `${file}: ${quoted(first ?? rival!)} ${what} whether the delays are ${value} or ${other}; use ${flagFor(value)}, or ${flagFor(other)}`,
      );
    }
    for (const each of said.filter((one) => hasNumbers && one.value !== value && one.value !== usual))
      if (fits(each.value) || each.clarity === "stated")
        notice(`${file}: ${quoted(each)} is not taken to mean ${each.value}; if it does, pass ${flagFor(each.value)}`);
    if (hasNumbers && value !== usual && stated.every(({ isRemark }) => isRemark))
      notice(`${file}: warning: ${quoted(first!)} is taken to mean ${value}; if it does not, pass ${flagFor(usual)}`);
    return first?.value as T | undefined;
  }
}
