/** The routes that read the store. */
import { z } from "zod";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { serviceLimits } from "../../../cluster/machines/service/calls.ts";
import type { KeyQuery } from "../../../cluster/machines/service/state.ts";
import { revisionOf } from "../gateway/cursor.ts";
import type { Page, Store, StoreReadOptions } from "../gateway/store.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { bytesIn } from "./body-budget.ts";
import { setCursorHeaders } from "./calls.ts";
import { cursorHeaders } from "./openapi.ts";
import { etagOf } from "./preconditions.ts";
import type { HttpServer } from "./server.ts";
import { cursor, entry, entryOf, keyOf, replica, revision } from "./shapes.ts";

const maxKeys = 1000;

const consistencyQuery = {
  consistency: z
    .enum(["linearizable", "sequential"])
    .default("linearizable")
    .describe(
      "With sequential, one replica replies alone, but never with older data than this gateway has returned or after names.",
    ),
  after: cursor.optional().describe("A cursor or revision that the client has seen. The reply is at least as new."),
  replica,
};

const range = {
  prefix: z.string().optional(),
  from: z.string().optional().describe("The first key, such as next of the previous page."),
  to: z.string().optional().describe("The first key that is left out."),
  limit: z.number().int().min(1).max(maxKeys).default(maxKeys),
};

const page = {
  revision: revision.describe("The revision of the store as it was read, or the sum of those of several ranges."),
  next: z.string().nullable().describe("The first key that did not fit, or null on the last page."),
};

const rangeOf = (asked: z.output<z.ZodObject<typeof range>>, values: boolean): KeyQuery => {
  const { prefix = "", from = "", to = null, limit } = asked;
  return { type: "range", prefix, from, to, limit, values };
};

export const addReads = ({ api, bodyBudget }: HttpServer, store: Store): void => {
  const common = {
    method: "get",
    role: "read",
    answerHeaders: [...cursorHeaders, "ETag"],
    refusals: ["gone", "too-large", "unavailable"],
  } as const;

  /** A page includes the revision of its ranges, so its ETag changes with every write to them. */
  const pageOf = (c: Context, { position, next }: Page, content: object): Response =>
    c.json({ revision: revisionOf(position), ...content, next }, 200, { ETag: `"${store.textOf(position)}"` });

  const read = async (c: Context, query: KeyQuery, asked: StoreReadOptions): Promise<Page> => {
    const found = await store.read(query, asked);
    c.header("Paxbench-Replica", String(found.replica));
    setCursorHeaders(c, store, found.position);
    c.header("Cache-Control", "no-store");
    bodyBudget.take(c, bytesIn(found.entries));
    return found;
  };

  api.add(
    {
      ...common,
      path: "/v1/kv/{key}",
      summary: "Read a key",
      query: {
        ...consistencyQuery,
        raw: z.boolean().default(false).describe("Return the value's bytes instead of JSON."),
      },
      answer: entry,
      otherAnswers: { "application/octet-stream": {} },
      refusals: ["not-found", ...common.refusals],
    },
    async (c, { name, query }) => {
      const { entries, position } = await read(c, { type: "get", keys: [keyOf(name)] }, query);
      const found = entries[0]!;
      if (found.value === null) throw new Refusal("not-found", `no key ${excerpt(name)}; PUT writes one`);
      c.header("ETag", etagOf({ revision: found.revision, store: position.get(store.rangeOf(name))!.store }));
      c.header("Accept-Ranges", "none");
      if (!query.raw) return c.json(entryOf(found));
      return c.body(found.value as Uint8Array<ArrayBuffer>, 200, { "Content-Type": "application/octet-stream" });
    },
  );

  api.add(
    {
      ...common,
      path: "/v1/kv",
      summary: "Read several keys, or a range of keys in order, as they were at one moment in each partition",
      query: {
        key: z
          .union([z.string(), z.array(z.string()).max(maxKeys)])
          .optional()
          .describe("Repeat this parameter for each key."),
        ...range,
        ...consistencyQuery,
      },
      answer: z.object({ ...page, entries: z.array(entry) }),
    },
    async (c, { query }) => {
      const { key, prefix, from, to } = query;
      if (key !== undefined && (prefix ?? from ?? to) !== undefined)
        throw new Refusal("bad-request", "query: give either key, or prefix, from and to; not both");
      const asked: KeyQuery = key === undefined ? rangeOf(query, true) : { type: "get", keys: [key].flat().map(keyOf) };
      const found = await read(c, asked, query);
      if (key !== undefined && found.next !== null) {
        const fitting = `only the first ${found.entries.length} keys fit`;
        throw new Refusal(
          "too-large",
          `a request reads at most ${serviceLimits.values} bytes, and ${fitting}; split it`,
        );
      }
      return pageOf(c, found, { entries: found.entries.map(entryOf) });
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
      return pageOf(c, found, { keys: found.entries.map(({ key }) => key) });
    },
  );
};
