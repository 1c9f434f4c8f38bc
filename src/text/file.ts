/**
 * Reads all text files that users supply. In any encoding and with any line ends, lines keep the numbers that an editor
 * shows.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { UsageError } from "../core/errors.ts";
import { inputLimits } from "../core/limits.ts";
import { mebibyte } from "../core/option.ts";
import { LineDecoder, utf16Of } from "./encoding.ts";

const chunkBytes = 2 ** 16;
const [lineFeed, carriageReturn] = [10, 13];

/** Reads a whole file of at most `maxBytes`, with "\n" between lines. May throw a `UsageError`. */
export const readText = (file: string, maxBytes: number = inputLimits.settings): string =>
  Array.from(blocksOf(file, maxBytes), (lines) => lines.join("\n")).join("\n");

/** Reads a hand-written file. It turns no-break spaces into spaces, and drops zero-width characters. */
export const readTyped = (file: string): string =>
  readText(file)
    .replaceAll(/(?! )\p{Zs}/gu, " ")
    .replaceAll(/[\u200b\u2060\ufeff]/g, "");

/**
 * Streams the lines of a file or a pipe, without their ends. A pasted Markdown fence becomes an empty line. May throw a
 * `UsageError`.
 */
export function* linesOf(file: string): Generator<string, void> {
  for (const lines of blocksOf(file, Infinity)) yield* lines;
}

/** Yields one or more lines at a time. */
function* blocksOf(file: string, maxBytes: number): Generator<string[], void> {
  const decoder = new LineDecoder(file);
  /** The start of a line that continues in the next chunk. */
  let begun: Buffer[] = [];
  let begunBytes = 0;
  let next = 1;
  for (const chunk of withoutUtf16(file, chunksOf(file, maxBytes))) {
    // A carriage return at the very end may be half of a line end.
    const end = 1 + Math.max(chunk.lastIndexOf(lineFeed), chunk.subarray(0, -1).lastIndexOf(carriageReturn));
    if (end > 0) {
      const lines = decoder.decode(Buffer.concat([...begun, chunk.subarray(0, end)]), next);
      [begun, begunBytes] = [[], 0];
      next += lines.length - 1;
      yield lines.slice(0, -1).map(cleaned);
    }
    begun.push(chunk.subarray(end));
    begunBytes += chunk.length - end;
    if (begunBytes > inputLimits.line) throw tooLarge(`${file}:${next}: the line`, inputLimits.line);
  }
  yield decoder.decode(Buffer.concat(begun), next).map(cleaned);
}

/** Concatenated files may have a byte order mark on any line, and DOS ends a file with Ctrl-Z. */
const cleaned = (line: string): string => {
  if (line.startsWith("{")) return line;
  const text = line.replace(/^\ufeff+/, "");
  return text === "\x1a" || /^\s*(?:```|~~~)[\w`~ .+-]*$/.test(text) ? "" : text;
};

/** Converts UTF-16 to UTF-8, and passes other chunks through. */
function* withoutUtf16(file: string, chunks: Generator<Buffer, void>): Generator<Buffer, void> {
  let decoder: InstanceType<typeof TextDecoder> | null | undefined;
  const decoded = (chunk?: Buffer): Buffer => {
    try {
      return Buffer.from(decoder!.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw new UsageError(`${file}: begins as UTF-16, and is cut off or goes on otherwise; allowed: one encoding`);
    }
  };
  for (const chunk of chunks) {
    if (decoder === undefined) {
      const encoding = utf16Of(file, chunk);
      decoder = encoding && new TextDecoder(encoding, { fatal: true });
    }
    yield decoder === null ? chunk : decoded(chunk);
  }
  if (decoder) yield decoded();
}

function* chunksOf(file: string, maxBytes: number): Generator<Buffer, void> {
  const descriptor = reading(file, () => openSync(file, "r"));
  try {
    const { size } = fstatSync(descriptor); // 0 for a pipe
    for (let read = 0; Math.max(size, read) <= maxBytes;) {
      const chunk = Buffer.allocUnsafe(chunkBytes);
      const filled = reading(file, () => readSync(descriptor, chunk));
      if (filled === 0) return;
      read += filled;
      yield chunk.subarray(0, filled);
    }
    throw tooLarge(`${file}: the file`, maxBytes);
  } finally {
    closeSync(descriptor);
  }
}

const tooLarge = (what: string, maxBytes: number): UsageError =>
  new UsageError(`${what} is too large; allowed: ${maxBytes / mebibyte} MiB`);

const causes: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file",
  EISDIR: "it is a folder; allowed: a file",
  EACCES: "this user may not read it",
};

const reading = <T>(file: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    const { code = String(error) } = error as NodeJS.ErrnoException;
    throw new UsageError(`cannot read ${file}: ${causes[code] ?? code}`);
  }
};
