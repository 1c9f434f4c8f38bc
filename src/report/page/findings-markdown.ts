/** Formats a report's findings as Markdown. */
import { saysSomething, type Section } from "./sections.ts";
import type { Source } from "../series/source.ts";
import type { FindingGroup } from "../findings/finding.ts";
import { kneeFindings } from "../findings/knees.ts";
import { notices } from "../findings/verdict.ts";
import { inMarkdown } from "../text.ts";

/** Returns the text of `findings.md`. Below each sentence are the numbers that support it. */
export function markdownFindings(sections: readonly Section[], sources: readonly Source[]): string {
  const knees = kneeFindings(sources);
  const blocks = [
    "# Findings",
    ...notices(sources).map(({ text }) => inMarkdown(text)),
    ...(knees.items.length === 0 ? [] : ["## Saturation", listed(knees)]),
    ...sections.filter(saysSomething).flatMap(({ title, conditions, certainty, findings }) => [
      `## ${inMarkdown(title)}`,
      findings
        .filter(({ items }) => items.length > 0)
        .map(listed)
        .join("\n"),
      inMarkdown(`${conditions}.`),
      inMarkdown(certainty),
    ]),
  ];
  return `${blocks.join("\n\n")}\n`;
}

function listed({ items, exact }: FindingGroup): string {
  return items
    .flatMap((item, index) => [`- ${inMarkdown(item)}`, ...(exact[index] ? [`  - ${inMarkdown(exact[index])}`] : [])])
    .join("\n");
}
