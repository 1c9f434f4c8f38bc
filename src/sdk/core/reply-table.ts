/** Reads many encoded replies at once, without an object for each. Their layout is described in replies.ts. */
import type { Reader } from "./bytes.ts";
import { done, type KeyResult } from "./operation.ts";
import type { ResponseHeader } from "./read-kind.ts";
import { readReply, replyBits, type Reply } from "./replies.ts";
import { absent } from "./request-table.ts";

/** The clients of this many rows fit into the L1 cache. */
export const maxReplies = 64;
/** This is the position of a reply without a header. */
const noHeader = -1;

const failed: KeyResult = { ok: false, value: null };
const column = (): Int32Array => new Int32Array(maxReplies);

/** A row is the result of an operation on one key. */
export class ReplyTable {
  count = 0;
  /** These are the replies between the rows, such as rejections, votes and the results of scans. */
  others: Reply[] = [];
  readonly clients = column();
  readonly sequences = column();
  readonly #oks = column();
  readonly #valueStarts = column();
  readonly #valueLengths = column();
  readonly #positions = column();
  readonly #versions = column();
  readonly #header = { position: 0, mark: 0, versions: [0] };
  #bytes: Uint8Array = new Uint8Array(0);

  /** Reads replies until the table is full, or a notice or the end comes next. Returns their number, or throws a `DecodeError`. */
  read(reader: Reader): number {
    this.#bytes = reader.bytes;
    this.count = 0;
    this.others = [];
    for (this.#fill(reader); !reader.done && this.count + this.others.length < maxReplies; this.#fill(reader)) {
      const other = readReply(reader);
      if (other === null) break;
      this.others.push(other);
    }
    return this.count + this.others.length;
  }

  /** Without `withValue`, the result only says whether the operation has succeeded. */
  resultOf(row: number, withValue: boolean): KeyResult {
    const ok = this.#oks[row] === 1;
    if (!withValue || this.#valueLengths[row] === absent) return ok ? done : failed;
    const start = this.#valueStarts[row]!;
    return { ok, value: this.#bytes.subarray(start, start + this.#valueLengths[row]!) };
  }

  /** The next call overwrites the returned header. */
  headerOf(row: number): ResponseHeader | undefined {
    const position = this.#positions[row]!;
    if (position === noHeader) return undefined;
    const header = this.#header;
    header.position = position;
    header.versions[0] = this.#versions[row]!;
    return header;
  }

  /** Adds rows up to the first reply that is of another kind, or has a number of more than four bytes, or is cut off. */
  #fill(reader: Reader): void {
    const { bytes, end } = reader;
    const { clients, sequences } = this;
    const { answered, header, negative } = replyBits;
    let start = reader.position;
    let row = this.count;
    for (; row < maxReplies && start < end; row++) {
      let at = readUint(bytes, start, end, clients, row);
      at = readUint(bytes, at, end, sequences, row);
      if (at + 2 > end) break;
      const bits = bytes[at]!;
      if ((bits & ~(header | negative)) !== answered || (this.#oks[row] = bytes[at + 1]!) > 1) break;
      if ((bits & negative) !== 0) sequences[row] = -sequences[row]!;
      at = this.#valueStarts[row] = readUint(bytes, at + 2, end, this.#valueLengths, row);
      at += Math.max(0, --this.#valueLengths[row]!);
      if ((bits & header) === 0) this.#positions[row] = noHeader;
      else {
        at = readUint(bytes, at, end, this.#positions, row);
        // The mark must be 0, and there must be one version.
        if (at + 2 > end || bytes[at] !== 0 || bytes[at + 1] !== 1) break;
        at = readUint(bytes, at + 2, end, this.#versions, row);
      }
      if (at > end) break;
      start = at;
    }
    this.count = row;
    reader.position = start;
  }
}

/** Reads a `uint` into a column, and returns the offset after it. That is beyond `end` if it is cut off or too long. */
const readUint = (bytes: Uint8Array, start: number, end: number, into: Int32Array, row: number): number => {
  for (let at = start, value = 0, shift = 0; at < end && shift < 28; shift += 7) {
    const byte = bytes[at++]!;
    value |= (byte & 127) << shift;
    if (byte >= 128) continue;
    into[row] = value;
    return at;
  }
  return end + 1;
};
