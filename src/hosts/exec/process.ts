/** One start of a node's program, and the pipes to it. */
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { mebibyte } from "../../sdk/core/option.ts";
import { Child } from "../supervisor/child.ts";

export interface ProcessListener {
  /** Takes complete lines of standard output. */
  output(lines: readonly string[]): void;
  /** The output has not had a line break for `maxLine` characters. */
  overlong(beginning: string): void;
  /** The process has closed its standard output, and goes on. */
  closedOutput(): void;
  errorOutput(chunk: Buffer): void;
}

export const maxLine = 16 * mebibyte;
/** Input is written in parts of about this size, so that slow progress can be told from none. */
const partLength = 2 ** 16;

export class NodeProcess {
  /** Resolves to a description of how the process has ended, once all its output has arrived. */
  readonly ended: Promise<string>;
  /** The characters of input that the pipe has not taken yet. */
  backlog = 0;
  /** When the pipe became full, in ms. It is null while the node keeps up. */
  blockedSince: number | null = null;
  readonly child: Child<ChildProcessWithoutNullStreams>;
  #parts: string[] = [];
  #isHeld = false;
  #willFlush = false;
  #hasExited = false;

  constructor([file, ...args]: readonly string[], folder: string, listener: ProcessListener) {
    const child = spawn(file!, args, {
      cwd: folder,
      env: { ...process.env, PWD: folder, PAXBENCH_NODE_DIR: folder },
      detached: true,
    });
    this.child = new Child(child, "foreign");
    let rest = "";
    child.stdout.setEncoding("utf8").on("data", (text: string) => {
      const lines = text.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop()!;
      if (lines.length > 0) listener.output(lines);
      if (rest.length <= maxLine) return;
      listener.overlong(rest);
      rest = "";
    });
    // The output also ends when the process does, and an interpreter may take a while from one to the other.
    child.stdout.once("end", () => setTimeout(() => this.#hasExited || listener.closedOutput(), 1000).unref());
    child.stderr.on("data", (chunk: Buffer) => listener.errorOutput(chunk));
    // A node that has closed its input counts as one that does not read it.
    child.stdin.on("error", () => {});
    child.once("exit", () => {
      this.child.kill();
      this.#hasExited = true;
      // A process that has left the group may keep the pipes open.
      setTimeout(() => [child.stdout, child.stderr].forEach((pipe) => pipe.destroy()), 1000).unref();
    });
    this.ended = once(child, "close").then(
      ([code, signal]) => (signal === null ? `it exited with code ${code}` : `it was ended by ${signal}`),
      (error: NodeJS.ErrnoException) =>
        `it cannot be started: ${error.code === "ENOENT" ? "the interpreter in its #! line is missing, or that line ends in CRLF" : error.message}`,
    );
  }

  /** Writes the first line, and holds all others back until `release`. */
  greet(line: string): void {
    this.child.process.stdin.write(`${line}\n`);
    this.#isHeld = true;
  }

  release(): void {
    if (!this.#isHeld) return;
    this.#isHeld = false;
    this.#flush();
  }

  /** All lines of one turn of the event loop share a system call. */
  send(line: string): void {
    const parts = this.#parts;
    const last = parts.length - 1;
    if (last >= 0 && parts[last]!.length < partLength) parts[last] += `${line}\n`;
    else parts.push(`${line}\n`);
    this.backlog += line.length + 1;
    if (this.#willFlush) return;
    this.#willFlush = true;
    setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    const { stdin } = this.child.process;
    this.#willFlush = false;
    while (!this.#isHeld && this.#parts.length > 0 && stdin.writable && stdin.writableLength === 0) {
      const part = this.#parts.shift()!;
      this.backlog -= part.length;
      this.blockedSince = null;
      stdin.write(part, this.#flush);
    }
    if (stdin.writableLength > 0 || (!stdin.writable && this.backlog > 0)) this.blockedSince ??= performance.now();
    else this.blockedSince = null;
  };
}
