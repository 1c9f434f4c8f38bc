/** Formats a report's findings as Markdown. */
import { type Figure, metaOf } from "../figures/figures.ts";
import { noticedCaveats } from "../findings/caveats.ts";
import type { FindingGroup } from "../findings/finding.ts";
import { notices } from "../findings/verdict.ts";
import { namedSeries, warningNotes } from "../series/notes.ts";
import type { Source } from "../series/source.ts";
import type { Answer } from "../tables/answer.ts";
import { kneeAnswer } from "../tables/knees.ts";
import { markdownTable } from "../tables/table.ts";
import { inMarkdown } from "../text.ts";
import { hasFindings, opensWithMap, type Section } from "./sections.ts";

/** Returns the text of `findings.md`, in the order of the page. Below each sentence are the numbers that support it. */
export function markdownFindings(sections: readonly Section[], sources: readonly Source[]): string {
  const knees = kneeAnswer(sources);
  const blocks = [
    "# Findings",
    ...notices(sources).map(({ text }) => inMarkdown(text)),
    ...(knees === null ? [] : ["## Saturation", ...answerBlocks(knees)]),
    ...sections.filter((section) => section.answer !== null || hasFindings(section)).flatMap(sectionBlocks),
  ];
  return `${blocks.filter((block) => block !== "").join("\n\n")}\n`;
}

function sectionBlocks(section: Section): string[] {
  const { setting, key, title, answer, figures, findings, conditions, certainty } = section;
  // The findings state these in full.
  const warnings = warningNotes(namedSeries(setting));
  const table =
    answer === null ? [] : answerBlocks({ ...answer, notes: answer.notes.filter((note) => !warnings.includes(note)) });
  const figure = figures.slice(0, 1).map(image);
  const stated = noticedCaveats(setting, key);
  return [
    `## ${inMarkdown(title)}`,
    ...(opensWithMap(section) ? [...figure, ...table] : [...table, ...figure]),
    findings.flatMap((group) => (group.repeatsTable ? [] : listed(group, stated))).join("\n"),
    inMarkdown(`${conditions}.`),
    inMarkdown(certainty),
    ...findings.flatMap((group) =>
      group.repeatsTable ? ["### The table in sentences", listed(group).join("\n")] : [],
    ),
  ];
}

function image(figure: Figure): string {
  const path = encodeURIComponent(figure.name).replaceAll("(", "%28").replaceAll(")", "%29");
  return `![${inMarkdown(metaOf(figure).title.replaceAll(/[[\]]/g, ""))}](plots/${path}.svg)`;
}

function answerBlocks(answer: Answer): string[] {
  return [markdownTable(answer), inMarkdown(answer.notes.join(" · "))];
}

function listed({ items, exact }: FindingGroup, omitted: readonly string[] = []): string[] {
  return items.flatMap((item, index) =>
    omitted.includes(item)
      ? []
      : [`- ${inMarkdown(item)}`, ...(exact[index] ? [`  - ${inMarkdown(exact[index])}`] : [])],
  );
}
