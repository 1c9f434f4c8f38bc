/**
 * Reads all text files that users supply. In any encoding and with any line ends, lines keep the numbers that an editor
 * shows.
 */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { UsageError } from "../core/errors.ts";
import { inputLimits } from "../core/limits.ts";
import { mebibyte } from "../core/option.ts";
import { LineDecoder, utf16Of } from "./encoding.ts";
import { causeOf } from "./path-faults.ts";

const chunkBytes = 2 ** 16;
const [lineFeed, carriageReturn] = [10, 13];

/** Reads a whole file of at most `maxBytes`, with "\n" between lines. May throw a `UsageError`. */
export const readText = (file: string, maxBytes: number = inputLimits.settings): string =>
  Array.from(blocksOf(file, chunksOf(file, maxBytes)), (lines) => lines.join("\n")).join("\n");

/** Turns no-break spaces into spaces, and drops zero-width characters. */
const asTyped = (text: string): string => text.replaceAll(/(?! )\p{Zs}/gu, " ").replaceAll(/[\u200b\u2060\ufeff]/g, "");

/** Reads a hand-written file. May throw a `UsageError`. */
export const readTyped = (file: string): string => asTyped(readText(file));

/** The first lines of a hand-written file, or all of a short one. */
export interface Beginning {
  readonly text: string;
  /** A long file offers either its further lines, of any number, or its whole text, within the limit on its size. */
  readonly rest: { readonly lines: Iterable<string>; whole(): string } | null;
}

/** Lets `read` decide by the beginning of a file or a pipe whether to stream it. May throw a `UsageError`. */
export const withBeginning = <T>(file: string, read: (beginning: Beginning) => T): T => {
  // Until the file is streamed, the limit applies to all of it, and then to the bytes since the last line end.
  let bytes = 0;
  let allowed: number = inputLimits.settings;
  function* limited(): Generator<Buffer, void> {
    for (const chunk of chunksOf(file, Infinity)) {
      if ((bytes += chunk.length) > allowed) throw tooLarge(`${file}: the file`, inputLimits.settings);
      yield chunk;
    }
  }
  const blocks = blocksOf(file, limited());
  function* lines(): Generator<string, void> {
    for (const block of blocks) {
      allowed = bytes + inputLimits.settings;
      for (const line of block) yield /[^\t -~]/.test(line) ? asTyped(line) : line;
    }
  }
  try {
    const first: string[] = [];
    let [count, isAll] = [0, false];
    // No matrix has this many lines, so the beginning shows the format.
    const isEnough = (): boolean => bytes >= mebibyte && count >= 4 * inputLimits.sites;
    while (!isAll && !isEnough()) {
      const { value: block } = blocks.next();
      isAll = block === undefined;
      count += block?.length ?? 0;
      if (block !== undefined) first.push(block.join("\n"));
    }
    const text = asTyped(first.join("\n"));
    const whole = (): string => [text, ...Array.from(blocks, (block) => asTyped(block.join("\n")))].join("\n");
    return read({ text, rest: isAll ? null : { lines: lines(), whole } });
  } finally {
    blocks.return();
  }
};

/**
 * Streams the lines of a file or a pipe, without their ends. A pasted Markdown fence becomes an empty line. May throw a
 * `UsageError`.
 */
export function* linesOf(file: string, filter?: ChunkFilter): Generator<string, void> {
  for (const lines of blocksOf(file, chunksOf(file, Infinity), filter)) yield* lines;
}

/** Changes a file's bytes before they are split into lines. They are never in UTF-16. */
type ChunkFilter = (chunks: Iterable<Buffer>) => Iterable<Buffer>;

/** Yields one or more lines at a time. */
function* blocksOf(
  file: string,
  chunks: Generator<Buffer, void>,
  filter: ChunkFilter = (all) => all,
): Generator<string[], void> {
  const decoder = new LineDecoder(file);
  /** The start of a line that continues in the next chunk. */
  let begun: Buffer[] = [];
  let begunBytes = 0;
  let next = 1;
  for (const chunk of filter(withoutUtf16(file, chunks))) {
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
      throw new UsageError(
        `${file}: begins as UTF-16, but is cut off or continues in another encoding; save the file in one encoding`,
      );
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

const reading = <T>(file: string, read: () => T): T => {
  try {
    return read();
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${causeOf(error)}`);
  }
};
