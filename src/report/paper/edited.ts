/** The entry point of `report NAME.vl.json`: draws a Vega-Lite file that a user may have edited. */
import { logger, parseExpression, Warn } from "vega";
import type { TopLevelSpec } from "vega-lite";
import { UsageError } from "../../sdk/core/errors.ts";
import { inputLimits } from "../../sdk/core/limits.ts";
import { excerpt } from "../../sdk/core/spelling.ts";
import { asParsed, documentOf, type Path } from "../../sdk/text/document.ts";
import { readText } from "../../sdk/text/file.ts";
import { notice } from "../../sdk/text/notices.ts";
import { replaceFile } from "../../sdk/text/replace-file.ts";
import { sizeOf } from "../figures/column.ts";
import { inOurFont, toPng, toSvg } from "../figures/draw.ts";
import { specEnding } from "../figures/spec-file.ts";
import { toPdf } from "./pdf.ts";

const marks =
  "arc area bar boxplot circle errorband errorbar geoshape line point rect rule square text tick trail".split(" ");
const compositions = ["layer", "concat", "hconcat", "vconcat", "spec"];
/** The largest width and height in px. A PNG of that size takes 1 GB of memory. */
const largest = 8000;

/** Writes and returns NAME.svg, NAME.png and NAME.pdf, or throws a `UsageError` and writes nothing. */
export async function drawSpecFile(file: string): Promise<string[]> {
  const { content, locationOf } = documentOf(file, readText(file, inputLimits.result), asParsed);
  checkMarks(content, [], locationOf);
  checkExpressions(content, [], locationOf);
  const warnings = new Set<string>();
  // Vega-Lite copies a specification with `structuredClone`, which refuses the reader's ordered mappings.
  const spec = JSON.parse(JSON.stringify(content)) as TopLevelSpec;
  const pictures = await picturesOf(spec, warnings).catch((error: unknown) => {
    throw new UsageError(`${file}: cannot be drawn: ${excerpt(messageOf(error), 200)}`);
  });
  for (const warning of warnings) notice(`${file}: ${warning}`);
  return Object.entries(pictures).map(([ending, picture]) => {
    const path = `${file.slice(0, -specEnding.length)}.${ending}`;
    replaceFile(path, picture);
    return path;
  });
}

const messageOf = (thrown: unknown): string => (thrown instanceof Error ? thrown.message : String(thrown));

async function picturesOf(spec: TopLevelSpec, warnings: Set<string>) {
  // Vega only logs an error in an expression, and then draws what it has.
  const errors: string[] = [];
  const log = logger(Warn, undefined, (method, _level, parts) => {
    const text = parts.map(messageOf).join(" ");
    if (method === "error") errors.push(text);
    else warnings.add(text);
  });
  const svg = await toSvg(spec, log);
  if (errors.length > 0) throw new Error(errors[0]);
  const { width, height } = sizeOf(svg);
  if (Math.max(width, height) > largest) throw new Error(`it has ${width} × ${height} px; allowed: ${largest} each`);
  for (const font of otherFontsIn(svg))
    warnings.add(`only the SVG has the font "${excerpt(font)}"; the PNG and the PDF use Inter`);
  const printed = await inOurFont(spec, svg, log);
  return { svg, png: await toPng(printed), pdf: await toPdf(printed) };
}

/** Only the first font of a list counts. Vega asks for `sans-serif` if the file names none, and Inter is one. */
const otherFontsIn = (svg: string): string[] =>
  Array.from(svg.matchAll(/<text [^>]*font-family="([^",]*)/g), ([, font]) =>
    font!.replaceAll(/&quot;|'/g, "").trim(),
  ).filter((font) => !/^(?:Inter|sans-serif)$/i.test(font));

/** Vega-Lite's own errors for a missing or unknown mark say neither what is wrong nor where. */
function checkMarks(view: unknown, path: Path, locationOf: (path: Path) => string): void {
  const fields = Object(view) as Record<string, unknown>;
  const inner = compositions.filter((key) => key in fields);
  for (const key of inner) {
    const parts = fields[key];
    if (!Array.isArray(parts)) checkMarks(parts, [...path, key], locationOf);
    else for (const [index, part] of parts.entries()) checkMarks(part, [...path, key, index], locationOf);
  }
  const { mark } = fields;
  if (mark === undefined && inner.length === 0)
    throw new UsageError(
      `${locationOf(path)}: not Vega-Lite; allowed: an object with one of mark, ${compositions.join(", ")}`,
    );
  const type = (Object(mark) as { type?: unknown }).type ?? mark;
  if (mark !== undefined && !marks.includes(type as string))
    throw new UsageError(
      `${locationOf([...path, "mark"])}: cannot draw the mark ${excerpt(JSON.stringify(type))}; allowed: ${marks.join(", ")}`,
    );
}

/** Vega's own error for the syntax of an expression does not say which one it is. */
function checkExpressions(value: unknown, path: Path, locationOf: (path: Path) => string): void {
  const key = String(path.at(-1));
  if (typeof value === "object" && value !== null && !["values", "datasets", "usermeta"].includes(key))
    for (const [inner, part] of Array.isArray(value) ? value.entries() : Object.entries(value))
      checkExpressions(part, [...path, inner], locationOf);
  if (typeof value !== "string" || !["calculate", "expr", "filter", "labelExpr", "test"].includes(key)) return;
  try {
    parseExpression(value);
  } catch (error) {
    throw new UsageError(`${locationOf(path)}: ${messageOf(error)} in "${excerpt(value)}"; allowed: a Vega expression`);
  }
}
