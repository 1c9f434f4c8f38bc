/** Detects a file's encoding and decodes its bytes. */
import { isAscii, isUtf8 } from "node:buffer";
import { Transform } from "node:stream";
import { UsageError } from "../core/errors.ts";
import { excerpt } from "../core/spelling.ts";
import { notice } from "./notices.ts";

/** The first bytes, as Latin-1, of files that users mistake for text. */
const noText: readonly (readonly [string, string])[] = [
  ["\x1f\x8b", "compressed with gzip; decompress it first"],
  ["\x28\xb5\x2f\xfd", "compressed with zstd; decompress it first"],
  ["\xfd7zXZ", "compressed with xz; decompress it first"],
  ["\x04\x22\x4d\x18", "compressed with lz4; decompress it first"],
  ["BZh91AY&SY", "compressed with bzip2; decompress it first"],
  ["PK\x03\x04", "a ZIP archive, as .xlsx and .ods are; allowed: text, such as a sheet saved as CSV"],
  ["\xd0\xcf\x11\xe0", "an Office document; allowed: text, such as a sheet saved as CSV"],
  ["%PDF", "a PDF; allowed: plain text"],
  ["{\\rtf", "rich text (RTF); allowed: plain text"],
  ["\xff\xfe\0\0", "in UTF-32; allowed: UTF-8 and UTF-16"],
  ["\0\0\xfe\xff", "in UTF-32; allowed: UTF-8 and UTF-16"],
  ["version https://git-lfs", "a pointer of Git LFS; fetch the file itself with git lfs pull"],
];

/** Returns the file's UTF-16 byte order, or null if it is not UTF-16. Throws a `UsageError` if it is not text. */
export const utf16Of = (file: string, first: Buffer): "utf-16le" | "utf-16be" | null => {
  const start = first.toString("latin1", 0, 256);
  const other = noText.find(([magic]) => start.replace(/^BZh\d/, "BZh9").startsWith(magic));
  if (other !== undefined) throw new UsageError(`${file}: is ${other[1]}`);
  const order = byteOrderOf(start);
  if (order === null && start.includes("\0"))
    throw new UsageError(`${file}: has zero bytes; allowed: text, in UTF-8 or UTF-16`);
  return order;
};

/** A byte order mark is not needed, because every format starts with characters whose upper byte is zero. */
const byteOrderOf = (start: string): "utf-16le" | "utf-16be" | null => {
  if (/^(?:\xff\xfe|(?:[^\0]\0){2})/.test(start)) return "utf-16le";
  return /^(?:\xfe\xff|(?:\0[^\0]){2})/.test(start) ? "utf-16be" : null;
};

/** Returns a stream that decodes UTF-8 or UTF-16 as it arrives. Invalid bytes become U+FFFD. */
export const decoding = (): Transform => {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let waiting = Buffer.alloc(0);
  const decode = (stream: boolean): string => {
    decoder ??= new TextDecoder(byteOrderOf(waiting.toString("latin1", 0, 4)) ?? "utf-8");
    const text = decoder.decode(waiting, { stream });
    waiting = Buffer.alloc(0);
    return text;
  };
  return new Transform({
    transform(chunk: Buffer, _, done) {
      waiting = Buffer.concat([waiting, chunk]);
      // Four bytes show the encoding, but a shorter line that is typed at a terminal needs its reply now.
      const isKnown = decoder !== undefined || waiting.length >= 4 || /^[ -~]+\n/.test(waiting.toString("latin1"));
      done(null, isKnown ? decode(true) : undefined);
    },
    flush: (done) => done(null, decode(false)),
  });
};

export const lineEnd = /\r\n|\r|\n/;

/**
 * Decodes UTF-8, or falls back to Windows-1252 with a notice. That encoding has a distinct character for each byte, so
 * text in another code page gets wrong letters, but different strings stay different.
 */
export class LineDecoder {
  readonly #file: string;
  /** The first line that is not pure ASCII, or 0 if there is none so far. */
  #decidedBy = 0;
  #isUtf8 = true;

  constructor(file: string) {
    this.#file = file;
  }

  /** Decodes whole lines, starting with line number `first`. Throws a `UsageError` for mixed encodings. */
  decode(bytes: Buffer, first: number): string[] {
    if (isAscii(bytes) || (this.#decidedBy > 0 && this.#isUtf8 && isUtf8(bytes)))
      return bytes.toString().split(bytes.includes(13) ? lineEnd : "\n");
    const lines = bytes.toString("latin1").split(lineEnd);
    return lines.map((line, index) => this.#decodeOne(Buffer.from(line, "latin1"), first + index));
  }

  #decodeOne(bytes: Buffer, line: number): string {
    if (isAscii(bytes)) return bytes.toString();
    const isValid = isUtf8(bytes);
    // Use stream mode, because some versions of Node otherwise decode ISO 8859-1.
    const text = isValid ? bytes.toString() : new TextDecoder("windows-1252").decode(bytes, { stream: true });
    if (this.#decidedBy === 0) {
      [this.#decidedBy, this.#isUtf8] = [line, isValid];
      const word = excerpt(/\w{0,20}\P{ASCII}\p{L}*/u.exec(text)![0]);
      if (!isValid) notice(`${this.#file}:${line}: not UTF-8; read as Windows-1252, which gives "${word}"`);
    }
    if (isValid === this.#isUtf8) return text;
    const [bad, good] = isValid ? [this.#decidedBy, line] : [line, this.#decidedBy];
    throw new UsageError(`${this.#file}:${bad}: not UTF-8, though line ${good} is; save the file in one encoding`);
  }
}
