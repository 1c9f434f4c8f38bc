/** Splits a call into one part for each of its ranges, and joins their replies into the one that a single store would give. */
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { serviceLimits, type Call, type Entry, type Reply } from "../../../cluster/machines/service/calls.ts";
import { holds } from "../../../cluster/machines/service/draft.ts";
import { verdicts, type Span } from "../../../cluster/machines/service/phases.ts";
import type { KeyQuery } from "../../../cluster/machines/service/state.ts";
import { Refusal } from "../refusal.ts";
import { revisionOf, type Position } from "./cursor.ts";

export interface Part {
  readonly range: RangeId;
  readonly call: Call;
  /** A listing locks these keys, present or not. */
  readonly span?: Span;
}

/** `position` has the cursors of the ranges that the reply describes, and its `revision` is their sum. */
export type Outcome = Reply & { readonly position: Position };

/** The parts' replies, by range. */
export type Replies = ReadonlyMap<RangeId, Reply>;

export const outcomeOf = (range: RangeId, reply: Reply): Outcome => ({
  ...reply,
  position: new Map("revision" in reply ? [[range, reply]] : []),
});

/** Returns a part that locks the keys of a query. */
export const readingPart = (range: RangeId, query: KeyQuery): Part => {
  const steps = query.type === "get" ? query.keys.map((key) => ({ type: "get", key }) as const) : [];
  return { range, call: { idempotency: null, conditions: [], steps }, ...(query.type === "range" && { span: query }) };
};

export class SplitCall {
  /** The parts are in the order of their ranges. Each has the idempotency key of the whole. */
  readonly parts: readonly Part[];
  readonly whole: Call;
  readonly #rangeOf: (key: string) => RangeId;

  /** `identify` returns the identity to propose for the store of a range. */
  constructor(whole: Call, rangeOf: (key: string) => RangeId, identify: (range: RangeId) => number) {
    const conditions = Map.groupBy(whole.conditions, ({ key }) => rangeOf(key));
    const steps = Map.groupBy(whole.steps, ({ key }) => rangeOf(key));
    this.whole = whole;
    this.#rangeOf = rangeOf;
    this.parts = [...new Set([...conditions.keys(), ...steps.keys()])]
      .sort((a, b) => a - b)
      .map((range) => ({
        range,
        call: {
          ...whole,
          store: identify(range),
          conditions: conditions.get(range) ?? [],
          steps: steps.get(range) ?? [],
        },
      }));
  }

  verdictOn(votes: Replies): number {
    if (votes.values().some(isRepeated)) return verdicts.skip;
    const { type } = this.join(votes);
    if (type === "done") return verdicts.apply;
    return type === "unmet" && this.whole.idempotency !== null ? verdicts.unmet : verdicts.skip;
  }

  /** Throws a `Refusal` if the call was applied before, and some range has since forgotten its answer. */
  join(all: Replies): Outcome {
    const reused = [...all].find(([, { type }]) => type === "keyReused");
    if (reused !== undefined) return outcomeOf(...reused);
    // Each range evicts idempotency keys at its own pace. While any of them knows the call, the new votes do not count.
    const repeated = all.values().some(isRepeated);
    const replies = new Map([...all].filter(([, reply]) => isRepeated(reply) === repeated));
    const refusal = this.#firstRefusal(replies);
    if (refusal !== undefined) return outcomeOf(refusal, replies.get(refusal)!);
    if (replies.size < this.parts.length)
      throw new Refusal(
        "gone",
        "the request with this Idempotency-Key has taken effect, but its reply was discarded; read the keys instead",
      );
    const position = replies as ReadonlyMap<RangeId, Reply & { readonly type: "done" }>;
    const unused = new Map(Array.from(position, ([range, { results }]) => [range, results.values()]));
    const results = this.whole.steps.map(({ key }): Entry => unused.get(this.#rangeOf(key))!.next().value!);
    if (results.reduce((sum, { value }) => sum + (value?.length ?? 0), 0) > serviceLimits.values)
      return { type: "callTooLarge", store: 0, position: new Map() };
    return { type: "done", revision: revisionOf(position), repeated, results, store: 0, position };
  }

  /** Returns the range of the first condition that has failed, or else of a step that was refused. */
  #firstRefusal(replies: Replies): RangeId | undefined {
    const first =
      this.whole.conditions.find((condition) => {
        const reply = replies.get(this.#rangeOf(condition.key));
        return (
          reply?.type === "unmet" && reply.found.key === condition.key && !holds(condition, reply.found, reply.store)
        );
      }) ??
      this.whole.steps.find(({ key }) => {
        const reply = replies.get(this.#rangeOf(key));
        return reply !== undefined && "key" in reply && reply.key === key;
      });
    return first === undefined ? [...replies].find(([, { type }]) => type !== "done")?.[0] : this.#rangeOf(first.key);
  }
}

const isRepeated = (reply: Reply): boolean => "repeated" in reply && reply.repeated;
