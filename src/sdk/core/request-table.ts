/** Reads many encoded requests at once. Their layout is described in request.ts. */
import { lengthOfUint, uintIn, type Reader } from "./bytes.ts";
import type { Key } from "./command.ts";
import { done, getTag, putTag, type KeyResult } from "./operation.ts";
import { readKinds, type ReadPath } from "./read-kind.ts";
import { optionsTag } from "./request.ts";
import { hashEncoded } from "./text.ts";

/** A table of this many rows fits into the L1 cache. */
const maxRows = 256;
/** A table does not pay for fewer bytes or rows than these. */
const minBytes = 64;
export const minRows = 4;
/** Where no table begins, this many requests take the ordinary path before the next attempt. */
export const ordinaryRun = 16;
/** `fill` may read this far into a request: three numbers of four bytes, two tags and the length of a key. */
const longestHead = 15;

/** This is the length of the value of a `get` that has found none. */
export const absent = -1;

const column = (): Int32Array => new Int32Array(maxRows + 1);

/**
 * A table of consecutive requests that each `get` or `put` one key. The sessions, the state machine and the checkers each
 * process the whole table in one short loop. That saves V8 most of its calls and checks, and lets cache misses overlap.
 * Any other request ends the table and takes the ordinary path.
 */
export class RequestTable {
  count = 0;
  /** This is false if all rows are puts. */
  hasGets = false;
  /** This is true if the rows are reads that bypass the log. Their sequence numbers then count as negative. */
  bypassesLog = false;
  bytes: Uint8Array = new Uint8Array(0);
  view = new DataView(this.bytes.buffer);
  readonly clients = column();
  readonly sequences = column();
  /** This is 1 for a `get`, and 0 for a `put`. */
  readonly gets = column();
  /** These four are offsets in `bytes`. A key includes its length. A request ends where the next one starts. */
  readonly starts = column();
  readonly sequenceEnds = column();
  readonly keyStarts = column();
  readonly keyEnds = column();
  /** The value of a `put` is in `bytes`. The state machine enters that of a `get`, which is in the row's buffer in `found`. */
  readonly valueStarts = column();
  readonly valueLengths = column();
  readonly found: Uint8Array[] = Array.from({ length: maxRows }, () => this.bytes);
  /** The state machine enters its number for each key, and the key's version after the request. */
  readonly cells = column();
  readonly versions = column();

  /**
   * Fills the table from the reader's position, without moving the reader. Returns false if there are too few rows. With
   * `path` the rows are reads that ask for it, and otherwise requests without options.
   */
  read({ bytes, position, end }: Reader, path?: ReadPath): boolean {
    this.count = 0;
    if (end - position < minBytes) return false;
    if (bytes !== this.bytes) this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.bytes = bytes;
    this.hasGets = false;
    this.bypassesLog = path !== undefined;
    this.count = fill(this, position, end, path === undefined ? 0 : optionsTag + readKinds.indexOf(path));
    return this.count >= minRows;
  }

  /** The offset after the last row. */
  get end(): number {
    return this.starts[this.count]!;
  }

  /** Returns the hashed key, which is what protocols see. */
  keyOf(row: number): Key {
    return hashEncoded(this.bytes, this.keyStarts[row]! + 1, this.keyEnds[row]!) >>> 1;
  }

  /** Returns the result of a row that the state machine has applied. */
  resultOf(row: number): KeyResult {
    const [start, length] = [this.valueStarts[row]!, this.valueLengths[row]!];
    if (this.gets[row] === 0 || length === absent) return done;
    return { ok: true, value: this.found[row]!.subarray(start, start + length) };
  }
}

/** Returns the number of rows. Each has the options that begin with `options`, or none if that is 0. */
const fill = (table: RequestTable, position: number, end: number, options: number): number => {
  const { view, clients, sequences, gets, starts, sequenceEnds, keyStarts, keyEnds, valueStarts, valueLengths } = table;
  let start = (starts[0] = position);
  let row = 0;
  for (; row < maxRows && start + longestHead <= end; row++) {
    const client = view.getInt32(start, true);
    const clientBytes = lengthOfUint(client);
    const sequence = view.getInt32(start + clientBytes, true);
    const sequenceBytes = lengthOfUint(sequence);
    if (clientBytes > 4 || sequenceBytes > 4) return row;
    let operation = (sequenceEnds[row] = start + clientBytes + sequenceBytes);
    if (options !== 0) {
      const positionBytes = lengthOfUint(view.getInt32(operation + 1, true));
      if (view.getUint8(operation) !== options || positionBytes > 4) return row;
      operation += 1 + positionBytes;
    }
    const tagAndLength = view.getUint16(operation, true);
    const keyEnd = operation + 2 + (tagAndLength >> 8);
    // A key of 128 bytes or more has the highest bit of its length set, and so matches no tag.
    const tag = tagAndLength & 0x80ff;
    if (tag === getTag) {
      if (keyEnd > end) return row;
      start = keyEnd;
      gets[row] = 1;
      table.hasGets = true;
    } else {
      if (tag !== putTag || keyEnd + 4 > end) return row;
      const word = view.getInt32(keyEnd, true);
      const lengthBytes = lengthOfUint(word);
      const length = lengthBytes === 1 ? word & 0x7f : uintIn(word, lengthBytes);
      start = keyEnd + lengthBytes + length;
      if (lengthBytes > 4 || start > end) return row;
      gets[row] = 0;
      valueStarts[row] = keyEnd + lengthBytes;
      valueLengths[row] = length;
    }
    clients[row] = uintIn(client, clientBytes);
    sequences[row] = uintIn(sequence, sequenceBytes);
    keyStarts[row] = operation + 1;
    keyEnds[row] = keyEnd;
    starts[row + 1] = start;
  }
  return row;
};
