/**
 * Finds the units and kinds that a text mentions. One is stated if its clause is about the delays, as in "ping times in µs".
 * These rules are frozen: answer a misread file with a refusal that names the flag, and add no word or format.
 */
import { delayWord, msIn, namesOtherQuantity, tableWord, typical, unitOf, wordsOf, type Unit } from "./quantity.ts";

export const kinds = ["round-trip", "one-way"] as const;
export type Kind = (typeof kinds)[number];

/** Examples are "RTT in µs", "figures in µs", "measured in us" and "with microsecond precision". */
export type Clarity = "stated" | "likely" | "open" | "unlikely";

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
  String.raw`^(?:(?:(?!is |are |${preposition} )\w+ )?(?:${delay}|${general}|ms|\w+seconds)\b ?)*(?:(?:is|are) (?=(?:${participle} )?in ))?`,
);
/** Such a sentence does not say whether the file has the numbers from before or after. */
const arithmetic = /(?<!be |not )\b(?:halved|divided|converted(?! from)|half)\b/;

/** Returns the words of each clause of each sentence. A kind becomes one word, and so do "us-east-1", "Mbit/s" and "host(s)". */
const sentencesOf = (text: string): string[][][] =>
  wordsOf(text.replaceAll(/\b([mun])S/g, "$1s").replace(/(?<=^[^([]*[([])us(?=[)\]]\W*$)/, "µs"))
    .replaceAll("second-", "second ")
    .replaceAll(/n['’]t\b/g, " not")
    .replaceAll(/(?<=milli|micro|nano)[ -](?=sec)|\b(?:the(?! us)|a) /g, "")
    .replaceAll(/round[\p{Pd} ]?trip/gu, "rtt")
    .replaceAll(/\b(?:(?:one|1)[\p{Pd} ]?way|owd|half(?:[ -]\w+){0,2}?[ -]?rtts?|rtts? ?\/ ?2)\b/gu, "oneway")
    // Brackets behind "one-way delays" only say how those came from round trips.
    .replace(/(?<=^\W*oneway [^(]*\([^)]*)\b(?:rtts?|halved)\b/g, "")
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

/** Returns whether only a name for the numbers follows, as in "one-way figures" and "microsecond latencies of zones". */
const isNoun = (after: string): boolean => endsPhrase.test(after.replace(nounsAfterKind, "").replace(/^\w+s\b ?/, ""));

const subjectOf = (before: string): string => ` ${before}`.replace(link, "").trim();

const clarityOfUnit = (word: string, { before, after, earlier, next }: Context): Clarity | undefined => {
  const own = subjectOf(before);
  // A clause such as "in ms" continues the one before it.
  const subject = own || (earlier.at(-1) ?? "");
  const isAbout = [own, ...(own === "" ? earlier : [])].some((each) => beginsWithDelays.test(`${each} in `));
  if (namesOtherQuantity(subject)) return isAbout || subject.includes(" and ") ? "likely" : undefined;
  // The word "us" is also a country, as in "us regions", "us, eu and asia" and "RTT between regions in us".
  if (word === "us") {
    if (/^\w+s$/.test(after) || new RegExp(`^${delay}`).test(after)) return undefined;
    if (before + subject === "") return "unlikely";
    if (!endsPhrase.test(after)) return isAbout && !/[^s]s\b|east|west|central|eu/.test(after) ? "open" : "unlikely";
    if (/\b(?:and|eu)\b/.test(`${subject} ${next}`)) return isAbout && before !== "" ? "open" : "unlikely";
  }
  if (/^(?:is|are) /.test(after)) return "open";
  if (namesDelays.test(subject) || new RegExp(`${delay}$`).test(before)) return "stated";
  if (subject === "" && /^(?:in)?$/.test(before) && (after === "" || namesDelays.test(after))) return "stated";
  const isSeconds = unitOf(word) === "s";
  // Nothing links the word to a subject, as in "every few seconds" and "with microsecond precision".
  if (own === before && before + after !== "") {
    if ((isSeconds && before !== "") || word === "us" || new RegExp(`\\b${preposition}$`).test(before))
      return "unlikely";
    return namesOtherQuantity(after) ? undefined : isNoun(after) ? "likely" : "open";
  }
  if (word === "us" && (!/^(?:in)?$/.test(before) || !isAbout)) return before === "" ? "unlikely" : "open";
  // In "measured in µs, shown in ms", both count, and so contradict each other.
  if (isAbout || subject === "" || unitOf(subject.split(" ").at(-1)!) !== undefined) return "stated";
  // The delays are many, whereas a single time in seconds is usually a timeout or an interval.
  return isSeconds && own !== "" && !own.endsWith("s") ? "open" : "likely";
};

/** "The one-way delay is RTT/2" and "halve them for one-way delays" do not say which of the two the file has. */
const clarityOfKind = ({ before, after, next }: Context): Clarity | undefined => {
  if (next === "false" || namesOtherQuantity(after.split(" ")[0]!) || /^(?:to|of) /.test(after)) return undefined;
  const [subject = "", verb] = before.split(/ (is|are|[=≈])(?: |$)/);
  const isInPlace = verb === undefined ? namesDelays.test(`${before} delay`.trim()) : !/oneway|rtt/.test(subject);
  // In "the simulator uses one-way delays", the subject is not the file.
  const isOfFile = isInPlace && (!/ \w{3,}s$/.test(before) || new RegExp(`file|${general}|${delay}`).test(before));
  if (isOfFile && endsPhrase.test(after.replace(nounsAfterKind, ""))) return "stated";
  const isTitle = isOfFile || before.endsWith(" of") || (after === "" && !/\b(?:to|for)\b/.test(before));
  const isPlain = isNoun(after) && verb === undefined && !before.includes("rtt");
  return isPlain && (isTitle || beginsWithDelays.test(`${before} `)) ? "likely" : "open";
};

const mentionOf = (word: string, context: Context, isHeading: boolean): [(Unit | Kind)?, (Clarity | undefined)?] => {
  const { before, after } = context;
  // A denied word does not count, and neither does the number in "second version".
  if (/\b(?:not|than|from)(?: in)?$/.test(before) || (word === "second" && after !== "")) return [];
  const unit = unitOf(word);
  // "60 seconds" is an amount, but the heading rtt_99_us names a percentile.
  if (unit !== undefined && /(?<!rtt )\b\d[\d.]*$/.test(before)) return [];
  if (unit !== undefined) return [unit, isHeading && word !== "us" ? "stated" : clarityOfUnit(word, context)];
  const isHalved = /^(?:halved|divided)(?:$| by | to )/.test(`${word} ${after}`.trim());
  if (isHalved && namesDelays.test(subjectOf(before) || "delay")) return ["one-way", "open"];
  if (!/^(?:oneway|rtts?)$/.test(word)) return [];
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
        const [value, clarity] = mentionOf(word, { before, after, earlier, next: clauses[index + 1] ?? "" }, isHeading);
        if (value === undefined || clarity === undefined) return [];
        // In capitals, US and NS are more likely places. A reminder describes what the file does not have yet.
        const isName = /^[un]?s$/.test(word) && /\b(?:[UN]S\b|S\.)/.test(text) && !/\b[un]?s\b/.test(text);
        if (isName || /^\W*(?:todo|fixme)\b/i.test(text)) return [{ value, clarity: "unlikely", text }];
        const isOfUnit = value in msIn && (clarity === "stated" || clarity === "likely" || before.endsWith("ed to"));
        return [{ value, clarity: !isComputed ? clarity : isOfUnit ? "likely" : "open", text }];
      }),
    );
  });

export const namesUnit = (heading: string): boolean => mentionsIn(heading, true).some(({ value }) => unitOf(value));
