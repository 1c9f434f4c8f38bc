import { hasReplica, type ReplicaId, type ReplicaSet } from "../core/ids.ts";

/** A request that wrote a key, and for the message, the replica that executed it first. */
export interface Write {
  readonly client: number;
  readonly sequence: number;
  readonly by: ReplicaId;
  /** Writes of the key before it. */
  readonly position: number;
}

/**
 * A link is a stretch: writes of one client in a row, with consecutive sequence numbers. Its words: client × 32 + first
 * replica; the first sequence number; how many writes; where the key's next link begins.
 */
const [who, first, writes, next, linkWords] = [0, 1, 2, 3, 4];
/** No link begins here. */
const none = 0;

/**
 * Words of a key's row: its oldest link, the writes that were dropped before that one, and all its writes. Then three for
 * each replica: its position, the link of the write that it executed last, and how many writes of that link it lacks.
 */
const [oldest, dropped, count, replicaWords] = [0, 1, 2, 3];

/** Writes of a key that stay for a replica that is gone, because its last reports may still come. */
const grace = 64;

/**
 * The order of each key's writes, and how far each replica is in it. Keys are numbers from 0 on. An order is a linked
 * list in flat memory, and a link that every replica has passed serves the next write: so the judge of a healthy run
 * stays in the cache.
 */
export class WriteOrders {
  readonly #replicas: number;
  readonly #rowWords: number;
  #rows = new Float64Array(0);
  #keys = 0;
  #links = new Uint32Array(16 * linkWords);
  #used = linkWords;
  /** The first of a list of links that were dropped. */
  #free = none;

  constructor(replicas: number) {
    this.#replicas = replicas;
    this.#rowWords = replicaWords + 3 * replicas;
  }

  get keys(): number {
    return this.#keys;
  }

  /** Answers its number. */
  addKey(): number {
    if (this.#keys * this.#rowWords === this.#rows.length) {
      const rows = new Float64Array(2 * (this.#keys + 4) * this.#rowWords);
      rows.set(this.#rows);
      this.#rows = rows;
    }
    return this.#keys++;
  }

  /** How many writes of the key the replica has executed. */
  position(key: number, replica: ReplicaId): number {
    return this.#rows[key * this.#rowWords + replicaWords + 3 * replica]!;
  }

  /** The writes of the key that any replica has executed. */
  count(key: number): number {
    return this.#rows[key * this.#rowWords + count]!;
  }

  /**
   * The first write from position `from` on that `matches`, of those that are kept: at least all that a replica lacks
   * which is not gone, and one more.
   */
  find(key: number, from: number, matches: (client: number, sequence: number) => boolean): Write | null {
    const links = this.#links;
    let position = this.#rows[key * this.#rowWords + dropped]!;
    for (let link = this.#rows[key * this.#rowWords + oldest]!; link !== none; link = links[link + next]!) {
      for (let i = Math.max(0, from - position); i < links[link + writes]!; i++)
        if (matches(links[link + who]! >>> 5, links[link + first]! + i)) return this.#writeAt(link, i, position + i);
      position += links[link + writes]!;
    }
    return null;
  }

  /** The replica has the first so many writes of the key. */
  place(key: number, replica: ReplicaId, position: number): void {
    const [rows, links] = [this.#rows, this.#links];
    const row = key * this.#rowWords;
    let link = rows[row + oldest]!;
    let end = rows[row + dropped]! + links[link + writes]!;
    for (; end < position; end += links[link + writes]!) link = links[link + next]!;
    rows.set([position, link, end - position], row + replicaWords + 3 * replica);
  }

  /**
   * The replica executes so many requests of the client, from `sequence` on, as its next writes of the key. Answers the
   * first other write that stands in the place of one of them.
   */
  advance(key: number, replica: ReplicaId, client: number, sequence: number, requests: number): Write | null {
    const rows = this.#rows;
    const row = key * this.#rowWords;
    const own = row + replicaWords + 3 * replica;
    const position = rows[own]!;
    const ahead = position - rows[row + dropped]!;
    rows[own] = position + requests;
    let link = ahead > 0 ? rows[own + 1]! | 0 : none;
    let lacking = ahead > 0 ? rows[own + 2]! | 0 : 0;
    let other: Write | null = null;
    // Of one that is gone, the others may have passed some long ago.
    for (let done = ahead < 0 ? -ahead : 0; done < requests;) {
      if (lacking === 0) {
        const following = link === none ? rows[row + oldest]! | 0 : this.#links[link + next]!;
        link = following || this.#append(row, link, client * 32 + replica, sequence + done, requests - done);
        lacking = this.#links[link + writes]!;
      }
      const links = this.#links;
      const passed = links[link + writes]! - lacking;
      if (links[link + who]! >>> 5 !== client || links[link + first]! + passed !== sequence + done)
        other ??= this.#writeAt(link, passed, position + done);
      const taken = Math.min(lacking, requests - done);
      lacking -= taken;
      done += taken;
    }
    rows[own + 1] = link;
    rows[own + 2] = lacking;
    return other;
  }

  /**
   * `advance` by one write, if that begins the next link, as it mostly does for all replicas but the first. False:
   * nothing has changed. Every 64th write is left to `advance`, because the ledger drops links only there.
   */
  follow(key: number, replica: ReplicaId, client: number, sequence: number): boolean {
    const rows = this.#rows;
    const links = this.#links;
    const row = key * this.#rowWords;
    const own = row + replicaWords + 3 * replica;
    const position = rows[own]!;
    if (rows[own + 2] !== 0 || position <= rows[row + dropped]! || (position & 63) === 63) return false;
    const link = links[(rows[own + 1]! | 0) + next]!;
    if (link === none || links[link + who]! >>> 5 !== client || links[link + first] !== sequence) return false;
    rows[own] = position + 1;
    rows[own + 1] = link;
    rows[own + 2] = links[link + writes]! - 1;
    return true;
  }

  /** The links before that of the last write which every replica has executed. */
  dropPassed(key: number, gone: ReplicaSet): void {
    const rows = this.#rows;
    const links = this.#links;
    const row = key * this.#rowWords;
    let passed = rows[row + count]!;
    for (let replica = 0; replica < this.#replicas; replica++) {
      const position = rows[row + replicaWords + 3 * replica]!;
      const counted = hasReplica(gone, replica) ? Math.max(position, rows[row + count]! - grace) : position;
      if (counted < passed) passed = counted;
    }
    for (let link = rows[row + oldest]! | 0; rows[row + dropped]! + links[link + writes]! < passed;) {
      const following = links[link + next]!;
      rows[row + dropped]! += links[link + writes]!;
      links[link + next] = this.#free;
      this.#free = link;
      rows[row + oldest] = link = following;
    }
  }

  #writeAt(link: number, offset: number, position: number): Write {
    const word = this.#links[link + who]!;
    return { client: word >>> 5, sequence: this.#links[link + first]! + offset, by: word & 31, position };
  }

  #append(row: number, last: number, word: number, sequence: number, requests: number): number {
    let link = this.#free;
    if (link !== none) this.#free = this.#links[link + next]!;
    else {
      if (this.#used === this.#links.length) this.#widen();
      link = this.#used;
      this.#used += linkWords;
    }
    const links = this.#links;
    links[link + who] = word;
    links[link + first] = sequence;
    links[link + writes] = requests;
    links[link + next] = none;
    if (last === none) this.#rows[row + oldest] = link;
    else links[last + next] = link;
    this.#rows[row + count]! += requests;
    return link;
  }

  #widen(): void {
    const links = new Uint32Array(2 * this.#links.length);
    links.set(this.#links);
    this.#links = links;
  }
}
