/** Takes in frames of encoded requests. Most requests are copied into a batch without being decoded. */
import type { Reader } from "../../sdk/core/bytes.ts";
import type { Micros } from "../../sdk/core/ids.ts";
import { readOperation } from "../../sdk/core/operation.ts";
import type { Batch } from "./batch.ts";
import type { Batcher } from "./batcher.ts";
import type { Observer } from "./host.ts";
import type { PendingReads } from "./pending-reads.ts";
import { ordinaryRun, RequestTable } from "../../sdk/core/request-table.ts";
import { readRequest, RequestHeader, type Request } from "../../sdk/core/request.ts";
import type { RequestExecutor } from "./shard.ts";

interface Decoded {
  request(request: Request, now: Micros): void;
}

/** All replicas of a thread share one table, because each is done with it before another one takes a step. */
const table = new RequestTable();

export class Intake {
  readonly #executor: RequestExecutor;
  readonly #batcher: Batcher;
  readonly #reads: PendingReads;
  readonly #decoded: Decoded;
  readonly #observer: Observer;
  readonly #propose: (batch: Batch) => void;
  readonly #header = new RequestHeader();

  /** `decoded` gets the requests with options that need decoding, and `propose` gets each batch that becomes full. */
  constructor(
    executor: RequestExecutor,
    batcher: Batcher,
    reads: PendingReads,
    decoded: Decoded,
    observer: Observer,
    propose: (batch: Batch) => void,
  ) {
    this.#executor = executor;
    this.#batcher = batcher;
    this.#reads = reads;
    this.#decoded = decoded;
    this.#observer = observer;
    this.#propose = propose;
  }

  /** Takes all requests that are left in `reader`, and returns their number. Throws a `DecodeError`. */
  take(reader: Reader, now: Micros): number {
    let requests = 0;
    while (!reader.done) {
      if (table.read(reader) && (table.count = this.#executor.unexecuted(table)) > 0) {
        this.#observer.reached?.("table of requests taken in");
        requests += table.count;
        reader.position = table.end;
        this.#batcher.addTable(table, now, this.#propose);
      } else for (let left = ordinaryRun; left > 0 && !reader.done; left--, requests++) this.#takeNext(reader, now);
    }
    return requests;
  }

  #takeNext(reader: Reader, now: Micros): void {
    const start = reader.position;
    const header = this.#header;
    if (!header.read(reader)) {
      const path = header.readPathOfGet(reader);
      if (path !== null && this.#reads.serves(path)) return this.#reads.addEncodedGet(path, reader, start, now);
      reader.position = start;
      return this.#decoded.request(readRequest(reader), now);
    }
    if (this.#executor.answerRetry(header.client, header.sequence)) return void readOperation(reader);
    const batch = this.#batcher.addEncoded(reader, start, now);
    if (batch.full) this.#propose(batch);
  }
}
