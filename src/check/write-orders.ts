/** The ledger's record of the order of each key's writes, and of how far each replica has executed it. */
import { hasReplica, type ReplicaId, type ReplicaSet } from "../sdk/core/ids.ts";
import { accessKind, type Accesses } from "./accesses.ts";

/** A request that wrote a key. `by` is the replica that executed it first, for error messages. */
export interface Write {
  readonly client: number;
  readonly sequence: number;
  readonly by: ReplicaId;
  /** The number of earlier writes of the key. */
  readonly position: number;
}

/** Another replica has executed this write in place of the one in `row` of the accesses. */
export interface OtherWrite {
  readonly row: number;
  readonly write: Write;
}

/** A link is one write. Its words are client × 32 + first replica, the sequence number, and the key's next link. */
const [who, sequenceAt, next, linkWords] = [0, 1, 2, 3];
/** The null link. */
const none = 0;
/** The `next` of a link that is not in use. It is not the offset of any link. */
const unused = 1;

/**
 * A key's row has its oldest link, the number of writes that were dropped before that one, and the number of all its
 * writes. Two words follow for each replica: its position, and the link of the write that it executed last.
 */
const [oldest, dropped, count, replicaWords] = [0, 1, 2, 3];

type Rows = Int32Array | Float64Array;
const maxNarrow = 2 ** 31 - 1;

const holds = (links: Int32Array, link: number, client: number, sequence: number): boolean =>
  links[link + who]! >>> 5 === client && links[link + sequenceAt] === sequence;

/** This many writes per key are retained for a replica that is down, because its last reports may still arrive. */
const grace = 64;

/**
 * The position of a replica that is somewhere among the dropped writes of a key. It is known again once the replica
 * executes the oldest write that is kept.
 */
export const unknownPosition = -Infinity;

/**
 * Keys are numbered from 0. Each order is a linked list in flat memory. A link that every replica has passed is reused
 * for a later write, so in a healthy run the data stays in the CPU cache.
 */
export class WriteOrders {
  readonly #replicas: number;
  readonly #rowWords: number;
  /** The words have 32 bits until a position needs more, or is unknown. That halves the memory which most runs touch. */
  #rows: Rows = new Int32Array(0);
  #keys = 0;
  /** The number of accesses so far, which no position can exceed. */
  #accesses = 0;
  /** At most three quarters of the links are in use. */
  #links = new Int32Array(16 * linkWords).fill(unused).fill(none, 0, linkWords);
  #used = 1;
  /** Links are reused in a circle. Replicas then read them in rising order, however the keys are mixed. */
  #cursor = none;

  constructor(replicas: number) {
    this.#replicas = replicas;
    this.#rowWords = replicaWords + 2 * replicas;
  }

  get keys(): number {
    return this.#keys;
  }

  /** Adds a key and returns its number. */
  addKey(): number {
    if (this.#keys * this.#rowWords === this.#rows.length) {
      const rows = new (this.#rows instanceof Int32Array ? Int32Array : Float64Array)(
        2 * (this.#keys + 4) * this.#rowWords,
      );
      rows.set(this.#rows);
      this.#rows = rows;
    }
    return this.#keys++;
  }

  /** Returns how many writes of the key the replica has executed. */
  position(key: number, replica: ReplicaId): number {
    return this.#rows[key * this.#rowWords + replicaWords + 2 * replica]!;
  }

  /** Returns how many writes of the key any replica has executed. */
  count(key: number): number {
    return this.#rows[key * this.#rowWords + count]!;
  }

  /** Returns how many of the key's first writes are no longer kept. */
  dropped(key: number): number {
    return this.#rows[key * this.#rowWords + dropped]!;
  }

  /**
   * Returns the first retained write from position `from` on that `matches`. All writes that a live replica lacks are
   * retained, and one more.
   */
  find(key: number, from: number, matches: (client: number, sequence: number) => boolean): Write | null {
    const links = this.#links;
    let position = this.#rows[key * this.#rowWords + dropped]!;
    for (let link = this.#rows[key * this.#rowWords + oldest]!; link !== none; link = links[link + next]!) {
      if (position >= from && matches(links[link + who]! >>> 5, links[link + sequenceAt]! >>> 0))
        return this.#writeAt(link, position);
      position++;
    }
    return null;
  }

  /** Records that the replica has exactly the first `position` writes of the key. */
  setPosition(key: number, replica: ReplicaId, position: number): void {
    if (position === unknownPosition) this.#widenRows();
    const [rows, links] = [this.#rows, this.#links];
    const row = key * this.#rowWords;
    let link = rows[row + oldest]!;
    for (let passed = rows[row + dropped]! + 1; passed < position; passed++) link = links[link + next]!;
    rows.set([position, link], row + replicaWords + 2 * replica);
  }

  /**
   * Records each write as the replica's next one of its key, and enters the positions of the reads. Returns the writes that
   * another replica executed in place of these. Unless `gone` is null, drops the writes that no other replica needs any more.
   */
  advance(replica: ReplicaId, accesses: Accesses, gone: ReplicaSet | null): OtherWrite[] {
    const { count: length, keys, kinds, clients, sequences, readRows, readPositions } = accesses;
    if ((this.#accesses += length) > maxNarrow) this.#widenRows();
    while (4 * linkWords * (this.#used + length) > 3 * this.#links.length) this.#widen();
    const rows = this.#rows;
    const links = this.#links;
    const rowWords = this.#rowWords;
    const { read } = accessKind;
    const differences: OtherWrite[] = [];
    let reads = 0;
    for (let i = 0; i < length; i++) {
      const row = keys[i]! * rowWords;
      const own = row + replicaWords + 2 * replica;
      const position = rows[own]!;
      if ((kinds[i]! & read) !== 0) {
        readRows[reads] = i;
        readPositions[reads] = position;
        if (position >= 0) reads++;
        continue;
      }
      const ahead = position - rows[row + dropped]!;
      rows[own] = position + 1;
      // The write may have been dropped if the replica is gone.
      if (ahead < 0) {
        if (position === unknownPosition && holds(links, rows[row + oldest]!, clients[i]!, sequences[i]!))
          this.setPosition(keys[i]!, replica, rows[row + dropped]! + 1);
        continue;
      }
      const last = rows[own + 1]! | 0;
      let link = ahead === 0 ? rows[row + oldest]! | 0 : links[last + next]!;
      const isNew = link === none;
      if (isNew) {
        link = this.#newLink(links, clients[i]! * 32 + replica, sequences[i]!);
        if (ahead === 0) rows[row + oldest] = link;
        else links[last + next] = link;
        rows[row + count]!++;
      } else if (!holds(links, link, clients[i]!, sequences[i]!))
        differences.push({ row: i, write: this.#writeAt(link, position) });
      rows[own + 1] = link;
      // Links are freed when the order grows, and periodically while a replica catches up.
      if (gone !== null && (isNew || (position & 63) === 63)) this.#dropPassed(rows, links, row, gone);
    }
    accesses.readCount = reads;
    return differences;
  }

  /** Drops the links before that of the last write which every replica has executed. */
  #dropPassed(rows: Rows, links: Int32Array, row: number, gone: ReplicaSet): void {
    const writes = rows[row + count]!;
    let passed = writes;
    for (let replica = this.#replicas - 1; replica >= 0; replica--) {
      const position = rows[row + replicaWords + 2 * replica]!;
      passed = Math.min(
        passed,
        gone !== 0 && hasReplica(gone, replica) ? Math.max(position, writes - grace) : position,
      );
    }
    for (let link = rows[row + oldest]! | 0; rows[row + dropped]! + 1 < passed;) {
      const following = links[link + next]!;
      rows[row + dropped]!++;
      links[link + next] = unused;
      this.#used--;
      rows[row + oldest] = link = following;
    }
  }

  #writeAt(link: number, position: number): Write {
    const word = this.#links[link + who]!;
    return { client: word >>> 5, sequence: this.#links[link + sequenceAt]! >>> 0, by: word & 31, position };
  }

  #newLink(links: Int32Array, word: number, sequence: number): number {
    this.#used++;
    let link = this.#cursor;
    do link = link + linkWords === links.length ? linkWords : link + linkWords;
    while (links[link + next] !== unused);
    this.#cursor = link;
    links[link + who] = word;
    links[link + sequenceAt] = sequence;
    links[link + next] = none;
    return link;
  }

  #widenRows(): void {
    if (this.#rows instanceof Int32Array) this.#rows = new Float64Array(this.#rows);
  }

  #widen(): void {
    const links = new Int32Array(2 * this.#links.length).fill(unused);
    links.set(this.#links);
    this.#links = links;
  }
}
