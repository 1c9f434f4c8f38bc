/** Checks the sessions that replicas keep for gateways. A renewal is ordered with all commands, so all must have the same ones after it. */
import { firstSequenceOf, keptGenerations, valueBytesOf } from "../engine/generations.ts";
import type { LatestRequest } from "../engine/sessions.ts";

export class KeptSessions {
  /** The state of the first replica that has executed each renewal. */
  readonly #states = new Map<string, ReadonlySet<string>>();

  /** Returns the violation, if any. `renewal` identifies the request. */
  renewed(renewal: string, generation: number, kept: readonly LatestRequest[]): string | null {
    const outdated = kept.find(({ sequence }) => sequence < firstSequenceOf(generation + 1 - keptGenerations));
    if (outdated !== undefined) return `in generation ${generation}, the expired ${textOf(outdated)} is still kept`;
    const state = new Set([`generation ${generation}`, ...kept.map(textOf)]);
    if (!this.#states.has(renewal)) this.#states.set(renewal, state);
    const [difference] = state.symmetricDifference(this.#states.get(renewal)!);
    return difference === undefined ? null : `after the renewal ${renewal}, only some replicas have ${difference}`;
  }
}

const textOf = ({ client, sequence, result }: LatestRequest): string =>
  `request ${client}.${sequence} with a reply of ${valueBytesOf(result)} bytes`;
