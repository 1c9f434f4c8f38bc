/** Checks the sessions that replicas keep for gateways. A renewal is ordered with all commands, so all must have the same ones after it. */
import { firstSequenceOf, keptGenerations, valueBytesOf } from "../engine/generations.ts";
import type { LatestRequest } from "../engine/sessions.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";

export class KeptSessions {
  /** The first replica that has executed each renewal, and its state. */
  readonly #states = new Map<string, { readonly by: ReplicaId; readonly state: ReadonlySet<string> }>();
  /** A gateway's client numbers have 15 digits, so messages number the clients in the order in which they were seen. */
  readonly #clients = new Map<number, number>();

  /** Returns the violation, if any. `renewal` identifies the request. */
  renewed(replica: ReplicaId, renewal: string, generation: number, kept: readonly LatestRequest[]): string | null {
    const outdated = kept.find(({ sequence }) => sequence < firstSequenceOf(generation + 1 - keptGenerations));
    if (outdated !== undefined) return `it still keeps ${this.#textOf(outdated)}, although that has expired`;
    const state = new Set([...kept.map((each) => this.#textOf(each)), `a session cleanup count of ${generation}`]);
    if (!this.#states.has(renewal)) this.#states.set(renewal, { by: replica, state });
    const first = this.#states.get(renewal)!;
    const [difference] = state.symmetricDifference(first.state);
    if (difference === undefined) return null;
    const other = first.by === replica ? "it had before its restart" : `replica ${first.by} had`;
    return (
      `after the same command, it has a different state than ${other}, so earlier commands were lost, replaced or reordered. ` +
      `The first difference is that it ${state.has(difference) ? "has" : "lacks"} ${difference}`
    );
  }

  #textOf({ client, sequence, result }: LatestRequest): string {
    if (!this.#clients.has(client)) this.#clients.set(client, this.#clients.size);
    const [generation, number] = [Math.floor(sequence / firstSequenceOf(1)), sequence % firstSequenceOf(1)];
    const sent = generation === 0 ? "" : ` (sent after session cleanup ${generation})`;
    return `a ${valueBytesOf(result)}-byte reply to request ${number} of client ${this.#clients.get(client)}${sent}`;
  }
}
