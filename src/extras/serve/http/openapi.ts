/** Generates the OpenAPI document from the definitions of the routes. */
import {
  OpenApiGeneratorV31,
  OpenAPIRegistry,
  type ResponseConfig,
  type RouteConfig,
} from "@asteasolutions/zod-to-openapi";
import { z } from "zod";
import { statuses } from "../refusal.ts";
import type { AnyRoute } from "./api.ts";
import { conditionalHeaders } from "./preconditions.ts";
import { entry, revision, value } from "./shapes.ts";

export const eventStream = "text/event-stream";

/** Matches the parameter at the end of a route's path. */
export const parameter = /\{(\w+)\}$/;

/** The headers that clients may need from a response. Pages of other origins can read exactly these. */
export const responseHeaders = {
  ETag: "The cursor, in quotes, of the key's last write, or of the store for several keys.",
  "Paxbench-Replica": "The replica that replied.",
  "Paxbench-Revision": "The store's revision after the request.",
  "Paxbench-Cursor": "That revision together with the store's identity, for use as after.",
  "Idempotent-Replayed": "This is true if the reply is that of an earlier request with the same Idempotency-Key.",
  "Retry-After": "The number of seconds to wait before a retry.",
  "WWW-Authenticate": "This is always Bearer.",
};
export type ResponseHeader = keyof typeof responseHeaders;

export const cursorHeaders = ["Paxbench-Replica", "Paxbench-Revision", "Paxbench-Cursor"] as const;

type Reason = keyof typeof statuses;

const otherStore = z.literal(true).optional().describe("The ETag or cursor is from another store.");
const forgotten = revision.optional().describe("The changes up to this revision were discarded.");

/** The meaning of each error, its additional fields and its headers. */
const errors: Record<Reason, readonly [meaning: string, fields?: z.ZodRawShape, headers?: readonly ResponseHeader[]]> =
  {
    "bad-request": ["The request is malformed."],
    unauthorized: ["The token is missing or unknown.", {}, ["WWW-Authenticate"]],
    forbidden: ["The token's role, the Origin or the Host is not allowed."],
    "not-found": ["The key is absent.", {}, cursorHeaders],
    "method-not-allowed": ["The path does not have this method."],
    timeout: ["The request did not arrive in time."],
    conflict: [
      "The request does not fit the current state.",
      {
        forceable: z.literal(true).optional().describe("The same request succeeds with force=true."),
        changing: z.literal(true).optional().describe("Another change of members is under way."),
      },
      ["Paxbench-Replica"],
    ],
    gone: [
      "The changes after a cursor, or the reply to a repeated request, are no longer kept. Read the keys again.",
      { forgotten, otherStore },
    ],
    "condition-failed": [
      "A condition does not hold, and nothing has changed.",
      { found: entry.optional().describe("After a write, this is the key's current state."), otherStore },
      [...cursorHeaders, "Idempotent-Replayed", "ETag"],
    ],
    "too-large": ["A key, a value, the body or the reply exceeds its limit.", {}, cursorHeaders],
    "expectation-failed": ["Expect has another value than 100-continue."],
    "command-failed": ["The machine has thrown an exception, and the command has had no effect."],
    "idempotency-key-reused": ["Another request had this Idempotency-Key.", {}, ["Paxbench-Replica"]],
    "headers-too-large": ["The URL and the headers exceed their limit."],
    "not-implemented": ["The method or the Transfer-Encoding is unknown."],
    unavailable: [
      "The request was not accepted, because there is no quorum or the gateway is overloaded or stopping.",
      { healthy: z.literal(false).optional().describe("Only /health has this field.") },
      ["Retry-After"],
    ],
    "outcome-unknown": ["The request may or may not take effect. Retry it with the same Idempotency-Key."],
    "store-full": ["The store has reached its limit.", {}, ["Paxbench-Replica"]],
  };

const message = z.string().describe("This says what to do.");
const id = z.string().describe("The cursor to continue after. It is also the ID of the server-sent event.");
const ordinal = z
  .number()
  .int()
  .optional()
  .describe("Of messages sent on a WebSocket, first to last have failed, counting from 1.");

const range = z.number().int().optional().describe("With partitions, this is the range that counts the revision.");

const event = z
  .discriminatedUnion("type", [
    z.object({ type: z.literal("put"), range, revision, key: z.string(), value, id }),
    z.object({ type: z.literal("delete"), range, revision, key: z.string(), id }),
    z.object({ type: z.literal("message"), range, revision, topic: z.string(), value, id }),
    z.object({ type: z.literal("progress"), revision, id }),
    z.object({
      type: z.literal("error"),
      error: z.enum(Object.keys(statuses)),
      message,
      forgotten,
      otherStore,
      first: ordinal,
      last: ordinal,
    }),
  ])
  .meta({
    id: "Event",
    description: "The data of a server-sent event, which is named after its type, or a WebSocket message.",
  });

const overview = [
  "Every GET route also answers HEAD, and every path answers OPTIONS. Other methods get 405 with an Allow header.",
  "A cursor is a revision together with the identity of its store. Wherever one is accepted, so is a plain revision.",
  "With partitions, each range of keys has its own revisions, and a cursor names one for each range that it covers.",
  "Range and Content-Encoding are ignored, and a write with Content-Range gets 400. The dashboard is at /.",
].join(" ");

const json = (schema: z.ZodType) => ({ "application/json": { schema } });

const headersOf = (names: readonly ResponseHeader[]): Pick<ResponseConfig, "headers"> => ({
  headers: Object.fromEntries(
    names.map((name) => [name, { description: responseHeaders[name], schema: { type: "string" } }]),
  ),
});

/** `GET /v1/kv/{key}` becomes `getKvByKey`. */
const operationIdOf = ({ method, path }: AnyRoute): string =>
  method +
  path
    .replace("/v1", "")
    .replace(parameter, "by/$1")
    .replaceAll(/\W(\w)/g, (_, initial: string) => initial.toUpperCase());

const responsesOf = (route: AnyRoute): RouteConfig["responses"] => {
  const { method, role, answer, otherAnswers, answerHeaders = [], status = 200, refusals = [] } = route;
  const isStream = answer === eventStream;
  const content = typeof answer === "string" ? { [answer]: isStream ? { schema: event } : {} } : json(answer);
  const success = isStream
    ? "A stream of events. With Accept: text/event-stream, 410 and 503 are also sent as an error event with this status."
    : status === 202
      ? "The request was accepted."
      : "The request succeeded.";
  const reasons: Reason[] = ["bad-request", "timeout", "too-large", "headers-too-large", "unavailable", ...refusals];
  reasons.push("expectation-failed", "not-implemented");
  if (role !== null) reasons.push("unauthorized", "forbidden");
  if (method === "get") reasons.push("condition-failed");
  return {
    ...(isStream && { 101: { description: "The client asked for a WebSocket. Each message is an Event in JSON." } }),
    [status]: { description: success, ...headersOf(answerHeaders), content: { ...content, ...otherAnswers } },
    ...(method === "get" && { 304: { description: "If-None-Match has matched.", ...headersOf(answerHeaders) } }),
    ...Object.fromEntries(reasons.map((reason) => [statuses[reason], { $ref: `#/components/responses/${reason}` }])),
  };
};

const operationOf = (route: AnyRoute): RouteConfig => {
  const { method, path, summary, role, query, headers, bytes } = route;
  const body = route.documentedBody ?? route.body;
  const name = parameter.exec(path)?.[1];
  return {
    method,
    path,
    operationId: operationIdOf(route),
    summary,
    ...(role !== null && { description: `With tokens, this needs the role ${role}.` }),
    security: role === null ? [] : [{ token: [] }, {}],
    request: {
      ...(name !== undefined && { params: z.object({ [name]: z.string().describe("It may contain slashes.") }) }),
      ...(query !== undefined && { query: z.object(query) }),
      headers: z.object({ ...headers, ...(method === "get" && conditionalHeaders) }),
      ...(body !== undefined && { body: { required: true, content: json(body) } }),
      ...(bytes === true && { body: { content: { "application/octet-stream": {} } } }),
    },
    responses: responsesOf(route),
  };
};

export const documentOf = (routes: readonly AnyRoute[], title: string, version: string): object => {
  const registry = new OpenAPIRegistry();
  registry.registerComponent("securitySchemes", "token", { type: "http", scheme: "bearer" });
  for (const [reason, [description, fields, headers = []]] of Object.entries(errors)) {
    const { $schema: _, ...schema } = z.toJSONSchema(z.object({ error: z.literal(reason), message, ...fields }), {
      io: "input",
    });
    const content = { "application/json": { schema: schema as object } };
    registry.registerComponent("responses", reason, { description, ...(headersOf(headers) as object), content });
  }
  for (const route of routes) registry.registerPath(operationOf(route));
  return new OpenApiGeneratorV31(registry.definitions).generateDocument({
    openapi: "3.1.0",
    info: { title, version, description: overview },
  });
};
