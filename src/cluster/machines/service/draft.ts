/**
 * Computes the effects of a call's steps without applying them, so that a call takes effect either completely or not at
 * all.
 */
import { matches, overhead, serviceLimits } from "./calls.ts";
import type { Answer, Change, Condition, Entry, Step } from "./calls.ts";

const encoder = new TextEncoder();
const decoder = new TextDecoder();
const nothing = new Uint8Array(0);

/** Returns how much of `serviceLimits.store` the entry uses. */
export const storedSizeOf = ({ key, value }: Entry): number =>
  value === null ? 0 : overhead + key.length + value.length;

export const holds = (condition: Condition, { value, revision }: Entry, store: number): boolean => {
  if ("cursors" in condition) {
    const isListed = value !== null && condition.cursors.some((each) => matches(each, { revision, store }));
    return isListed === (condition.type === "oneOf");
  }
  if (condition.type === "present") return value !== null;
  if (condition.type === "revision") return revision === condition.revision;
  if (value === null || condition.value === null) return value === condition.value;
  return Buffer.compare(value, condition.value) === 0;
};

export class Draft {
  readonly changes: Change[] = [];
  readonly results: Entry[] = [];
  /** The number of bytes by which the store would grow. */
  growth = 0;
  readonly #stored: (key: string) => Entry;
  readonly #written = new Map<string, Entry>();
  #revision: number;
  #writtenBytes = 0;
  #answeredBytes = 0;

  constructor(revision: number, stored: (key: string) => Entry) {
    this.#revision = revision;
    this.#stored = stored;
  }

  /** Adds a step. Returns the answer that refuses the call, or null if the step is allowed. */
  take(step: Step): Answer | null {
    const refusal = this.#take(step, this.#written.get(step.key) ?? this.#stored(step.key));
    const isTooLarge = Math.max(this.#writtenBytes, this.#answeredBytes) > serviceLimits.values;
    return refusal ?? (isTooLarge ? { type: "callTooLarge" } : null);
  }

  #take(step: Step, before: Entry): Answer | null {
    const { key } = step;
    switch (step.type) {
      case "get":
        return this.#answer(before);
      case "put":
        return this.#put(before, new Uint8Array(step.value), null);
      case "swap":
        return this.#put(before, new Uint8Array(step.value), before.value);
      case "append":
        return this.#put(before, joined(before.value ?? nothing, step.value), null);
      case "increment": {
        const sum = sumOf(before.value, step.by);
        return sum === null ? { type: "notANumber", key } : this.#put(before, sum, sum);
      }
      case "delete":
        if (before.value === null) return this.#answer(before);
        this.#written.set(key, { key, value: null, revision: 0 });
        this.growth -= storedSizeOf(before);
        this.changes.push({ type: "delete", revision: ++this.#revision, key });
        return this.#answer({ key, value: null, revision: this.#revision });
      case "publish":
        return this.#change("message", key, new Uint8Array(step.value), null);
    }
  }

  /** `value` must own its buffer, because it may be kept for ever. */
  #put(before: Entry, value: Uint8Array, answered: Uint8Array | null): Answer | null {
    const after = { key: before.key, value, revision: this.#revision + 1 };
    this.#written.set(before.key, after);
    this.growth += storedSizeOf(after) - storedSizeOf(before);
    return this.#change("put", before.key, value, answered);
  }

  #change(type: "put" | "message", key: string, value: Uint8Array, answered: Uint8Array | null): Answer | null {
    if (value.length > serviceLimits.value) return { type: "valueTooLarge", key };
    this.#writtenBytes += value.length;
    this.changes.push({ type, revision: ++this.#revision, key, value });
    return this.#answer({ key, value: answered, revision: this.#revision });
  }

  #answer(result: Entry): null {
    this.#answeredBytes += result.value?.length ?? 0;
    this.results.push(result);
    return null;
  }
}

const joined = (first: Uint8Array, second: Uint8Array): Uint8Array => {
  const both = new Uint8Array(first.length + second.length);
  both.set(first);
  both.set(second, first.length);
  return both;
};

/** Returns null unless the value is an integer and the sum fits into 64 bits. An absent value counts as 0. */
const sumOf = (value: Uint8Array | null, by: string): Uint8Array | null => {
  const digits = value === null ? "0" : decoder.decode(value).trim();
  if (!/^-?\d{1,19}$/.test(digits)) return null;
  const sum = BigInt(digits) + BigInt(by);
  return BigInt.asIntN(64, sum) === sum ? encoder.encode(String(sum)) : null;
};
