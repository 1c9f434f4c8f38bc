/**
 * Keeps the answers to the most recent calls that had an idempotency key. Eviction depends only on their number and
 * size, never on time, so all replicas evict the same ones.
 */
import { bytes, struct, text, type Infer } from "../../../sdk/core/codec.ts";
import { TrimmedArray } from "../../../sdk/core/trimmed-array.ts";
import { overhead, serviceLimits } from "./calls.ts";

export const cachedAnswer = struct({ key: text, digest: text, answer: bytes });
type CachedAnswer = Infer<typeof cachedAnswer>;

export class IdempotencyCache {
  readonly #byKey = new Map<string, CachedAnswer>();
  readonly #inOrder = new TrimmedArray<CachedAnswer>(({ key, answer }) => overhead + key.length + answer.length);

  /** All entries, from the oldest to the newest. */
  get all(): CachedAnswer[] {
    return this.#inOrder.slice(0);
  }

  of(key: string): CachedAnswer | undefined {
    return this.#byKey.get(key);
  }

  add(added: CachedAnswer): void {
    const inOrder = this.#inOrder;
    this.#byKey.set(added.key, added);
    inOrder.push(added);
    while (this.#byKey.size > serviceLimits.kept || inOrder.weight > serviceLimits.keptBytes) {
      this.#byKey.delete(inOrder.at(inOrder.start)!.key);
      inOrder.trim(inOrder.start + 1);
    }
  }
}
