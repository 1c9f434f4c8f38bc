/**
 * Lengthens the clients' timeouts where bandwidth is limited. A request may wait there behind all the others, and repeating it
 * would only lengthen that queue. Doubling every timeout would prevent this too, but clients would then notice the end of an
 * outage late, and a run would measure them instead of the protocol.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import { replyBytes } from "../../sdk/core/replies.ts";
import { requestBytes, type Request } from "../../sdk/core/request.ts";

/** This is the weight of the latest operation in the mean size. */
const gain = 1 / 16;

export class Backoff {
  readonly #perByte: number;
  /** This is the mean size of a request with its reply. */
  #bytes: number | null = null;

  /** `perByte` is the µs that one byte takes on the narrowest link. */
  constructor(perByte: number) {
    this.#perByte = perByte;
  }

  completed(request: Request, result: OperationResult): void {
    const bytes = requestBytes(request) + replyBytes({ client: request.client, sequence: request.sequence, result });
    this.#bytes = gain * bytes + (1 - gain) * (this.#bytes ?? bytes);
  }

  /** Returns twice the time that the link needs for this many attempts at each open request, so repeats take at most half of it. */
  delay(request: Request, attempts: number, open: number): Micros {
    return Math.round(2 * attempts * open * Math.max(requestBytes(request), this.#bytes ?? 0) * this.#perByte);
  }
}
