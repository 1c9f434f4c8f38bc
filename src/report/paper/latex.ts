/** Escapes any text for LaTeX. The result needs no package, and no font beyond Computer Modern. */
import { codePointOf } from "../text.ts";

const math = (command: string): string => `\\ensuremath{${command}}`;

const greek =
  "alpha beta gamma delta epsilon zeta eta theta iota kappa lambda mu nu xi o pi rho varsigma sigma tau upsilon phi chi psi omega";
const greekCapitals = "A B Gamma Delta E Z H Theta I K Lambda M N Xi O Pi P P Sigma T Upsilon Phi X Psi Omega";

/** Maps consecutive characters to commands. LaTeX has none for those that look like Latin letters. */
const letters = (first: string, names: string): [string, string][] =>
  names
    .split(" ")
    .map((name, i) => [String.fromCodePoint(first.codePointAt(0)! + i), name.length === 1 ? name : math(`\\${name}`)]);

const signs: ReadonlyMap<string, string> = new Map([
  ...Array.from("#%&_{}", (sign): [string, string] => [sign, `\\${sign}`]),
  // After the end of a row, a bracket or a star would be an argument. Quotes would form ligatures.
  ...Array.from("[]*`'", (sign): [string, string] => [sign, `{${sign}}`]),
  ...letters("α", greek),
  ...letters("Α", greekCapitals),
  ...Object.entries({
    "\\": "\\textbackslash{}",
    "~": math("\\sim"),
    "^": "\\textasciicircum{}",
    "<": "\\textless{}",
    ">": "\\textgreater{}",
    "|": "\\textbar{}",
    // LaTeX takes \$ from a font that a minimal installation has only as a bitmap.
    $: math("\\mathdollar"),
    '"': "{''}",
    "“": "{``}",
    "”": "{''}",
    "‘": "{`}",
    "’": "{'}",
    "\u00a0": "~",
    "–": "{--}",
    "—": "{---}",
    "…": "\\dots{}",
    ß: "\\ss{}",
    æ: "\\ae{}",
    Æ: "\\AE{}",
    œ: "\\oe{}",
    Œ: "\\OE{}",
    ø: "\\o{}",
    Ø: "\\O{}",
    ł: "\\l{}",
    Ł: "\\L{}",
    ı: "\\i{}",
    µ: math("\\mu"),
    "·": math("\\cdot"),
    "×": math("\\times"),
    "✗": math("\\times"),
    "✓": math("\\surd"),
    "→": math("\\rightarrow"),
    "←": math("\\leftarrow"),
    "↔": math("\\leftrightarrow"),
    "≤": math("\\le"),
    "≥": math("\\ge"),
    "≠": math("\\ne"),
    "≈": math("\\approx"),
    "±": math("\\pm"),
    "−": math("-"),
    "∞": math("\\infty"),
    "†": math("\\dagger"),
    "‡": math("\\ddagger"),
    "°": math("^\\circ"),
    "²": math("^2"),
    "³": math("^3"),
    "®": "(R)",
    "™": "(TM)",
  }),
]);

/** The commands for combining accents. */
const accents: ReadonlyMap<string, string> = new Map(
  Array.from("\u0300\u0301\u0302\u0303\u0304\u0306\u0307\u0308\u030a\u030b\u030c\u0327", (mark, i) => [
    mark,
    "`'^~=u.\"rHvc"[i]!,
  ]),
);

/**
 * A line may break between these parts of a word, so that a long name or path cannot run into the margin. Each has up to
 * 20 characters, and ends at a separator if it has one.
 */
const wordParts = /.{1,20}$|.{0,19}[-=/_]|.{20}/gu;

export function inLatex(text: string): string {
  return text
    .normalize("NFC")
    .replaceAll(/[^\S\u00a0]+/g, " ")
    .replaceAll(/(?<=\d) (?=%|(?:m?s|[KM]iB)\b)/g, "\u00a0")
    .split(" ")
    .map((word) =>
      (word.match(wordParts) ?? []).map((part) => Array.from(part, escaped).join("")).join("\\allowbreak{}"),
    )
    .join(" ")
    .replaceAll(/(?<!\{-?)-(?=-)/g, "-{}");
}

function escaped(character: string): string {
  if (signs.has(character)) return signs.get(character)!;
  if (/^[ -~]$/.test(character)) return character;
  const [, base, mark = ""] = /^([A-Za-z])(.)$/.exec(character.normalize("NFD")) ?? [];
  return accents.has(mark) ? `\\${accents.get(mark)!}{${base!}}` : `\\allowbreak{}${codePointOf(character)}`;
}
