/**
 * The clients' timeout up to revision 7, which only replays of saved cases use. It was fixed, except that it grew where
 * bandwidth was limited, because a request might wait there behind all the others.
 */
import type { Micros } from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import { replyBytes } from "../../sdk/core/replies.ts";
import { requestBytes, type Request } from "../../sdk/core/request.ts";
import type { Retries } from "../../cluster/client/retries.ts";
import { microsPerCardByte } from "./card.ts";
import { behaviourOf } from "./revisions.ts";
import type { World } from "./world.ts";

/** This is the weight of the latest operation in the mean size. */
const gain = 1 / 16;

export class FormerRetries implements Retries {
  readonly followsAnswers = false;
  readonly #clients: number;
  /** The µs that one byte takes on the narrowest link, or 0 if bandwidth is unlimited. */
  readonly #perByte: number;
  /** This is the mean size of a request with its reply. */
  #bytes: number | null = null;

  /** Saved cases have a closed loop, so each of the `clients` has one request open. */
  constructor(settings: World["settings"], clients: number) {
    const { topology, nicMbps, replicas } = settings;
    const onLinks = 8 / Math.min(...(topology.mbps ?? []).flatMap((row, from) => row.toSpliced(from, 1)));
    // A request may pass one card several times, because a leader sends it to each follower.
    const onCards = nicMbps ? microsPerCardByte(nicMbps) * replicas : 0;
    this.#clients = clients;
    this.#perByte = behaviourOf(settings).shapesClients ? Math.max(onLinks, onCards) : 0;
  }

  remaining(): Micros {
    return 0;
  }

  replied(): void {}

  completed(request: Request, result: OperationResult): void {
    const bytes = requestBytes(request) + replyBytes({ client: request.client, sequence: request.sequence, result });
    this.#bytes = gain * bytes + (1 - gain) * (this.#bytes ?? bytes);
  }

  /** Returns twice the time that the link needs for this many attempts at each open request. */
  margin(request: Request, attempts: number): Micros {
    return Math.round(2 * attempts * this.#clients * Math.max(requestBytes(request), this.#bytes ?? 0) * this.#perByte);
  }
}
