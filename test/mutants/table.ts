/** Builds the table of README.md, which follows from the catalog. */
import { mutants } from "./catalog.ts";
import type { Mutant } from "./mutant.ts";

export const page = new URL("README.md", import.meta.url);

const rowOf = ({ id, what, bound, limits, caughtBy, schedule, why = "" }: Mutant): string[] => [
  id,
  what,
  bound === null ? "" : `\`${limits?.mode ?? "time"}\`: ${caughtBy.join(", ")}`,
  schedule === undefined ? "" : `\`${schedule.file.replace("test/", "")}\`: ${schedule.test}`,
  why,
];

/** Returns the page with the current table between its marks. */
export const withTable = (text: string): string => {
  const hunted = mutants.filter(({ bound }) => bound !== null).length;
  const scripted = mutants.filter(({ schedule }) => schedule !== undefined).length;
  const head = ["id", "mistake", "fuzzing", "schedule", "remarks"];
  const lines = [
    `Of ${mutants.length} mutants, the tests catch ${hunted} by fuzzing and ${scripted} by a schedule, some in both ways.`,
    "",
    ...[head, head.map(() => "---"), ...mutants.map(rowOf)].map((cells) => `| ${cells.join(" | ")} |`),
  ];
  return text.replace(/(?<=<!-- catalog -->\n).*(?=<!-- \/catalog -->)/s, () => `${lines.join("\n")}\n`);
};
