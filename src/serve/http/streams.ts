/** The routes of watches and topics. Each URL serves both server-sent events and a WebSocket. */
import { upgradeWebSocket } from "@hono/node-server";
import { streamSSE } from "hono/streaming";
import type { WebSocket } from "ws";
import { z } from "zod";
import type { Change } from "../../machines/service/calls.ts";
import type { Batch, Changes } from "../gateway/changes.ts";
import { unknownRevision, type Gateway } from "../gateway/gateway.ts";
import { Refusal } from "../refusal.ts";
import { checked, eventStream, type Context } from "./api.ts";
import { submit, done, writing } from "./calls.ts";
import { asMessage, asServerSent, changeAsMessage, changeAsServerSent, failure, progress } from "./events.ts";
import { stallTimeout, type HttpServer } from "./server.ts";
import { keyOf, revision } from "./shapes.ts";

const maxSubscribers = 5000;
/** At most this many messages from a WebSocket are published in one call. */
const maxMessages = 1000;
/** A subscriber gets a progress event after this many ms without another event. */
const quiet = 15_000;

/**
 * WebSocket close codes: the service stops and the subscriber should reconnect, or the subscriber has fallen too far
 * behind.
 */
const closing = { goingAway: 1001, gone: 4410 };

type Subscribe = (signal: AbortSignal) => AsyncIterable<Batch>;

/** Publishes messages from a WebSocket atomically. Throws a `Refusal`. */
type Publish = (values: readonly Uint8Array[]) => Promise<unknown>;

export const addStreams = ({ api, guard, bodyBudget }: HttpServer, gateway: Gateway, changes: Changes): void => {
  const common = {
    method: "get",
    role: "read",
    headers: { "Last-Event-ID": z.string().optional().describe("a revision, as after") },
    answer: eventStream,
    refusals: ["gone", "too-large", "unavailable"],
  } as const;
  const start = {
    after: revision.optional().describe("changes behind this revision; default: from now on. Last-Event-ID goes first"),
    token: z.string().optional().describe("for a browser, which cannot send a header"),
  };

  const open = async (c: Context, given: number | undefined, wanted: (change: Change) => boolean, publish: Publish) => {
    const last = c.req.header("Last-Event-ID") || undefined;
    const asked = last === undefined ? given : checked("Last-Event-ID", Number(last), revision);
    const latest = asked !== undefined && asked <= changes.revision ? asked : await gateway.revision();
    const after = asked ?? latest;
    if (after > latest) throw unknownRevision(after, latest);
    // A browser does not show why a WebSocket was refused, so a WebSocket gets this error as an event.
    if (c.env.outgoing !== undefined) changes.requireKept(after);
    if (changes.subscribers >= maxSubscribers)
      throw new Refusal("unavailable", `${maxSubscribers} subscribers are here; try again later, or another gateway`);
    const subscribe: Subscribe = (signal) => changes.subscribe(after, wanted, quiet, signal);
    if (c.env.outgoing !== undefined) return serverSent(c, subscribe);
    return upgradeWebSocket(c, { onOpen: (_, { raw }) => void overSocket(raw as WebSocket, subscribe, publish) });
  };

  api.add(
    {
      ...common,
      path: "/v1/watch",
      summary: "Writes and deletions of a key, of keys with a prefix, or of all; as server-sent events or WebSocket",
      query: { key: z.string().optional(), prefix: z.string().optional(), ...start },
    },
    (c, { query: { key, prefix, after } }) => {
      if (key !== undefined && prefix !== undefined)
        throw new Refusal("bad-request", "query: allowed: key or prefix, not both");
      const wanted = (change: Change): boolean =>
        change.type !== "message" && (key === undefined ? change.key.startsWith(prefix ?? "") : change.key === key);
      return open(c, after, wanted, async () => {
        throw new Refusal("bad-request", "a watch takes no messages; write with PUT /v1/kv/{key}");
      });
    },
  );

  api.add(
    {
      ...common,
      path: "/v1/topics/{topic}",
      summary:
        "Messages of a topic, as server-sent events or WebSocket; what a client sends on a WebSocket is published",
      query: start,
    },
    (c, { name, query }) => {
      const key = keyOf(name);
      const wanted = (change: Change): boolean => change.type === "message" && change.key === key;
      return open(c, query.after, wanted, async (values) => {
        guard.require(c, "write");
        const steps = values.map((value) => ({ type: "publish", key, value }) as const);
        return done(await gateway.call({ idempotency: null, conditions: [], steps }));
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
      const answer = await submit(c, { gateway, bodyBudget }, query.replica, [
        { type: "publish", key: name, value: bytes },
      ]);
      return c.json({ topic: name, revision: answer.revision });
    },
  );
};

const serverSent = (c: Context, subscribe: Subscribe): Response =>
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
      for await (const { changes, revision } of subscribe(left.signal)) {
        const events = changes.length === 0 ? [asServerSent(progress(revision))] : changes.map(changeAsServerSent);
        await stream.write(events.length === 1 ? events[0]! : Buffer.concat(events));
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      await stream.write(asServerSent(failure(error)));
    }
  });

const overSocket = async (socket: WebSocket, subscribe: Subscribe, publish: Publish): Promise<void> => {
  const left = new AbortController();
  socket.once("close", () => left.abort());
  /** Resolves when the operating system has accepted all messages. */
  const send = async (messages: readonly Buffer[]): Promise<void> => {
    const stalled = setTimeout(() => socket.terminate(), stallTimeout);
    for (const message of messages.slice(0, -1)) socket.send(message, { binary: false });
    await new Promise((resolve) => socket.send(messages.at(-1)!, { binary: false }, resolve));
    clearTimeout(stalled);
  };
  const sendError = (error: unknown, about: object = {}): Promise<void> => {
    if (!(error instanceof Refusal)) throw error;
    return send([asMessage({ ...failure(error), ...about })]);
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
    socket.resume();
  };
  socket.on("message", (data: Buffer) => waiting.push(data) === 1 && void publishWaiting());
  try {
    for await (const { changes, revision } of subscribe(left.signal))
      await send(changes.length === 0 ? [asMessage(progress(revision))] : changes.map(changeAsMessage));
    socket.close(closing.goingAway);
  } catch (error) {
    await sendError(error);
    socket.close(closing.gone);
  }
};
