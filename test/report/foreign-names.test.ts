/** Names with characters that the font lacks, or that Markdown would interpret. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { renderFigure } from "../../src/report/index.ts";
import { inMarkdown } from "../../src/report/text.ts";
import { folderWith } from "../support/saved.ts";
import { simulation } from "../support/kinds.ts";

const drawn = async (text: string) => {
  const folder = folderWith({ "plots/a.png": "" });
  await renderFigure({ name: "a", spec: { data: { values: [{}] }, mark: { type: "text", text } } }, folder);
  return ["svg", "png"].map((ending) => readFileSync(join(folder, "plots", `a.${ending}`)));
};

test("a PNG has code points where the SVG has characters that our font lacks", simulation, async () => {
  const [svg, png] = await drawn("東京");
  expect(String(svg)).toContain("東京");
  expect(png.equals((await drawn("(U+6771)(U+4EAC)"))[1])).toBe(true);
});

test("dollar signs form no formula", () => expect(inMarkdown("$a$")).toBe(String.raw`\$a\$`));
