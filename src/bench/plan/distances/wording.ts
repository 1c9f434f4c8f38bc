/** Finds the units and kinds that a text mentions, and decides by their clause whether they describe the delays. */
import { delayWord, namesOtherQuantity, place, tableWord, typical, unitOf, wordsOf, type Unit } from "./quantity.ts";

export const kinds = ["round-trip", "one-way"] as const;
export type Kind = (typeof kinds)[number];

/** Examples are "RTT in µs", "RTT between racks in µs", "overhead in µs" and "microsecond precision". */
type Clarity = "stated" | "likely" | "open" | "unlikely";

export interface Mention {
  readonly value: Unit | Kind;
  readonly clarity: Clarity;
  readonly text: string;
}

/** A sentence is matched by its shape, which has a letter per word. U is a unit, Q another quantity, and x any other word. */
const letters = Object.entries({
  D: `${delayWord}s?|latencies`,
  // These nouns can stand for the delays, but also for other things, as in "start time".
  N: `${tableWord}|${typical}|(?:time|unit|number|measurement|result|cell|figure|scale)s?|entries|all|everything|file`,
  Q: "(?:timeout|interval|offset|skew)s?",
  "0": "\\d.*",
  "!": "not?|than|from",
  "=": "is|are|[=≈]",
  "&": "and",
  i: "in|as",
  // Prepositions and participles end the subject.
  p: "between|across|for|with(?:in)?|per|over|among|of|on|to|at|by",
  e: ".{3,}ed|given|using",
  s: ".{2,}[^is]s",
}).map(([letter, words]) => [letter, new RegExp(`^(?:${words})$`)] as const);

const letterOf = (word: string, previous = ""): string => {
  if (",:(".includes(word)) return word;
  if (unitOf(word) !== undefined) return "U";
  // A plural ends the subject too, so that "times shown" is about times, while "time limit" is not.
  const other = previous.endsWith("s") && /[DN]/.test(letterOf(previous)) ? "e" : "x";
  return namesOtherQuantity(word) ? "Q" : (letters.find(([, words]) => words.test(word))?.[0] ?? other);
};

/** These only look like a unit or a kind: "us regions", "us, eu", "ns-3", "one way to", "Mbit/s", "host(s)" and URLs. */
const lookalikes = new RegExp(
  String.raw`\b(?:the us|^${place}s? (?:in )?us|us (?:(?:and \w+ )?${place}s?\b(?!.to)|east|west|central|vs|\w\w+[^s\W]s\b)` +
    String.raw`|us\W+(?:\w+ )?eu|eu\W+(?:\w+ )?us|[un]s-\w|one way (?:to|of)\b|second \w)\w*|^\W*(?!measured)\w+ed in us\b` +
    String.raw`|(?:['’.]| -|\. |[bs]/|bit/)s(?:ec)?\b|(?<!${delayWord}|${typical}|time|value|\W|^)\(s\)|\(s\) per|\w://\S+`,
  "g",
);

const sentencesOf = (text: string): string[][] =>
  wordsOf(text.replaceAll(/\b([mun])S/g, "$1s"))
    .replaceAll(/n['’]t\b/g, " not")
    .replaceAll(/(?<=milli|micro|nano)[ -](?=sec)/g, "")
    .replaceAll(lookalikes, " x ")
    .replaceAll(/round[\p{Pd} ]?trip/gu, "rtt")
    .replaceAll(
      /\b(?:(?:one|1)[\p{Pd} ]?way|owd|half(?:[ -]\w+){0,3}?[ -]?rtts?|rtts? ?(?:\/|divided by) ?2)\b/gu,
      "oneway",
    )
    .replaceAll(/[)\]|]| \p{Pd}+ /gu, ",")
    .replaceAll("[", "(")
    .split(/[;\n]|\.(?!\w)/)
    // Only the result of a conversion is in the file.
    .map((sentence) => sentence.replace(/^.*(?<!be )converted (?:from \S+ )?to(?= \S+(?: delays?)?\W*$)/, "converted"))
    .map(
      (sentence) => sentence.replaceAll(/\b(?:the|a|\w+-to)\b/g, "").match(/\d[\d.]*|\p{L}[\p{L}\d]*|[,:(=≈]/gu) ?? [],
    );

/** Matches the shape of "AWS ping times between racks", but not that of "ping interval" or "pause between pings". */
const aboutDelays = /^[^pQ]*?(?:D|(?<![xs])N)[DN0]*(?:[pe=i!&]|x[=exs]|$)|^e*$|(?<!p0?)DN*$/;

/** `before` and `after` are the shapes around the word. Returns undefined if it is not about the delays. */
const clarityOfUnit = (word: string, before: string, after: string): Clarity | undefined => {
  if (/(?:0|!i?)$/.test(before) || /^,?[:=]0/.test(after)) return undefined;
  // The subject begins after the previous clause or unit, and the link is what joins it to this unit.
  const [, subject = "", link = ""] = /(?:^|[,:(]|U[p&]?)([^,:(U]*?)([,:(=e]*(?:iNp|i)?)$/.exec(
    before.replace(/(?<=D)&Q|Q&(?=D)/, ""),
  )!;
  if (subject.includes("Q") && !/Dp|Qp?D/.test(subject) && !/D.*,i?$/.test(before)) return undefined;
  const hasNoun = /[DN]$/.test(subject);
  const isAbout = aboutDelays.test(subject) || (link.includes(",") && before.includes("D"));
  const isDirect =
    /^(?:Np0)?[^pQ]*DN*$/.test(subject) || before.endsWith("D") || (/^N*$/.test(subject) && !/[eU]/.test(before));
  if (word === "us") {
    // This is also a country, so it has to follow a name of the delays directly, or be set off.
    if (/^N?[Ds]/.test(after) || (!hasNoun && /^[,:=e]*$/.test(link) && before !== "" && !before.includes("D")))
      return undefined;
    if (before + after === "" || /^N?x+s/.test(after) || (!isAbout && link.endsWith("i") && !/D|N$/.test(subject)))
      return "unlikely";
    if ((/^(?:[x&]|,x(?:[&,]|$))/.test(after) && !before.endsWith("D")) || (!isDirect && /(?:^|[=e])i$|,$/.test(link)))
      return "open";
  }
  if (link === "" && !hasNoun && (subject !== "" || /^[xsQ:]/.test(after)) && !/^[DN]/.test(after))
    return after === "" && isAbout && /[xs]$/.test(subject) ? "open" : "unlikely";
  if (subject.includes("Q") || (/^[x=]/.test(after) && !subject.includes("D"))) return "open";
  return isDirect ? "stated" : isAbout || link.startsWith(",") ? "likely" : "open";
};

const clarityOfKind = (before: string, after: string, isHeading: boolean): Clarity | undefined => {
  const [start, end] = [/[^,:(]*$/.exec(before)![0], /^[^,(]*/.exec(after)![0]];
  if (/![eD]*$|Q[,:(=]?$/.test(before) || /^(?:Q|[:=]!)/.test(end)) return undefined;
  if (isHeading && !end.includes("=")) return "stated";
  if (/^x*s(?![DNU]|iU)|^x+=/.test(end) && !/[DN]/.test(start)) return "unlikely";
  // "The one-way delay is RTT/2" and "halve them for one-way delays" do not say which of the two the file has.
  const explains = /^[DN]*(?:x*=(?!i?U|e[^x]|e?$)|:(?:.*D|x[xp]))|^px|^[DN]*[xe]x(?![DN])|^x+$/.test(end);
  return explains || /^(?!x?N+[ps][^p]*$).*[ps!][^=]*$|^0/.test(start) ? "open" : "stated";
};

/** A heading is known to name the delays, while a remark may be about anything. */
export const mentionsIn = (text: string, isHeading: boolean): Mention[] =>
  sentencesOf(text.slice(0, 1000)).flatMap((words) => {
    const shape = words.map((word, at) => letterOf(word, words[at - 1])).join("");
    return words.flatMap((word, at): Mention[] => {
      const [before, after, unit] = [shape.slice(0, at), shape.slice(at + 1), unitOf(word)];
      const as = (value: Unit | Kind, clarity?: Clarity) => (clarity === undefined ? [] : [{ value, clarity, text }]);
      if (unit !== undefined) {
        const clarity = clarityOfUnit(word, isHeading && !/(?:[^D]0|[!D])$/.test(before) ? "D(" : before, after);
        // A time may as well be that of the measurement, so the numbers have to confirm its unit.
        if (clarity === "stated" && words[0] === "time" && !isHeading) return as(unit, "likely");
        const isName = /^[un]s$/.test(word) && /\b[UN]S\b/.test(text) && !/\b[un]s\b/.test(text);
        if (isName && clarity !== undefined) return as(unit, /\p{Ll}|^..$/u.test(text) ? "unlikely" : "open");
        // In "measured in µs, shown in ms", the first is the unit of the instrument.
        return as(unit, clarity && words[at - 2] === "measured" && /iU/.test(before + after) ? "open" : clarity);
      }
      // "Halved" does not say who halves, so it leaves the kind open, even beside "RTT".
      if (word === "halved" && /(?:^|[DNU,:(])=?$/.test(before) && /^(?:,|$)/.test(after)) return as("one-way", "open");
      if (!/^(?:oneway|rtts?)$/.test(word) || words[at + 2] === "false") return [];
      // The second kind in "RTT is twice the one-way delay" only explains the first.
      if (/(?:oneway|rtt)[^,(]* (?:is|are|[=≈:])[^,(]*$/.test(words.slice(0, at).join(" ")))
        return word === "oneway" && !before.endsWith("!") ? as("one-way", "open") : [];
      if (word === "oneway") return as("one-way", clarityOfKind(before, after, isHeading));
      const isHalved = /(?<!be |not )(?:halv|divid)ed/i.test(text);
      return isHalved ? [] : as("round-trip", clarityOfKind(before, after, isHeading));
    });
  });

export const namesUnit = (heading: string): boolean => mentionsIn(heading, true).some(({ value }) => unitOf(value));
