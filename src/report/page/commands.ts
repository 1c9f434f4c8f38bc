/** Finds the commands that made the results of a report. */
import { withoutFlags } from "../../bench/plan/arguments.ts";
import { wordsIn } from "../../bench/sweep/folder.ts";
import { quoted } from "../../sdk/text/shell.ts";
import { distinct } from "../../sdk/core/lists.ts";
import type { Source } from "../series/source.ts";

/** These change only what a command prints and draws. */
const switches = ["--json", "--no-report", "--quiet", "--verbose"];

/** The folder of `--out` is taken. Shards that an older version merged know only the command that did so. */
export const commandsOf = (sources: readonly Source[]): string[] =>
  distinct(
    sources.flatMap(({ folder }) => {
      const words = withoutFlags(wordsIn(folder) ?? [], ["out", "jobs"]).filter((word) => !switches.includes(word));
      return ["run", "sweep", "saturate"].includes(words[0]!) ? `paxbench ${words.map(quoted).join(" ")}` : [];
    }),
  );
