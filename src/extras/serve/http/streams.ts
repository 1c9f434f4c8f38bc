/** The routes of watches and topics. Each URL serves both server-sent events and a WebSocket. */
import { upgradeWebSocket } from "@hono/node-server";
import { streamSSE } from "hono/streaming";
import type { WebSocket } from "ws";
import { z } from "zod";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { isForeign, type Change, type Cursor } from "../../../cluster/machines/service/calls.ts";
import type { Batch, Changes } from "../gateway/changes.ts";
import { cursorsFor, gone, otherStore, unknownRevision, type Position } from "../gateway/cursor.ts";
import type { Store } from "../gateway/store.ts";
import { Refusal } from "../refusal.ts";
import { checked, isEventSource, type Context } from "./api.ts";
import { submit, done, writing } from "./calls.ts";
import { asMessage, asServerSent, batchAsMessages, batchAsServerSent, failure, goneId, type Parts } from "./events.ts";
import { eventStream } from "./openapi.ts";
import { stallTimeout, type HttpServer } from "./server.ts";
import { cursor, keyOf, revision } from "./shapes.ts";

const maxSubscribers = 5000;
/** At most this many messages from a WebSocket are published in one call. */
const maxMessages = 1000;
/** A subscriber gets a progress event after this many ms without another event. */
const quiet = 15_000;
/** Events of up to this many bytes together are copied into one write. */
const maxJoinedBytes = 2 ** 16;

/**
 * WebSocket close codes: the service stops and the subscriber should reconnect, the subscriber cannot continue
 * from its cursor, or the service has met a defect of its own.
 */
const closing = { goingAway: 1001, gone: 4410, defect: 1011 };

type Subscribe = (signal: AbortSignal) => AsyncIterable<Batch>;

/** The changes that a subscriber wants, and the ranges in which they can occur. */
interface Selection {
  readonly ranges: readonly RangeId[];
  readonly wanted: (change: Change) => boolean;
}

/** Publishes messages from a WebSocket atomically. Throws a `Refusal`. */
type Publish = (values: readonly Uint8Array[]) => Promise<unknown>;

const isSocket = (c: Context): boolean => c.env.outgoing === undefined;

export const addStreams = ({ api, guard, bodyBudget }: HttpServer, store: Store, changes: Changes): void => {
  const common = {
    method: "get",
    role: "read",
    headers: {
      "Last-Event-ID": z.string().optional().describe("This works like after, and takes precedence over it."),
    },
    answer: eventStream,
    refusals: ["gone", "too-large", "unavailable"],
  } as const;
  const start = {
    after: cursor.optional().describe("An event's id, a cursor or a revision. By default the stream begins now."),
    token: z.string().optional().describe("The access token, because EventSource and WebSocket cannot set a header."),
  };

  /** Returns the cursor that a subscription to the range continues after. Throws a `Refusal`. */
  const startIn = async (range: RangeId, asked: Cursor | undefined, mayBeTyped: boolean): Promise<Cursor> => {
    const gateway = store.ranges[range]!;
    if (asked === undefined) return gateway.latest();
    const isKnown = asked.revision <= gateway.seen.revision && !isForeign(asked, gateway.seen.store);
    const latest = isKnown ? gateway.seen : await gateway.latest();
    if (isForeign(asked, latest.store)) throw otherStore(asked);
    if (asked.revision > latest.revision)
      throw mayBeTyped && asked.store === 0 ? unknownRevision(asked.revision, latest.revision) : otherStore(asked);
    changes.requireKept(range, asked.revision);
    return { revision: asked.revision, store: latest.store };
  };

  /** Throws a `Refusal`. */
  const startOf = async (
    c: Context,
    given: Cursor | Position | undefined,
    ranges: readonly RangeId[],
  ): Promise<Position> => {
    const last = c.req.header("Last-Event-ID") || undefined;
    if (last === goneId) throw gone("this subscription has ended with the error gone");
    const asked = last === undefined ? given : checked("Last-Event-ID", last, cursor);
    const cursors = cursorsFor(asked, ranges, store.ranges.length);
    const unnamed = ranges.find((range) => !cursors.has(range));
    if (asked !== undefined && unnamed !== undefined)
      throw new Refusal(
        "bad-request",
        `after: the cursor does not cover range ${unnamed}; allowed: an event's id, or the Paxbench-Cursor of a read of the same keys`,
      );
    const mayBeTyped = last === undefined && !isSocket(c) && !isEventSource(c);
    const starts = await Promise.all(ranges.map((range) => startIn(range, cursors.get(range), mayBeTyped)));
    return new Map(ranges.map((range, index) => [range, starts[index]!]));
  };

  const open = async (
    c: Context,
    given: Cursor | Position | undefined,
    { ranges, wanted }: Selection,
    publish: Publish,
  ) => {
    const after = await startOf(c, given, ranges).catch((error: unknown) => {
      // A browser does not show why a WebSocket was refused, so a WebSocket gets this error as an event.
      if (isSocket(c) && error instanceof Refusal && error.reason === "gone") return error;
      throw error;
    });
    if (changes.subscribers >= maxSubscribers)
      throw new Refusal("unavailable", `${maxSubscribers} subscribers are here; try again later, or another gateway`);
    const subscribe: Subscribe = (signal) => {
      if (after instanceof Refusal) throw after;
      return changes.subscribe(after, wanted, quiet, signal);
    };
    if (!isSocket(c)) return serverSent(c, store, subscribe);
    return upgradeWebSocket(c, {
      onOpen: (_, { raw }) => {
        const socket = raw as WebSocket;
        void overSocket(socket, store, subscribe, publish, bodyBudget.meter(socket, c.env.incoming.socket));
      },
    });
  };

  api.add(
    {
      ...common,
      path: "/v1/watch",
      summary: "Watch the writes and deletions of one key, of a prefix, or of all keys",
      query: { key: z.string().optional(), prefix: z.string().optional(), ...start },
    },
    (c, { query: { key, prefix, after } }) => {
      if (key !== undefined && prefix !== undefined)
        throw new Refusal("bad-request", "query: give either key or prefix, not both");
      const wanted = (change: Change): boolean =>
        change.type !== "message" && (key === undefined ? change.key.startsWith(prefix ?? "") : change.key === key);
      const ranges = key === undefined ? store.rangesOf(prefix ?? "") : [store.rangeOf(key)];
      return open(c, after, { ranges, wanted }, async () => {
        throw new Refusal("bad-request", "a watch takes no messages; write with PUT /v1/kv/{key}");
      });
    },
  );

  api.add(
    {
      ...common,
      path: "/v1/topics/{topic}",
      summary: "Subscribe to a topic. Messages that a client sends on the WebSocket are published",
      query: start,
    },
    (c, { name, query }) => {
      const key = keyOf(name);
      const wanted = (change: Change): boolean => change.type === "message" && change.key === key;
      return open(c, query.after, { ranges: [store.rangeOf(key)], wanted }, async (values) => {
        guard.require(c, "write");
        const steps = values.map((value) => ({ type: "publish", key, value }) as const);
        return done(await store.call({ idempotency: null, conditions: [], steps }));
      });
    },
  );

  api.add(
    {
      ...writing,
      method: "post",
      path: "/v1/topics/{topic}",
      summary: "Publish a message",
      bytes: true,
      answer: z.object({ topic: z.string(), revision }),
    },
    async (c, { name, query, bytes }) => {
      const answer = await submit(c, { store, bodyBudget }, query.replica, [
        { type: "publish", key: name, value: bytes },
      ]);
      return c.json({ topic: name, revision: answer.revision });
    },
  );
};

const serverSent = (c: Context, store: Store, subscribe: Subscribe): Response =>
  streamSSE(c, async (stream) => {
    const left = new AbortController();
    const leave = (): void => {
      left.abort();
      stream.abort();
    };
    // The client may have left before the response began, or may have sent a HEAD request.
    if (c.env.outgoing!.destroyed) leave();
    else c.env.outgoing!.once("close", leave);
    try {
      for await (const batch of subscribe(left.signal)) {
        const parts = batchAsServerSent(batch, store).flat();
        const joins = parts.length > 1 && parts.reduce((sum, { length }) => sum + length, 0) <= maxJoinedBytes;
        for (const part of joins ? [Buffer.concat(parts)] : parts) await stream.write(part);
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      await stream.write(asServerSent(failure(error)));
    }
  });

const overSocket = async (
  socket: WebSocket,
  store: Store,
  subscribe: Subscribe,
  publish: Publish,
  published: () => void,
): Promise<void> => {
  const left = new AbortController();
  socket.once("close", () => left.abort());
  /** Resolves when the operating system has accepted all messages. */
  const send = async (messages: readonly Parts[]): Promise<void> => {
    const stalled = setTimeout(() => socket.terminate(), stallTimeout);
    await new Promise((resolve) => {
      for (const parts of messages)
        for (const part of parts) {
          const fin = part === parts.at(-1);
          socket.send(part, { binary: false, fin }, fin && parts === messages.at(-1) ? resolve : undefined);
        }
    });
    clearTimeout(stalled);
  };
  const sendError = async (error: unknown, about: object = {}): Promise<void> => {
    if (error instanceof Refusal) return send([[asMessage({ ...failure(error), ...about })]]);
    // A defect ends only this subscription.
    console.error(error);
    socket.close(closing.defect);
  };
  // Messages are published in order while the socket is paused, so the queue holds only one message and the rest of the
  // read that completed it.
  const waiting: Buffer[] = [];
  let taken = 0;
  const publishWaiting = async (): Promise<void> => {
    socket.pause();
    while (waiting.length > 0) {
      const values = waiting.slice(0, maxMessages);
      const about = { first: taken + 1, last: (taken += values.length) };
      await publish(values).catch((error: unknown) => sendError(error, about));
      waiting.splice(0, values.length);
    }
    published();
    socket.resume();
  };
  socket.on("message", (data: Buffer) => waiting.push(data) === 1 && void publishWaiting());
  try {
    for await (const batch of subscribe(left.signal)) await send(batchAsMessages(batch, store));
    socket.close(closing.goingAway);
  } catch (error) {
    await sendError(error);
    socket.close(closing.gone);
  }
};
