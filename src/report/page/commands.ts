/** Finds the commands that made the results of a report. */
import { withoutOutput } from "../../bench/plan/arguments.ts";
import { wordsIn } from "../../bench/sweep/folder.ts";
import { quoted } from "../../sdk/text/shell.ts";
import { distinct } from "../../sdk/core/lists.ts";
import type { Source } from "../series/source.ts";

/** Shards that an older version merged know only the command that did so. */
export const commandsOf = (sources: readonly Source[]): string[] =>
  distinct(
    sources.flatMap(({ folder }) => {
      const words = withoutOutput(wordsIn(folder) ?? []);
      return ["run", "sweep", "saturate"].includes(words[0]!) ? `paxbench ${words.map(quoted).join(" ")}` : [];
    }),
  );
