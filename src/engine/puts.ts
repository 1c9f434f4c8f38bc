import { lengthOfUint, uintIn, type Reader } from "../core/bytes.ts";
import type { Key } from "../core/command.ts";
import { putTag } from "../core/operation.ts";
import { hashEncoded } from "../core/text.ts";

/**
 * Words of a row. `start`, `key` (its length first), `keyEnd` and `value` are places in the bytes; a value ends where
 * the next row starts. `cell`: the number of the key in the store, once the store has carried the `put` out.
 */
const row = { start: 0, client: 1, sequence: 2, key: 3, keyEnd: 4, value: 5, cell: 6, words: 7 } as const;

/** V8 folds the constants of a module only if they are neither imported nor exported: so each user has its own. */
export const putRow = row;

/** So few stay in the first cache. */
const mostRows = 256;
/** Fewer bytes or rows are not worth a table. */
const [leastBytes, leastRows] = [256, 4];
/** Three numbers of four bytes, a tag and the length of a key. */
const longestHead = 14;

/**
 * Requests in a row that each `put` one key, read into a table. Sessions, store and judge then each go through all of
 * them in one short loop, which spares V8 most of its calls and checks. Any other request ends the table,
 * and goes the ordinary way.
 */
export class Puts {
  rows = new Int32Array(0);
  count = 0;
  bytes: Uint8Array = new Uint8Array(0);
  view = new DataView(this.bytes.buffer);

  /** Those that `reader` stands at; it does not move. False: there are too few. */
  read({ bytes, position, end }: Reader): boolean {
    if (end - position < leastBytes) return false;
    if (this.rows.length === 0) this.rows = new Int32Array((mostRows + 1) * row.words);
    if (bytes !== this.bytes) this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.bytes = bytes;
    this.count = fill(this.rows, this.view, position, end);
    return this.count >= leastRows;
  }

  /** Where a request begins; for `count`, where the last one ends. */
  startOf(index: number): number {
    return this.rows[index * row.words + row.start]!;
  }

  clientOf(index: number): number {
    return this.rows[index * row.words + row.client]!;
  }

  sequenceOf(index: number): number {
    return this.rows[index * row.words + row.sequence]!;
  }

  cellOf(index: number): number {
    return this.rows[index * row.words + row.cell]!;
  }

  /** As protocols see it. */
  keyOf(index: number): Key {
    const start = this.rows[index * row.words + row.key]! + 1;
    const end = this.rows[index * row.words + row.keyEnd]!;
    return hashEncoded(this.bytes, start, end) >>> 1;
  }
}

/** Answers how many rows there are. */
const fill = (rows: Int32Array, view: DataView, position: number, end: number): number => {
  let start = position;
  let count = 0;
  for (; count < mostRows && start + longestHead <= end; count++) {
    const client = view.getInt32(start, true);
    const clientBytes = lengthOfUint(client);
    const sequence = view.getInt32(start + clientBytes, true);
    const sequenceBytes = lengthOfUint(sequence);
    if (clientBytes > 4 || sequenceBytes > 4) break;
    const key = start + clientBytes + sequenceBytes + 1;
    const tagAndLength = view.getUint16(key - 1, true);
    const keyEnd = key + 1 + (tagAndLength >> 8);
    if ((tagAndLength & 0x80ff) !== putTag || keyEnd + 4 > end) break;
    const length = view.getInt32(keyEnd, true);
    const lengthBytes = lengthOfUint(length);
    const next = keyEnd + lengthBytes + uintIn(length, lengthBytes);
    if (lengthBytes > 4 || next > end) break;
    const at = count * row.words;
    rows[at + row.start] = start;
    rows[at + row.client] = uintIn(client, clientBytes);
    rows[at + row.sequence] = uintIn(sequence, sequenceBytes);
    rows[at + row.key] = key;
    rows[at + row.keyEnd] = keyEnd;
    rows[at + row.value] = keyEnd + lengthBytes;
    start = next;
  }
  rows[count * row.words + row.start] = start;
  return count;
};
