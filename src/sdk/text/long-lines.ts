/** Streams a file whose lines may not fit in memory, such as a JSON array that was saved without line breaks. */
import { UsageError } from "../core/errors.ts";
import { mebibyte } from "../core/option.ts";
import { linesOf } from "./file.ts";

const longLine = 2 ** 16;
/** This ends a line that continues in the next. Text has no zero bytes. */
const continued = "\0";
const [quote, apostrophe, backslash, closingBrace, lineFeed, carriageReturn] = Buffer.from(`"'\\}\n\r`);

/** Yields the lines of a file, and splits long ones after a `}` that is outside quotes. */
export class ShortLines implements Iterable<string> {
  readonly #lines: Generator<string, void>;
  readonly #file: string;
  readonly #maxBytes: number;
  /** The numbers of the yielded lines that continue in the next. */
  readonly #splits: number[] = [];
  #count = 0;

  /** Reading throws a `UsageError` at a line of more than `maxBytes` that cannot be split. */
  constructor(file: string, maxBytes: number) {
    this.#file = file;
    this.#maxBytes = maxBytes;
    this.#lines = linesOf(file, { apply: (chunks) => this.#split(chunks), numberOf: (line) => this.numberOf(line) });
  }

  *[Symbol.iterator](): Generator<string, void> {
    for (const line of this.#lines) {
      this.#count++;
      const isSplit = line.length > longLine && line.endsWith(continued);
      if (isSplit) this.#splits.push(this.#count);
      yield isSplit ? line.slice(0, -1) : line;
    }
  }

  /** Converts the number of a yielded line to the number that an editor shows. */
  numberOf(yielded: number): number {
    return yielded - this.#splits.filter((split) => split < yielded).length;
  }

  close(): void {
    this.#lines.return();
  }

  *#split(chunks: Iterable<Buffer>): Generator<Buffer, void> {
    /** The bytes of the current line so far, and the quote that is open in it, or 0. */
    let [length, open, isEscaped] = [0, 0, false];
    for (const chunk of chunks) {
      const start = 1 + Math.max(chunk.lastIndexOf(lineFeed!), chunk.lastIndexOf(carriageReturn!));
      if (start > 0) [length, open, isEscaped] = [0, 0, false];
      let cut = 0;
      for (let at = start; at < chunk.length; at++) {
        const byte = chunk[at]!;
        if (isEscaped) isEscaped = false;
        else if (byte === backslash) isEscaped = true;
        else if (open !== 0) open = byte === open ? 0 : open;
        else if (byte === quote || byte === apostrophe) open = byte;
        else if (byte === closingBrace) cut = at + 1;
      }
      // A character takes up to four bytes.
      if (cut > 0 && length > 4 * longLine) {
        yield Buffer.concat([chunk.subarray(0, cut), Buffer.from(`${continued}\n`), chunk.subarray(cut)]);
        length = chunk.length - cut;
        continue;
      }
      length += chunk.length - start;
      if (length > this.#maxBytes)
        throw new UsageError(
          `${this.#file}:${this.numberOf(this.#count + 1)}: the line is too large for the heap; allowed: ${this.#maxBytes / mebibyte} MiB`,
        );
      yield chunk;
    }
  }
}
