/** Runs the commands of one mutant in one process, because starting paxbench costs more than a short run. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Ended, CommandOptions } from "../support/command.ts";
import { Terminal as Process } from "../support/terminal.ts";
import { environmentOf, type Mutant } from "./mutant.ts";
import { shortRunOptions } from "../support/v8-options.ts";

/** Runs what a user would type after `paxbench`. */
export type Terminal = (line: string, options?: CommandOptions) => Promise<Ended>;

/** Calls `use` with a terminal in a temporary folder. */
export const withTerminal = async <T>(
  mutant: Pick<Mutant, "id" | "edits">,
  use: (paxbench: Terminal, folder: string) => Promise<T>,
): Promise<T> => {
  const folder = mkdtempSync(join(tmpdir(), "paxbench-mutant-"));
  const terminal = new Process(
    [...shortRunOptions, "--import", import.meta.resolve("./register.ts")],
    environmentOf(mutant),
  );
  try {
    return await use((line, options) => terminal.run(line.trim().split(/ +/), folder, options), folder);
  } finally {
    await terminal.close();
    rmSync(folder, { recursive: true });
  }
};
