import { hasReplica, type ReplicaId, type ReplicaSet } from "../core/ids.ts";

/** A request that wrote a key, and for the message, the replica that executed it first. */
export interface Write {
  readonly client: number;
  readonly sequence: number;
  readonly by: ReplicaId;
}

/** Words of a link: client × 32 + first replica; sequence; where the link of the key's next write begins. */
const linkWords = 3;
/** No link begins here. */
const none = 0;

/**
 * Words of a key's row: its oldest link, the writes that were dropped before that one, and all its writes. Then two for
 * each replica: its position, and the link of the write that it executed last.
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
  readonly #keepAll: boolean;
  #rows = new Float64Array(0);
  #keys = 0;
  #links = new Uint32Array(16 * linkWords);
  #used = linkWords;
  /** The first of a list of links that were dropped. */
  #free = none;

  constructor(replicas: number, keepAll: boolean) {
    this.#replicas = replicas;
    this.#rowWords = replicaWords + 2 * replicas;
    this.#keepAll = keepAll;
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
    return this.#rows[key * this.#rowWords + replicaWords + 2 * replica]!;
  }

  /** The writes of the key that any replica has executed. */
  count(key: number): number {
    return this.#rows[key * this.#rowWords + count]!;
  }

  /** The last writes of the key, in order: at least those that a replica lacks which is not gone, and one more. */
  kept(key: number): Write[] {
    const writes: Write[] = [];
    for (let link = this.#rows[key * this.#rowWords + oldest]!; link !== none; link = this.#links[link + 2]!)
      writes.push(this.#writeAt(link));
    return writes;
  }

  /** The replica has the first so many writes of the key. */
  place(key: number, replica: ReplicaId, position: number): void {
    const rows = this.#rows;
    const row = key * this.#rowWords;
    let link = rows[row + oldest]!;
    for (let passed = rows[row + dropped]! + 1; passed < position; passed++) link = this.#links[link + 2]!;
    rows[row + replicaWords + 2 * replica] = position;
    rows[row + replicaWords + 2 * replica + 1] = link;
  }

  /** The replica executes this request as its next write of the key. Answers another one if that stands there. */
  advance(key: number, replica: ReplicaId, client: number, sequence: number, gone: ReplicaSet): Write | null {
    const rows = this.#rows;
    const row = key * this.#rowWords;
    const own = row + replicaWords + 2 * replica;
    const ahead = rows[own]!++ - rows[row + dropped]!;
    if (ahead < 0) return null; // of one that is gone: the others passed it long ago
    const before = rows[own + 1]! | 0;
    let link = ahead === 0 ? rows[row + oldest]! | 0 : this.#links[before + 2]!;
    let other: Write | null = null;
    if (link === none) {
      link = this.#newLink(client * 32 + replica, sequence);
      rows[row + count]!++;
      if (ahead === 0) rows[row + oldest] = link;
      else this.#links[before + 2] = link;
    } else if (this.#links[link]! >>> 5 !== client || this.#links[link + 1] !== sequence) other = this.#writeAt(link);
    rows[own + 1] = link;
    if (!this.#keepAll) this.#drop(row, gone);
    return other;
  }

  #writeAt(link: number): Write {
    const links = this.#links;
    return { client: links[link]! >>> 5, sequence: links[link + 1]!, by: links[link]! & 31 };
  }

  #newLink(first: number, sequence: number): number {
    let link = this.#free;
    if (link !== none) this.#free = this.#links[link + 2]!;
    else {
      if (this.#used === this.#links.length) this.#widen();
      link = this.#used;
      this.#used += linkWords;
    }
    const links = this.#links;
    links[link] = first;
    links[link + 1] = sequence;
    links[link + 2] = none;
    return link;
  }

  #widen(): void {
    const links = new Uint32Array(2 * this.#links.length);
    links.set(this.#links);
    this.#links = links;
  }

  /** All before the last write that every replica has executed. */
  #drop(row: number, gone: ReplicaSet): void {
    const rows = this.#rows;
    let passed = rows[row + count]!;
    for (let replica = 0; replica < this.#replicas; replica++) {
      const position = rows[row + replicaWords + 2 * replica]!;
      const counted = hasReplica(gone, replica) ? Math.max(position, rows[row + count]! - grace) : position;
      if (counted < passed) passed = counted;
    }
    while (rows[row + dropped]! + 1 < passed) {
      const link = rows[row + oldest]! | 0;
      rows[row + oldest] = this.#links[link + 2]!;
      rows[row + dropped]!++;
      this.#links[link + 2] = this.#free;
      this.#free = link;
    }
  }
}
