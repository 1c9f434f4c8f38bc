import { longestInStreak, type Streak } from "../../client/client.ts";
import { lengthOfUint, uintIn, Writer, type Reader } from "../../core/bytes.ts";
import type { Micros, ReplicaId } from "../../core/ids.ts";
import { writeRequest } from "../../engine/requests.ts";
import type { WorkCounter } from "../../measure/work.ts";
import { doneBytes } from "../../transport/replies.ts";
import type { Place } from "./place.ts";

export interface StreakHost {
  /** So many clients of the site have their answers, each after the same time. */
  completedAlike(site: number, latency: Micros, shared: boolean, clients: number): void;
}

/**
 * A client's row: when its open request was sent, as 8 bytes; then, in 4 bytes each, the request's sequence number; requests
 * made here; requests still to be made; its way (replica × 64 + site × 2, plus 1 for a shared key); in 2 bytes each, its length, where
 * the lowest byte of the sequence number stands in it, and the last digit of the value. The request follows.
 */
const field = { sent: 0, sequence: 8, made: 12, left: 16, way: 20, length: 24, lowest: 26, digit: 28, request: 30 };
/** The longest answer that a streak takes, and a byte that is read with it. */
const longestAnswer = 12;
const outboxBytes = 2 ** 14;
const [zero, nine] = [48, 57];

/** How many requests may follow this one before its sequence number changes in more than one byte, or gets longer. */
export const roomAfter = (sequence: number): number => {
  let power = 10;
  while (power <= sequence) power *= 10;
  return Math.min(127 - (sequence % 128), power - 1 - sequence);
};

/**
 * Closed-loop clients in a streak: their next requests differ from the open one only in the sequence number, and go to
 * the same replica. An answer then costs one row of flat memory, where a client's objects would each miss
 * the cache. Anything but the answer "done" ends a streak, and the client goes on from there.
 */
export class Streaks {
  readonly #place: Pick<Place, "now" | "frames">;
  readonly #work: WorkCounter;
  readonly #host: StreakHost;
  readonly #clients: number;
  readonly #writer = new Writer();
  #rows = new DataView(new ArrayBuffer(0));
  /** By the first request, so that the rows are dense. */
  #rowBytes = 0;
  readonly #outbox = new Uint8Array(outboxBytes + 32 * longestInStreak + 4);
  readonly #outboxView = new DataView(this.#outbox.buffer);
  /** By way without its lowest bit: the clients whose next requests wait for `send`, a bit each. */
  readonly #due: (Int32Array | undefined)[] = [];
  /** The ways on which requests wait. */
  readonly #dueWays: number[] = [];
  #answers: Uint8Array = this.#outbox;
  #answersView: DataView = this.#outboxView;

  /** Clients are numbered from 0 on. */
  constructor(clients: number, place: Pick<Place, "now" | "frames">, work: WorkCounter, host: StreakHost) {
    this.#clients = clients;
    this.#place = place;
    this.#work = work;
    this.#host = host;
  }

  /** `request` has just been sent. One that is too long begins no streak. */
  begin({ request, to, shared, repeats }: Streak, site: number): void {
    const writer = this.#writer.reset();
    writer.uint(request.client);
    const lowest = writer.length;
    writeRequest(writer.reset(), request);
    const { bytes, length } = writer;
    if (length > longestInStreak) return;
    if (this.#rowBytes === 0) {
      this.#rowBytes = 16 * Math.ceil((field.request + length + 16) / 16); // keys and numbers differ in length
      this.#rows = new DataView(new ArrayBuffer(this.#clients * this.#rowBytes));
    }
    if (field.request + length + 3 > this.#rowBytes) return;
    const rows = this.#rows;
    const row = request.client * this.#rowBytes;
    let digit = length - 1;
    while (bytes[digit]! < zero) digit--; // dots fill the value
    rows.setFloat64(row + field.sent, this.#place.now, true);
    rows.setInt32(row + field.sequence, request.sequence, true);
    rows.setInt32(row + field.made, 0, true);
    rows.setInt32(row + field.left, repeats, true);
    rows.setInt32(row + field.way, to * 64 + site * 2 + (shared ? 1 : 0), true);
    rows.setUint16(row + field.length, length, true);
    rows.setUint16(row + field.lowest, field.request + lowest, true);
    rows.setUint16(row + field.digit, field.request + digit, true);
    for (let i = 0; i < length; i++) rows.setUint8(row + field.request + i, bytes[i]!);
  }

  /** Answers how many requests were made for the client since its streak began. */
  end(client: number): number {
    if (this.#rowBytes === 0) return 0;
    const row = client * this.#rowBytes;
    const made = this.#rows.getInt32(row + field.made, true);
    this.#rows.setInt32(row + field.made, 0, true);
    this.#rows.setInt32(row + field.left, 0, true);
    return made;
  }

  /** When the last of them was sent. */
  sentAt(client: number): Micros {
    return this.#rows.getFloat64(client * this.#rowBytes + field.sent, true);
  }

  /**
   * Takes the answers that `reader` stands at, as long as each continues a streak and has the latency and the way of the
   * first, and makes the next requests. False: there is none.
   */
  take(from: ReplicaId, reader: Reader): boolean {
    const { bytes } = reader;
    if (this.#rowBytes === 0 || reader.end - reader.position < longestAnswer) return false;
    if (bytes !== this.#answers) this.#answersView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#answers = bytes;
    const { now } = this.#place;
    const answers = this.#answersView;
    const rows = this.#rows;
    const last = reader.end - longestAnswer;
    let at = reader.position;
    let taken = 0;
    let due: Int32Array | null = null;
    let way = 0;
    let sent = 0;
    for (; at <= last; taken++) {
      const first = answers.getInt32(at, true);
      const clientBytes = lengthOfUint(first);
      const client = uintIn(first, clientBytes);
      if (clientBytes > 4 || client >= this.#clients) break;
      const second = answers.getInt32(at + clientBytes, true);
      const sequenceBytes = lengthOfUint(second);
      const sequence = uintIn(second, sequenceBytes);
      const result = at + clientBytes + sequenceBytes;
      if (sequenceBytes > 4 || (answers.getInt32(result, true) & 0xff_ffff) !== doneBytes) break;

      const row = client * this.#rowBytes;
      const left = rows.getInt32(row + field.left, true);
      if (left === 0 || rows.getInt32(row + field.sequence, true) !== sequence) break;
      const itsWay = rows.getInt32(row + field.way, true);
      const itsSent = rows.getFloat64(row + field.sent, true);
      if (taken > 0 && (itsWay !== way || itsSent !== sent)) break;
      way = itsWay;
      sent = itsSent;
      at = result + 3;

      rows.setFloat64(row + field.sent, now, true);
      rows.setInt32(row + field.sequence, sequence + 1, true);
      rows.setInt32(row + field.made, rows.getInt32(row + field.made, true) + 1, true);
      rows.setInt32(row + field.left, left - 1, true);
      const lowest = row + rows.getUint16(row + field.lowest, true);
      rows.setUint8(lowest, rows.getUint8(lowest) + 1);
      let digit = row + rows.getUint16(row + field.digit, true);
      while (rows.getUint8(digit) === nine) rows.setUint8(digit--, zero);
      rows.setUint8(digit, rows.getUint8(digit) + 1);
      (due ??= this.#dueOn(way >> 1))[client >> 5]! |= 1 << client;
    }
    reader.position = at;
    if (taken === 0) return false;
    this.#host.completedAlike((way >> 1) & 31, now - sent, (way & 1) === 1, taken);
    this.#work.received(from, 0, taken);
    return true;
  }

  /**
   * At the end of a turn: the requests that `take` has made, in the order of their clients. Replicas keep what they know
   * of clients in that order. The order of the answers is shuffled once some requests have taken longer than others.
   */
  send(): void {
    while (this.#dueWays.length > 0) this.#sendOn(this.#dueWays.pop()!);
  }

  #dueOn(way: number): Int32Array {
    if (!this.#dueWays.includes(way)) this.#dueWays.push(way);
    return (this.#due[way] ??= new Int32Array((this.#clients >> 5) + 1));
  }

  /** An outbox at a time. It has room for the 32 clients of a word beyond `outboxBytes`. */
  #sendOn(way: number): void {
    const due = this.#due[way]!;
    const rows = this.#rows;
    const outbox = this.#outboxView;
    for (let word = 0; word < due.length;) {
      let filled = 0;
      let requests = 0;
      for (; word < due.length && filled < outboxBytes; word++) {
        for (let bits = due[word]!; bits !== 0; bits &= bits - 1, requests++) {
          const row = (32 * word + 31 - Math.clz32(bits & ~(bits - 1))) * this.#rowBytes;
          const length = rows.getUint16(row + field.length, true);
          for (let i = 0; i < length; i += 4)
            outbox.setInt32(filled + i, rows.getInt32(row + field.request + i, true), true);
          filled += length;
        }
        due[word] = 0;
      }
      if (requests === 0) return;
      this.#place
        .frames(way >> 5, way & 31)
        .join()
        .raw(this.#outbox, filled);
      this.#work.sent(way >> 5, filled, requests);
    }
  }
}
