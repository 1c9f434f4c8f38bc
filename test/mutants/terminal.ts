/** Runs the commands of one mutant in one process, because starting paxbench costs more than a short run. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Ended } from "../support/command.ts";
import { mutated, type Mutant } from "./mutant.ts";

/** Runs what a user would type after `paxbench`. */
export type Terminal = (line: string) => Promise<Ended>;

/** Calls `use` with a terminal in a temporary folder. */
export const withTerminal = async <T>(
  mutant: Pick<Mutant, "id" | "edits">,
  use: (paxbench: Terminal, folder: string) => Promise<T>,
): Promise<T> => {
  const texts = Array.from(mutated(mutant), ([file, text]) => [new URL(`../../${file}`, import.meta.url), text]);
  const folder = mkdtempSync(join(tmpdir(), "paxbench-mutant-"));
  const child = fork(new URL("terminal-process.ts", import.meta.url), {
    cwd: folder,
    execArgv: ["--import", import.meta.resolve("./register.ts")],
    env: { ...process.env, NO_COLOR: "1", PAXBENCH_TEST_MUTATED: JSON.stringify(texts) },
  });
  const exited = once(child, "exit");
  const paxbench: Terminal = async (line) => {
    child.send(line.trim().split(/ +/));
    const died = exited.then(() => Promise.reject(new Error(`the process ended during: paxbench ${line}`)));
    return (await Promise.race([once(child, "message"), died]))[0] as Ended;
  };
  try {
    return await use(paxbench, folder);
  } finally {
    child.kill("SIGKILL");
    await exited;
    rmSync(folder, { recursive: true });
  }
};
