/** The routes that change the store. */
import { z } from "zod";
import type { Condition, Entry, Step } from "../../machines/service/calls.ts";
import { fields } from "../../text/shaped.ts";
import type { Gateway } from "../gateway/gateway.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { submit, writing } from "./calls.ts";
import type { HttpServer } from "./server.ts";
import { bytesOf, entry, entryOf, revision, value, valueOf } from "./shapes.ts";

const maxSteps = 1000;

const key = z.string();
const by = z.number().int().default(1);
const written = z.object({ key, revision });

const condition = z.union([z.strictObject({ key, value: value.nullable() }), z.strictObject({ key, revision })], {
  error: "allowed: a key with its value, null if absent, or with its revision, 0 if absent",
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

/** Converts the headers `If-Match` and `If-None-Match` into conditions. Throws a `Refusal`. */
const preconditionsOf = (c: Context, name: string): Condition[] => {
  const [match, noneMatch] = [c.req.header("If-Match"), c.req.header("If-None-Match")];
  if (noneMatch !== undefined && noneMatch !== "*")
    throw new Refusal("bad-request", "If-None-Match: allowed: *, which wants the key absent");
  const absent: Condition[] = noneMatch === undefined ? [] : [{ type: "revision", key: name, revision: 0 }];
  if (match === undefined) return absent;
  if (match === "*") return [...absent, { type: "present", key: name }];
  const digits = /^("?)(\d{1,15})\1$/.exec(match)?.[2];
  if (digits === undefined) throw new Refusal("bad-request", 'If-Match: allowed: * or one ETag of a read, as "7"');
  return [...absent, { type: "revision", key: name, revision: Number(digits) }];
};

const writtenOf = (result: Entry): z.infer<typeof written> => ({ key: result.key, revision: result.revision });

export const addWrites = ({ api, bodyBudget }: HttpServer, gateway: Gateway): void => {
  const store = { gateway, bodyBudget };
  const headers = {
    ...writing.headers,
    "If-Match": z.string().optional().describe("only if the key has this ETag; *: only if it is there"),
    "If-None-Match": z.literal("*").optional().describe("only if the key is absent"),
  };
  const ofKey = { ...writing, method: "post", headers } as const;
  const one = async (c: Context, first: number | undefined, only: Step, more: Condition[] = []): Promise<Entry> =>
    (await submit(c, store, first, [only], [...preconditionsOf(c, only.key), ...more])).results[0]!;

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
      answer: z.object({ key, deleted: z.boolean(), revision: revision.describe("0: the key was absent") }),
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
      summary: "Write a key, and answer what it held",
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
      summary: "Add to a whole number, which is 0 if absent, and answer the sum",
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
      summary: "Compare and swap: write a key if it holds what is expected; null: if it is absent",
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
      path: "/v1/kv",
      summary: "Write several keys at once",
      body: fields({ entries: z.array(fields({ key, value })).min(1).max(maxSteps) }),
      answer: z.object({ revision }),
    },
    async (c, { query, body }) => {
      const steps = body.entries.map((each) => stepOf({ op: "put", ...each }));
      return c.json({ revision: (await submit(c, store, query.replica, steps)).revision });
    },
  );

  api.add(
    {
      ...writing,
      method: "post",
      path: "/v1/txn",
      summary: "Several operations in order and at once, if all conditions hold",
      body: fields({ if: z.array(condition).max(maxSteps).default([]), do: z.array(step).min(1).max(maxSteps) }),
      answer: z.object({
        revision,
        results: z.array(entry).describe("value: of a get, before a swap, after an increment; else null"),
      }),
    },
    async (c, { query, body }) => {
      const answer = await submit(c, store, query.replica, body.do.map(stepOf), body.if.map(conditionOf));
      return c.json({ revision: answer.revision, results: answer.results.map(entryOf) });
    },
  );
};
