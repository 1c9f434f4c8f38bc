/**
 * Finds the units and kinds that a text mentions. One counts if the subject of its clause is the delays, as in "ping times in µs".
 * No attempt is made to understand any other clause: `Meaning` asks the user about it.
 */
import { delayWord, namesOtherQuantity, tableWord, typical, unitOf, wordsOf, type Unit } from "./quantity.ts";

export const kinds = ["round-trip", "one-way"] as const;
export type Kind = (typeof kinds)[number];

/** Examples are "RTT in µs", "RTT between racks in µs", "overhead in µs" and "microsecond precision". */
type Clarity = "stated" | "likely" | "open" | "unlikely";

export interface Mention {
  readonly value: Unit | Kind;
  readonly clarity: Clarity;
  readonly text: string;
}

const preposition = "(?:between|among|across|for|from|with|within|per|over|of|on|to|in|as)";
const participle = String.raw`(?:\w{3,}(?:ed|en|wn)|using|below)`;
/** These mean the delays only by themselves or after `delay`, unlike in "start time". */
const general = `(?:${tableWord}|${typical}|all|(?:time|unit|number|result)s?)`;
const delay = `(?:${delayWord}s?|latencies)`;
const adjectives = String.raw`(?:${general} of )?(?:(?!${preposition} )\S+ )*`;
const delays = String.raw`(?:${adjectives}${delay}|${general})(?: ${general}| \d+)*`;

const namesDelays = new RegExp(`^${delays}$`);
const beginsWithDelays = new RegExp(`^${delays} (?:${preposition}|${participle}) `);
/** Matches what joins a subject to its unit, such as "are given in". */
const link = new RegExp(`(?: is| are| were| =| ${participle}| in(?: units of)?| as)*$`);
const endsPhrase = new RegExp(String.raw`^(?:$|(?:${preposition}|${participle}) |(?:${typical}|min|p\d+)$)`);
const nounsAfterKind = new RegExp(
  String.raw`^(?:(?:(?!is |are )\w+ )?(?:${delay}|${general}|ms|\w+seconds)\b ?)*(?:(?:is|are) (?=(?:${participle} )?in ))?`,
);
/** Such a sentence does not say whether the file has the numbers from before or after. */
const arithmetic = /(?<!be |not )\b(?:halved|divided|converted(?! from)|half)\b/;

/** Returns the words of each clause of each sentence. A kind becomes one word, and so do "us-east-1", "Mbit/s" and "host(s)". */
const sentencesOf = (text: string): string[][][] =>
  wordsOf(text.replaceAll(/\b([mun])S/g, "$1s"))
    .replaceAll(/n['’]t\b/g, " not")
    .replaceAll(/(?<=milli|micro|nano)[ -](?=sec)|\b(?:the(?! us)|a) /g, "")
    .replaceAll(/round[\p{Pd} ]?trip/gu, "rtt")
    .replaceAll(/\b(?:(?:one|1)[\p{Pd} ]?way|owd|half(?:[ -]\w+){0,2}?[ -]?rtts?|rtts? ?\/ ?2)\b/gu, "oneway")
    .replaceAll(new RegExp(String.raw`(?<=(?:^|\s)(?:${delayWord}|${general}))(?:[-/]|(?=\((?!s\) )))`, "g"), " ")
    .replaceAll(/(?<=\w)\(s\)/g, "s")
    .replace(/^\W*[([]us\b/, "µs")
    .split(/[;\n]|\.(?!\w)/)
    .map((sentence) =>
      sentence
        .split(/[,:()[\]|]| \p{Pd}+ /u)
        .map((clause) => clause.match(/-?[\p{L}\d][\p{L}\d'’./-]*|[=≈]/gu) ?? [])
        .filter((words) => words.length > 0),
    );

/** A word's clause consists of `before`, the word and `after`. The other fields have the rest of its sentence. */
interface Context {
  readonly before: string;
  readonly after: string;
  readonly earlier: readonly string[];
  readonly next: string;
}

const subjectOf = (before: string): string => ` ${before}`.replace(link, "").trim();

const clarityOfUnit = (word: string, { before, after, earlier, next }: Context): Clarity | undefined => {
  const own = subjectOf(before);
  // A clause such as "in ms" continues the one before it.
  const subject = own || (earlier.at(-1) ?? "");
  const isAbout = [own, ...(own === "" ? earlier : [])].some((each) => beginsWithDelays.test(`${each} in `));
  if (namesOtherQuantity(subject)) return isAbout || subject.includes(" and ") ? "open" : undefined;
  // The word "us" is also a country, as in "us regions", "us, eu and asia" and "RTT between regions in us".
  if (word === "us") {
    if (/^\w+s$/.test(after) || new RegExp(`^${delay}`).test(after)) return undefined;
    if (before + subject === "") return "unlikely";
    if (!endsPhrase.test(after)) return isAbout && !/[^s]s\b|east|west|central|eu/.test(after) ? "open" : "unlikely";
    if (/\b(?:and|eu)\b/.test(`${subject} ${next}`)) return isAbout ? "open" : "unlikely";
  }
  if (/^(?:is|are) /.test(after)) return "open";
  // After a participle, as in "data is updated in seconds", the numbers have to confirm the unit.
  if (namesDelays.test(subject) || new RegExp(`${delay}$`).test(before))
    return before.includes("ed in") ? "likely" : "stated";
  if (subject === "" && /^(?:in)?$/.test(before) && (after === "" || namesDelays.test(after))) return "stated";
  // Nothing links the word to a subject, as in "every few seconds".
  if (own === before && before + after !== "") return "unlikely";
  if (word === "us" && (before !== "" || !isAbout))
    return subject === "" || new RegExp(`${delay}|unit`).test(subject) ? "open" : "unlikely";
  // In "measured in µs, shown in ms", both count, and so contradict each other.
  return isAbout || subject === "" || unitOf(subject.split(" ").at(-1)!) !== undefined ? "likely" : "open";
};

/** "The one-way delay is RTT/2" and "halve them for one-way delays" do not say which of the two the file has. */
const clarityOfKind = ({ before, after, next }: Context): Clarity | undefined => {
  if (next === "false" || namesOtherQuantity(after.split(" ")[0]!) || /^(?:to|of) /.test(after)) return undefined;
  const [subject = "", verb] = before.split(/ (is|are|[=≈])(?: |$)/);
  const isInPlace = verb === undefined ? namesDelays.test(`${before} delay`.trim()) : !/oneway|rtt/.test(subject);
  // In "the simulator uses one-way delays", the subject is not the file.
  if (/ \w{3,}s$/.test(before) && !new RegExp(`file|${general}|${delay}`).test(before)) return "open";
  return isInPlace && endsPhrase.test(after.replace(nounsAfterKind, "")) ? "stated" : "open";
};

const mentionOf = (
  word: string,
  context: Context,
  isHeading: boolean,
): [Unit | Kind, Clarity | undefined] | undefined => {
  const { before, after } = context;
  if (/\b(?:not|than|from)(?: in)?$/.test(before)) return undefined;
  const unit = unitOf(word);
  // "60 seconds" is an amount, but the heading rtt_99_us names a percentile.
  if (unit !== undefined && /(?<!rtt )\b\d[\d.]*$/.test(before)) return undefined;
  if (unit !== undefined) return [unit, isHeading && word !== "us" ? "stated" : clarityOfUnit(word, context)];
  if (
    /^(?:halved|divided)$/.test(word) &&
    /^(?:$|by |to )/.test(after) &&
    namesDelays.test(subjectOf(before) || "delay")
  )
    return ["one-way", "open"];
  if (!/^(?:oneway|rtts?)$/.test(word)) return undefined;
  return [word === "oneway" ? "one-way" : "round-trip", isHeading ? "stated" : clarityOfKind(context)];
};

/** A heading is known to name the delays, while a remark may be about anything. */
export const mentionsIn = (text: string, isHeading: boolean): Mention[] =>
  sentencesOf(text.slice(0, 1000)).flatMap((sentence) => {
    const clauses = sentence.map((words) => words.join(" "));
    const isComputed = arithmetic.test(clauses.join());
    return sentence.flatMap((words, index) =>
      words.flatMap((word, at): Mention[] => {
        const [before, after] = [words.slice(0, at).join(" "), words.slice(at + 1).join(" ")];
        const earlier = isHeading ? ["delay"] : clauses.slice(0, index);
        const [value, clarity] =
          mentionOf(word, { before, after, earlier, next: clauses[index + 1] ?? "" }, isHeading) ?? [];
        if (value === undefined || clarity === undefined) return [];
        // In capitals, US and NS are more likely places.
        const isName = /^[un]?s$/.test(word) && /\b(?:[UN]S\b|S\.)/.test(text) && !/\b[un]?s\b/.test(text);
        return [{ value, clarity: isName ? "unlikely" : isComputed ? "open" : clarity, text }];
      }),
    );
  });

export const namesUnit = (heading: string): boolean => mentionsIn(heading, true).some(({ value }) => unitOf(value));
