/** The routes that read the store. */
import { z } from "zod";
import { excerpt } from "../../core/spelling.ts";
import type { Found, Query } from "../../machines/service/state.ts";
import type { Gateway, ReadOptions } from "../gateway/gateway.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { bytesIn } from "./body-budget.ts";
import type { HttpServer } from "./server.ts";
import { entry, entryOf, keyOf, replica, revision } from "./shapes.ts";

const maxKeys = 1000;

const consistencyQuery = {
  consistency: z
    .enum(["linearizable", "sequential"])
    .default("linearizable")
    .describe("sequential: one replica answers alone, never with less than this gateway has told, or than after"),
  after: revision.default(0).describe("a revision that the client has seen at another gateway"),
  replica,
};

const range = {
  prefix: z.string().optional(),
  from: z.string().optional().describe("the first key; next of the answer before"),
  to: z.string().optional().describe("the first key that is left out"),
  limit: z.number().int().min(1).max(maxKeys).default(maxKeys),
};

const page = {
  revision: revision.describe("of the store as it was read"),
  next: z.string().nullable().describe("the first key that did not fit; null: there is none"),
};

const rangeOf = (asked: z.output<z.ZodObject<typeof range>>, values: boolean): Query => {
  const { prefix = "", from = "", to = null, limit } = asked;
  return { type: "range", prefix, from, to, limit, values };
};

export const addReads = ({ api, bodyBudget }: HttpServer, gateway: Gateway): void => {
  const common = { method: "get", role: "read", refusals: ["too-large", "unavailable"] } as const;

  const read = async (c: Context, query: Query, asked: ReadOptions): Promise<Found> => {
    const found = await gateway.read(query, asked);
    c.header("Paxbench-Replica", String(found.replica));
    c.header("Paxbench-Revision", String(found.revision));
    c.header("Cache-Control", "no-store");
    bodyBudget.take(c, bytesIn(found.entries));
    return found;
  };

  api.add(
    {
      ...common,
      path: "/v1/kv/{key}",
      summary: "Read a key",
      query: { ...consistencyQuery, raw: z.boolean().default(false).describe("the value's bytes instead of JSON") },
      answer: entry,
      refusals: ["not-found", ...common.refusals],
    },
    async (c, { name, query }) => {
      const found = (await read(c, { type: "get", keys: [keyOf(name)] }, query)).entries[0]!;
      if (found.value === null) throw new Refusal("not-found", `no key ${excerpt(name)}; PUT writes one`);
      c.header("ETag", `"${found.revision}"`);
      if (!query.raw) return c.json(entryOf(found));
      return c.body(found.value as Uint8Array<ArrayBuffer>, 200, { "Content-Type": "application/octet-stream" });
    },
  );

  api.add(
    {
      ...common,
      path: "/v1/kv",
      summary: "Read several keys, or a range of keys in order, as they were at one moment",
      query: {
        key: z
          .union([z.string(), z.array(z.string()).max(maxKeys)])
          .optional()
          .describe("once for each key"),
        ...range,
        ...consistencyQuery,
      },
      answer: z.object({ ...page, entries: z.array(entry) }),
    },
    async (c, { query }) => {
      const { key, prefix, from, to } = query;
      if (key !== undefined && (prefix ?? from ?? to) !== undefined)
        throw new Refusal("bad-request", "query: allowed: key, or prefix, from and to; not both");
      const asked: Query = key === undefined ? rangeOf(query, true) : { type: "get", keys: [key].flat().map(keyOf) };
      const found = await read(c, asked, query);
      return c.json({ revision: found.revision, entries: found.entries.map(entryOf), next: found.next });
    },
  );

  api.add(
    {
      ...common,
      path: "/v1/keys",
      summary: "List keys in order",
      query: { ...range, ...consistencyQuery },
      answer: z.object({ ...page, keys: z.array(z.string()) }),
    },
    async (c, { query }) => {
      const found = await read(c, rangeOf(query, false), query);
      return c.json({ revision: found.revision, keys: found.entries.map(({ key }) => key), next: found.next });
    },
  );
};
