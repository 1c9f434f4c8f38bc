/** The routes that change the store. */
import { z } from "zod";
import type { Condition, Entry, Step } from "../../../cluster/machines/service/calls.ts";
import { fields } from "../../../sdk/text/shaped.ts";
import type { Store } from "../gateway/store.ts";
import type { Context } from "./api.ts";
import { submit, writing } from "./calls.ts";
import { conditionalHeaders, preconditionsOf } from "./preconditions.ts";
import type { HttpServer } from "./server.ts";
import { bytesOf, entry, entryOf, keyField as key, revision, value, valueOf } from "./shapes.ts";

const maxSteps = 1000;

const by = z.number().int().default(1);
const written = z.object({ key, revision });

const total = revision.describe("The revision of the store afterwards, or the sum of those of the request's ranges.");

/** A retry is `gone` if only some of its ranges remember its Idempotency-Key. */
const acrossRanges = { refusals: [...writing.refusals, "gone"] } as const;

const condition = z.union([z.strictObject({ key, value: value.nullable() }), z.strictObject({ key, revision })], {
  error: "allowed: a key in quotes with its value, null if absent, or with its revision, 0 if absent",
});

const step = z.discriminatedUnion(
  "op",
  [
    fields({ op: z.enum(["get", "delete"]), key }),
    fields({ op: z.enum(["put", "append", "swap"]), key, value }),
    fields({ op: z.literal("increment"), key, by }),
    fields({ op: z.literal("publish"), topic: key, value }),
  ],
  { error: "allowed: get, put, delete, append, swap, increment, publish" },
);

const conditionOf = (given: z.infer<typeof condition>): Condition =>
  "revision" in given
    ? { type: "revision", ...given }
    : { type: "value", key: given.key, value: given.value === null ? null : bytesOf(given.value) };

const stepOf = (given: z.infer<typeof step>): Step => {
  if (given.op === "publish") return { type: "publish", key: given.topic, value: bytesOf(given.value) };
  if (given.op === "increment") return { type: "increment", key: given.key, by: String(given.by) };
  if ("value" in given) return { type: given.op, key: given.key, value: bytesOf(given.value) };
  return { type: given.op, key: given.key };
};

const writtenOf = (result: Entry): z.infer<typeof written> => ({ key: result.key, revision: result.revision });

export const addWrites = ({ api, bodyBudget }: HttpServer, store: Store): void => {
  const context = { store, bodyBudget };
  const headers = { ...writing.headers, ...conditionalHeaders };
  const ofKey = { ...writing, method: "post", headers } as const;
  const one = async (c: Context, first: number | undefined, only: Step, more: Condition[] = []): Promise<Entry> =>
    (await submit(c, context, first, [only], [...preconditionsOf(c, only.key), ...more])).results[0]!;

  api.add(
    { ...ofKey, method: "put", path: "/v1/kv/{key}", summary: "Write a key", bytes: true, answer: written },
    async (c, { name, query, bytes }) =>
      c.json(writtenOf(await one(c, query.replica, { type: "put", key: name, value: bytes }))),
  );

  api.add(
    {
      ...ofKey,
      method: "delete",
      path: "/v1/kv/{key}",
      summary: "Delete a key",
      answer: z.object({ key, deleted: z.boolean(), revision: revision.describe("This is 0 if the key was absent.") }),
    },
    async (c, { name, query }) => {
      const result = await one(c, query.replica, { type: "delete", key: name });
      return c.json({ ...writtenOf(result), deleted: result.revision > 0 });
    },
  );

  api.add(
    { ...ofKey, path: "/v1/append/{key}", summary: "Append to a value", bytes: true, answer: written },
    async (c, { name, query, bytes }) =>
      c.json(writtenOf(await one(c, query.replica, { type: "append", key: name, value: bytes }))),
  );

  api.add(
    {
      ...ofKey,
      path: "/v1/swap/{key}",
      summary: "Write a key, and return its previous value",
      bytes: true,
      answer: written.extend({ previous: value.nullable() }),
    },
    async (c, { name, query, bytes }) => {
      const result = await one(c, query.replica, { type: "swap", key: name, value: bytes });
      return c.json({ ...writtenOf(result), previous: valueOf(result.value) });
    },
  );

  api.add(
    {
      ...ofKey,
      path: "/v1/increment/{key}",
      summary: "Add to a whole number, which is 0 if absent, and return the sum",
      query: { ...writing.query, by },
      answer: entry,
    },
    async (c, { name, query }) =>
      c.json(entryOf(await one(c, query.replica, { type: "increment", key: name, by: String(query.by) }))),
  );

  api.add(
    {
      ...ofKey,
      path: "/v1/cas/{key}",
      summary: "Compare and swap: write a key if it has the expected value, or is absent if that is null",
      body: fields({ expected: value.nullable(), value }),
      answer: written,
    },
    async (c, { name, query, body }) => {
      const put = { type: "put", key: name, value: bytesOf(body.value) } as const;
      return c.json(writtenOf(await one(c, query.replica, put, [conditionOf({ key: name, value: body.expected })])));
    },
  );

  api.add(
    {
      ...writing,
      method: "put",
      ...acrossRanges,
      path: "/v1/kv",
      summary: "Write several keys atomically",
      body: fields({ entries: z.array(fields({ key, value })).min(1).max(maxSteps) }),
      answer: z.object({ revision: total }),
    },
    async (c, { query, body }) => {
      const steps = body.entries.map((each) => stepOf({ op: "put", ...each }));
      return c.json({ revision: (await submit(c, context, query.replica, steps)).revision });
    },
  );

  api.add(
    {
      ...writing,
      method: "post",
      ...acrossRanges,
      path: "/v1/txn",
      summary: "Run several operations atomically and in order, in any ranges, if all conditions hold",
      body: fields({ if: z.array(condition).max(maxSteps).default([]), do: z.array(step).min(1).max(maxSteps) }),
      answer: z.object({
        revision: total,
        results: z
          .array(entry)
          .describe("The value is that of a get, the one before a swap or after an increment, and otherwise null."),
      }),
    },
    async (c, { query, body }) => {
      const answer = await submit(c, context, query.replica, body.do.map(stepOf), body.if.map(conditionOf));
      return c.json({ revision: answer.revision, results: answer.results.map(entryOf) });
    },
  );
};
