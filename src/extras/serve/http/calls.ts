/** Turns a write request into a call of the service, and the call's answer into headers or a `Refusal`. */
import { hash } from "node:crypto";
import { z } from "zod";
import { mebibyte } from "../../../sdk/core/option.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { encode } from "../../../sdk/core/codec.ts";
import {
  serviceLimits,
  unversionedCall,
  type Answer,
  type Condition,
  type Step,
} from "../../../cluster/machines/service/calls.ts";
import { revisionOf, type Position } from "../gateway/cursor.ts";
import type { Store } from "../gateway/store.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { bytesIn, type BodyBudget } from "./body-budget.ts";
import { cursorHeaders } from "./openapi.ts";
import { foreignTags } from "./preconditions.ts";
import { entryOf, keyOf, replica, valueTooLarge } from "./shapes.ts";

type Done = Extract<Answer, { type: "done" }>;

const longestIdempotencyKey = 200;

export const setCursorHeaders = (c: Context, store: Store, position: Position): void => {
  c.header("Paxbench-Revision", String(revisionOf(position)));
  c.header("Paxbench-Cursor", store.textOf(position));
};

/** The part of a route's definition that all writing routes share. */
export const writing = {
  role: "write",
  query: { replica },
  headers: {
    "Idempotency-Key": z.string().optional().describe("The same request with the same key takes effect once."),
  },
  answerHeaders: [...cursorHeaders, "Idempotent-Replayed"],
  refusals: [
    "conflict",
    "condition-failed",
    "too-large",
    "idempotency-key-reused",
    "unavailable",
    "outcome-unknown",
    "store-full",
  ],
} as const;

/**
 * The digest distinguishes a retry from another request with the same idempotency key. `isSameDigest` explains its
 * version.
 */
export const digestOf = (conditions: readonly Condition[], steps: readonly Step[]): string =>
  `1:${hash("sha256", encode(unversionedCall, { idempotency: null, conditions, steps }), "base64").slice(0, 22)}`;

/** Applies the steps atomically if the conditions hold. `first` is the replica to try first. Throws a `Refusal`. */
export const submit = async (
  c: Context,
  { store, bodyBudget }: { readonly store: Store; readonly bodyBudget: BodyBudget },
  first: number | undefined,
  steps: readonly Step[],
  conditions: readonly Condition[] = [],
): Promise<Done> => {
  for (const each of [...conditions, ...steps]) {
    keyOf(each.key);
    if ("value" in each && (each.value?.length ?? 0) > serviceLimits.value) throw valueTooLarge(each.key);
  }
  const key = c.req.header("Idempotency-Key");
  if (key !== undefined && (key === "" || key.length > longestIdempotencyKey))
    throw new Refusal("bad-request", `Idempotency-Key: allowed: 1 to ${longestIdempotencyKey} characters`);
  const idempotency = key === undefined ? null : { key, digest: digestOf(conditions, steps) };
  const answer = await store.call({ idempotency, conditions, steps }, first);
  c.header("Paxbench-Replica", String(answer.replica));
  if ("revision" in answer) setCursorHeaders(c, store, answer.position);
  if ("repeated" in answer && answer.repeated) c.header("Idempotent-Replayed", "true");
  if (answer.type === "unmet") {
    bodyBudget.take(c, bytesIn([answer.found]));
    const foreign = foreignTags(c, answer.store, { found: entryOf(answer.found) });
    if (foreign !== null) throw foreign;
  }
  if (answer.type === "done")
    bodyBudget.take(
      c,
      bytesIn(answer.results),
      steps.some(({ type }) => type !== "get"),
    );
  return done(answer);
};

/** Returns the answer of a call that has succeeded, and throws a `Refusal` for any other. */
export const done = (answer: Answer): Done => {
  switch (answer.type) {
    case "done":
      return answer;
    case "unmet": {
      const message = `${excerpt(answer.found.key)} is not as expected, and nothing has changed; found has what it is`;
      throw new Refusal("condition-failed", message, { found: entryOf(answer.found) });
    }
    case "valueTooLarge":
      throw valueTooLarge(answer.key);
    case "callTooLarge":
      throw new Refusal("too-large", `a request writes and reads at most ${serviceLimits.values} bytes; split it`);
    case "notANumber":
      throw new Refusal("conflict", `${excerpt(answer.key)}: value and sum must be whole numbers of 64 bits; put one`);
    case "storeFull":
      throw new Refusal("store-full", `the store holds at most ${serviceLimits.store / mebibyte} MiB; delete keys`);
    case "keyReused":
      throw new Refusal("idempotency-key-reused", "another request had this Idempotency-Key; use a new one for each");
  }
};
