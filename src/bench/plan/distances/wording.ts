/**
 * Finds what a heading or a remark says about the delays. A keyword proves nothing, as "pinged for 60 seconds" shows, so
 * its place in the sentence decides. A sentence is reduced to its shape, which has one letter per word.
 */
import { delayWord, namesOtherQuantity, place, unitOf, wordsOf, type Unit } from "./quantity.ts";

export const kinds = ["round-trip", "one-way"] as const;
export type Kind = (typeof kinds)[number];

export interface Mention {
  readonly value: Unit | Kind;
  /** This is false if the word may as well describe something other than the delays. */
  readonly isClear: boolean;
}

/** Besides these, U is a unit, Q another quantity, and x any other word. Commas and colons stay. */
const letters = Object.entries({
  K: "oneway|owd|rtts?",
  D: `${delayWord}s?|latencies`,
  // These nouns mean the delays unless another one precedes them, as in "start time".
  G: "(?:value|time|number|unit|cell|result|measurement)s?|entries|matrix|table|data|all|everything",
  N: "\\d.*",
  n: "not?|false|than",
  i: "in",
  v: "is|are|was|were|[=~≈]",
  o: "of",
  f: "from",
  p: "between|across|to|for|with|using|via|by|per|over|on|at|as|and|or",
  "": "the|an?|this|these|file|note|true|yes|avg|average|mean|median|min|max|p\\d+|given|below|.{3,}ed",
  // This is a plural or a verb, and either ends the subject.
  s: ".{3,}s",
}).map(([letter, words]) => [letter, new RegExp(`^(?:${words})$`)] as const);

const letterOf = (word: string): string => {
  if (word === "," || word === ":") return word;
  if (unitOf(word) !== undefined) return "U";
  return namesOtherQuantity(word) ? "Q" : (letters.find(([, words]) => words.test(word))?.[0] ?? "x");
};

/** These only look like a unit or a kind. */
const lookalikes = new RegExp(
  `\\b(?:the us|[un]s-\\w+|u\\.s|one way (?:to|of)|second(?= \\w))\\b|['’]s\\b|s/s(?:ec)?\\b|(?:${place}|source|destination)\\(s\\)|\\(s\\)(?= (?:per|from|of) )| -s\\b|\\w://\\S+`,
  "g",
);

/** Capitals mark a place or an initial. In a text of capitals, a word is added that leaves a final US in doubt. */
const withoutNames = (text: string): string =>
  (/\p{Ll}/u.test(text) ? text : text.replace(/(?<=IN |[([])US\W*$/, "in us x"))
    .replaceAll(/\b(?:[UN]S\b|S\.(?= \p{Lu}))/gu, "x")
    .replaceAll(/\b[mun]S/g, (unit) => unit.toLowerCase());

const sentencesOf = (text: string): string[][] =>
  wordsOf(withoutNames(text))
    .replaceAll(/n['’]t\b/g, " not")
    .replaceAll(/(?<=milli|micro|nano)[ -](?=sec)/g, "")
    .replaceAll(/\bus(?= (?:and|or) )/g, "us x")
    .replaceAll(lookalikes, " x ")
    .replaceAll(/round[\p{Pd} ]?trips?/gu, " rtt ")
    .replaceAll(
      /\b(?:one|1)[\p{Pd} ]?way|\bhal(?:f|ved)(?: of| the| a)*[ -]*rtts?|\brtts? *(?:(?:\/|divided by) ?(?:2|two)\b|halved)|\bhalved/gu,
      " oneway ",
    )
    .replaceAll(/[([](?:in )?(\p{L}+)(?=[,)\]])/gu, (all, word: string) => (unitOf(word) ? ` in ${word}` : all))
    .replaceAll(/[()[\]|]| \p{Pd}+ /gu, ",")
    .split(/[;\n]|\.(?!\w)/)
    // A participle is skipped after a subject, but "elapsed (s)" and "preferred: us" have no other.
    .map((sentence) => sentence.replace(/^\W*(?!measured)\w{3,}ed\b/, "x"))
    .map((sentence) => (sentence.match(/\d[\d.]*|\p{L}[\p{L}\d]*|[,:=~≈]/gu) ?? []).filter(letterOf));

/** Matches a clause whose subject is the delays: "AWS ping times between …", but not "ping interval" or "time of a ping". */
const aboutDelays = /^[Gv]*[os]?[xNGDKU]*(?:[DK]|Kx(?=G))G*(?![xsQGDK])|^G+v?i?[UK]/;

/** Returns whether the unit between two shapes clearly is that of the delays, or undefined if it clearly is not. */
const clarityOfUnit = (word: string, before: string, after: string, isHeading: boolean): boolean | undefined => {
  if (/(?:[Nf]|ni?)$/.test(before)) return undefined;
  if (word === "us" && (/(?:[po]|x,|[xs]:)$/.test(before) || /^[sDK]/.test(after))) return undefined;
  if (word === "us" && !/[iGDK]$/.test(before) && /^[,p]?x/.test(after)) return undefined;
  if (isHeading) return word !== "us" || !after.startsWith("x");
  // These are also ordinary words, as in "every few seconds" and "contact us".
  if (/^(?:[un]?s$|sec)/.test(word) && /[xsQ]p?$|[NDK]p$/.test(before)) return undefined;
  // The unit is an adjective or a label, as in "microsecond precision".
  if (!/[iGDK]$/.test(before) && (/^[xsQ:]/.test(after) || (before.endsWith("p") && word.endsWith("second"))))
    return undefined;
  const clauses = before.split(/[,:]/);
  const own = clauses.at(-1)!;
  // A clause such as "in ms" continues the one before it.
  const subject = /^v?[ip]?$/.test(own) ? clauses.slice(0, -1).findLast((clause) => /[^N]/.test(clause)) : own;
  const isOfDelays = subject === undefined || aboutDelays.test(`${subject}U`);
  if (subject?.includes("Q") === true) return isOfDelays ? false : undefined;
  if (/^,?[:v]N/.test(after)) return undefined;
  const goesOn = word === "us" ? /^x|^,x(?!x)/.test(after) : unitOf(word) === "s" && after.startsWith("x");
  if (goesOn || own.includes("U", 1) || (own === "" && /^[po]/.test(after))) return false;
  return /[DK]$/.test(own) || (isOfDelays && !/[xso]$|n/.test(own));
};

/** Works like `clarityOfUnit` for "one-way" and "round trip". */
const clarityOfKind = (before: string, after: string, isHeading: boolean): boolean | undefined => {
  const [start, end] = [/[^,:]*$/.exec(before)![0], /^[^,]*/.exec(after)![0]];
  if (/[nf]$|Q[,:]?$/.test(before) || /^(?:Q|[:v]n)/.test(end)) return undefined;
  if (isHeading) return true;
  // "The one-way delay is RTT/2" does not say which of the two the file has.
  const isExplanation = /^[DG]*(?:v(?!i?U|$)|:(?:.*K|x[xop]))|^[:p][xK]/.test(end) || /K[DG]*[v:]$/.test(before);
  return !isExplanation && !/n|p(?!.*v$)|K.*v/.test(start) && aboutDelays.test(`${start}K${end}`);
};

/** A heading is known to name the delays, while a remark may be about anything. */
export const mentionsIn = (text: string, isHeading: boolean): Mention[] =>
  sentencesOf(text.slice(0, 1000)).flatMap((words) => {
    const shape = words.map(letterOf).join("");
    return words.flatMap((word, at): Mention[] => {
      const [before, after, unit] = [shape.slice(0, at), shape.slice(at + 1), unitOf(word)];
      if (unit === undefined && shape[at] !== "K") return [];
      const isClear = unit ? clarityOfUnit(word, before, after, isHeading) : clarityOfKind(before, after, isHeading);
      return isClear === undefined
        ? []
        : [{ value: unit ?? (word.startsWith("rtt") ? "round-trip" : "one-way"), isClear }];
    });
  });

export const namesUnit = (heading: string): boolean => mentionsIn(heading, true).some(({ value }) => unitOf(value));
