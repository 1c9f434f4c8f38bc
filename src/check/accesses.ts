/** These are the bits of an access's kind. `further` marks the keys of a request after its first. */
export const accessKind = { read: 1, further: 2 } as const;

const maxRows = 256;

/**
 * A table of the keys that one replica has read and written, in the order of execution. Each part of the ledger handles a
 * whole table in one loop, which takes less than half the time of a call for each row.
 */
export class Accesses {
  count = 0;
  /** These are the ledger's numbers of the keys. */
  readonly keys = new Int32Array(maxRows);
  readonly kinds = new Int32Array(maxRows);
  readonly clients = new Int32Array(maxRows);
  /** Sequence numbers from 2³¹ on are negative here. */
  readonly sequences = new Int32Array(maxRows);
  /** `WriteOrders` enters the rows of the reads, and how many writes of its key preceded each, modulo 2³². */
  readCount = 0;
  readonly readRows = new Int32Array(maxRows);
  readonly readPositions = new Int32Array(maxRows);

  /** Replaces the contents by one row. */
  only(key: number, kind: number, client: number, sequence: number): this {
    this.count = 1;
    this.keys[0] = key;
    this.kinds[0] = kind;
    this.clients[0] = client;
    this.sequences[0] = sequence;
    return this;
  }
}
