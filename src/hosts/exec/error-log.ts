import { mebibyte } from "../../sdk/core/option.ts";
import { quote } from "./message.ts";

const keptAtEachEnd = 8 * mebibyte;
const [quotedLines, searchedLines] = [8, 200];
/** Stack frames are indented, and have such words too. */
const likelyCause = /^(?!\s).*(?:panic:|panicked|fatal error|Exception\b|Error[:)]|Assertion)/;

/** Keeps the beginning and the end of what a node writes to its standard error, over all its starts. */
export class ErrorLog {
  readonly #head: Buffer[] = [];
  #tail: Buffer[] = [];
  #bytes = { head: 0, tail: 0, omitted: 0 };

  add(chunk: Buffer): void {
    const bytes = this.#bytes;
    const part = bytes.head < keptAtEachEnd ? "head" : "tail";
    const chunks = part === "head" ? this.#head : this.#tail;
    // Many short lines would otherwise take far more memory than their bytes.
    const last = chunks.at(-1);
    if (last !== undefined && last.length < 4096) chunks[chunks.length - 1] = Buffer.concat([last, chunk]);
    else chunks.push(chunk);
    bytes[part] += chunk.length;
    while (bytes.tail > keptAtEachEnd) {
      const { length } = this.#tail.shift()!;
      bytes.tail -= length;
      bytes.omitted += length;
    }
  }

  get text(): string {
    const { omitted } = this.#bytes;
    const gap = omitted === 0 ? [] : [Buffer.from(`\n[paxbench: ${omitted} bytes are left out]\n`)];
    return Buffer.concat([...this.#head, ...gap, ...this.#tail]).toString();
  }

  /** Returns the last lines, shortened, for an error message. Most runtimes print a long stack after the cause, so that is added. */
  get ending(): string[] {
    const text = Buffer.concat([...this.#head, ...this.#tail].slice(-4)).toString();
    const lines = text
      .split("\n")
      .filter((line) => line.trim() !== "")
      .slice(-searchedLines);
    const cause = lines.findLastIndex((line) => likelyCause.test(line));
    const last = Math.max(0, lines.length - quotedLines);
    if (cause < 0 || cause >= last) return lines.slice(last).map(quote);
    // Rust has the message on the following line.
    return lines
      .toSpliced(cause + 2, last - cause - 2, ...(last > cause + 2 ? ["…"] : []))
      .slice(cause)
      .map(quote);
  }
}
