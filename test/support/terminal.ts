/** Runs many commands in one process, because starting paxbench costs more than most commands of a test. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import type { CommandOptions, Ended } from "./command.ts";
import { shortRunOptions } from "./v8-options.ts";

const contentOf = (url: string): string | null =>
  existsSync(new URL(url)) ? readFileSync(new URL(url), "latin1") : null;

/** Returns whether a module was in a temporary folder that is gone, and whose name no command will use again. */
const isAbandoned = (url: string): boolean => {
  const [folder] = relative(realpathSync(tmpdir()), fileURLToPath(url)).split(sep);
  return !existsSync(join(tmpdir(), folder));
};

/**
 * This is V8's default, which a live run restores at its end. Naming it changes the key of compiled code, so without it the
 * modules that are loaded before and after a run would keep replacing each other's entries in the compile cache.
 */
const asAfterRun = "--invocation-count-for-turbofan=3000";

/** This process runs one command at a time, and ends with its parent. */
export class Terminal {
  /** These are the users' modules that the process has loaded, with their contents. It would never read them again. */
  readonly #plugins = new Map<string, string | null>();
  #hasEnded = false;
  readonly #child;
  readonly #closed;
  #output = { stdout: "", stderr: "" };

  constructor(execArgv: string[], env: NodeJS.ProcessEnv = {}) {
    this.#child = fork(new URL("terminal-process.ts", import.meta.url), {
      execArgv: [...execArgv, asAfterRun],
      env: { ...process.env, NO_COLOR: "1", OCLIF_DISABLE_ENGINE_WARNING: "1", ...env },
      silent: true,
    });
    for (const name of ["stdout", "stderr"] as const)
      this.#child[name]!.setEncoding("utf8").on("data", (text: string) => (this.#output[name] += text));
    this.#closed = once(this.#child, "close").then(([code, signal]) => {
      this.#hasEnded = true;
      return { code: signal ?? code, plugins: [] };
    });
  }

  /** Returns whether a command would meet the same code as in a new process. */
  get isCurrent(): boolean {
    const plugins = this.#plugins.entries().filter(([url]) => !isAbandoned(url));
    return !this.#hasEnded && plugins.every(([url, content]) => contentOf(url) === content);
  }

  /** `words` is what a user would type after `paxbench`. */
  async run(words: readonly string[], cwd: string, options?: CommandOptions): Promise<Ended> {
    this.#child.send({ words, cwd: resolve(cwd), options });
    const { code, plugins } = await Promise.race([this.#reply(), this.#closed]);
    const { stdout, stderr } = this.#output;
    this.#output = { stdout: "", stderr: "" };
    for (const url of plugins) this.#plugins.set(url, contentOf(url));
    return { code, stdout, stderr };
  }

  async close(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#closed;
  }

  /** The reply may overtake the output, so each stream ends with a NUL. */
  async #reply() {
    const [reply] = await once(this.#child, "message");
    for (const name of ["stdout", "stderr"] as const) {
      while (!this.#output[name].endsWith("\0")) await once(this.#child[name]!, "data");
      this.#output[name] = this.#output[name].slice(0, -1);
    }
    return reply;
  }
}

const idle: Terminal[] = [];

/** Runs a command in a terminal that the tests of this worker share. ../README.md says which commands cannot. */
export const runCommand = async (words: readonly string[], cwd: string, options?: CommandOptions): Promise<Ended> => {
  let terminal = idle.pop();
  if (terminal?.isCurrent !== true) {
    await terminal?.close();
    terminal = new Terminal(shortRunOptions);
  }
  const ended = await terminal.run(words, cwd, options);
  idle.push(terminal);
  return ended;
};
