/**
 * Registers routes. One definition of a route gives both the validation of its requests and its entry in the OpenAPI
 * document.
 */
import { isUtf8 } from "node:buffer";
import { OpenApiGeneratorV31, OpenAPIRegistry, type RouteConfig } from "@asteasolutions/zod-to-openapi";
import type { HttpBindings } from "@hono/node-server";
import { Hono, type Context as HonoContext } from "hono";
import { z } from "zod";
import { UsageError } from "../../core/errors.ts";
import { excerpt } from "../../core/spelling.ts";
import { fields, shaped } from "../../text/shaped.ts";
import { Refusal, statuses } from "../refusal.ts";
import { asServerSent, failure } from "./events.ts";
import type { Guard, Role } from "./guard.ts";
import { entry } from "./shapes.ts";

/** A request that asks for a WebSocket has no `outgoing`. */
export type Context = HonoContext<{ Bindings: Pick<HttpBindings, "incoming"> & Partial<HttpBindings> }>;

export interface Route<Q extends z.ZodRawShape, B> {
  readonly method: "get" | "put" | "post" | "delete";
  /** The path may end with one parameter in braces, which may contain slashes. */
  readonly path: string;
  readonly summary: string;
  /** This is null if the route needs no token. */
  readonly role: Role | null;
  readonly query?: Q;
  readonly headers?: z.ZodRawShape;
  /** The body is parsed as JSON whatever its content type, because curl sends another type by default. */
  readonly body?: z.ZodType<B>;
  /** The body is taken as raw bytes. */
  readonly bytes?: true;
  /** The response is JSON of this shape, or has this media type. */
  readonly answer: z.ZodType | string;
  readonly status?: 202;
  readonly refusals?: readonly (keyof typeof statuses)[];
}

export interface ParsedRequest<Q extends z.ZodRawShape, B> {
  /** The parameter of the path. */
  readonly name: string;
  readonly query: z.output<z.ZodObject<Q>>;
  readonly body: B;
  readonly bytes: Uint8Array;
}

type Handler<Q extends z.ZodRawShape, B> = (c: Context, asked: ParsedRequest<Q, B>) => Promise<Response> | Response;

export const eventStream = "text/event-stream";

const parameter = /\{(\w+)\}$/;

const refusalOf = (reason: keyof typeof statuses): z.ZodType =>
  z.object({
    error: z.literal(reason),
    message: z.string().describe("what to do"),
    ...(reason === "condition-failed" && { found: entry }),
  });

export class Api {
  readonly app = new Hono<{ Bindings: Context["env"] }>();
  readonly #registry = new OpenAPIRegistry();
  readonly #guard: Guard;
  /** The methods of each path. */
  readonly #methods = new Map<string, string[]>();

  constructor(guard: Guard) {
    this.#guard = guard;
    this.#registry.registerComponent("securitySchemes", "token", { type: "http", scheme: "bearer" });
    this.app.notFound((c) => refuse(c, new Refusal("not-found", `no route ${excerpt(c.req.path)}; see /openapi.json`)));
    this.app.onError((error, c) => {
      if (error instanceof Refusal) return refuse(c, error);
      if (error instanceof UsageError) return refuse(c, new Refusal("bad-request", error.message));
      if (!c.env.incoming.socket.destroyed) console.error(error);
      return c.json({ error: "defect", message: "a defect of paxbench; its log has the details" }, 500);
    });
  }

  add<Q extends z.ZodRawShape, B = undefined>(route: Route<Q, B>, handle: Handler<Q, B>): void {
    const { method, path, role, body } = route;
    const query = fields(route.query ?? {});
    this.#registry.registerPath(described(route));
    this.#methods.set(path, [...(this.#methods.get(path) ?? []), method.toUpperCase()]);
    this.app.on(method, patternOf(path), async (c) => {
      if (role !== null) this.#guard.require(c, role);
      rejectAmbiguous(c, route);
      const asked = { name: c.req.param("name") ?? "", query: checked("query", queryOf(c), query) };
      const hasBody = body !== undefined || route.bytes === true;
      const bytes = new Uint8Array(hasBody ? await c.req.arrayBuffer() : new ArrayBuffer(0));
      return handle(c, { ...asked, bytes, body: body && checked("body", jsonOf(bytes), body) } as ParsedRequest<Q, B>);
    });
  }

  /**
   * Adds `/openapi.json`, and refuses methods that a path does not have. It must be called after all routes are added.
   */
  finish(title: string, version: string): void {
    let document: object | undefined;
    const summary = "This description";
    this.add({ method: "get", path: "/openapi.json", summary, role: null, answer: "application/json" }, (c) => {
      document ??= new OpenApiGeneratorV31(this.#registry.definitions).generateDocument({
        openapi: "3.1.0",
        info: { title, version },
      });
      return c.json(document);
    });
    for (const [path, methods] of this.#methods) {
      this.app.all(patternOf(path), (c) => {
        c.header("Allow", methods.join(", "));
        throw new Refusal("method-not-allowed", `${path} takes ${methods.join(", ")}`);
      });
    }
  }
}

const refuse = (c: Context, refusal: Refusal): Response => {
  const { reason, message, details } = refusal;
  // An EventSource gives up permanently on any status but 200, and reconnects when a stream ends.
  if (reason === "unavailable" && c.req.header("Accept") === eventStream)
    return c.body(asServerSent(failure(refusal)).toString(), 200, { "Content-Type": eventStream });
  if (reason === "unauthorized") c.header("WWW-Authenticate", "Bearer");
  if (reason === "unavailable") c.header("Retry-After", "1");
  return c.json({ error: reason, message, ...details }, statuses[reason]);
};

/**
 * Refuses input that would otherwise be ignored or guessed at, so that a request never does something that its client
 * did not mean.
 */
const rejectAmbiguous = (
  c: Context,
  { method, path, headers = {}, body, bytes }: Route<z.ZodRawShape, unknown>,
): void => {
  try {
    decodeURIComponent(c.req.url);
  } catch {
    throw new Refusal("bad-request", "URL: allowed after %: bytes of UTF-8; write % itself as %25");
  }
  if (method === "get") return;
  const condition = ["If-Match", "If-None-Match"].find(
    (name) => !(name in headers) && c.req.header(name) !== undefined,
  );
  if (condition !== undefined)
    throw new Refusal("bad-request", `${condition}: allowed for a route of one key; /v1/txn has conditions in "if"`);
  if (body === undefined && bytes !== true && Number(c.req.header("Content-Length")) > 0)
    throw new Refusal("bad-request", `body: ${path} takes none; /openapi.json has its parameters`);
};

const patternOf = (path: string): string => path.replace(parameter, ":name{[^]+}");

/** Throws a `UsageError` that says where the mistake is and what is allowed. */
export const checked = <T>(where: string, content: unknown, shape: z.ZodType<T>): T =>
  shaped({ content, locationOf: () => where }, shape);

/** A parameter that occurs several times becomes a list. */
const queryOf = (c: Context): object =>
  Object.fromEntries(
    Object.entries(c.req.queries()).map(([name, values]) => [name, values.length === 1 ? values[0] : values]),
  );

const jsonOf = (bytes: Uint8Array): unknown => {
  if (!isUtf8(bytes)) throw new Refusal("bad-request", "body: is not UTF-8; allowed: JSON in UTF-8");
  try {
    return JSON.parse(new TextDecoder().decode(bytes));
  } catch (error) {
    throw new Refusal("bad-request", `body: allowed: JSON: ${excerpt((error as Error).message, 200)}`);
  }
};

const json = (schema: z.ZodType) => ({ "application/json": { schema } });

const described = (route: Route<z.ZodRawShape, unknown>): RouteConfig => {
  const { method, path, summary, role, query, headers, body, bytes, answer, status = 200, refusals = [] } = route;
  const name = parameter.exec(path)?.[1];
  const content = typeof answer === "string" ? { [answer]: {} } : json(answer);
  const all = ["bad-request", ...(role === null ? [] : (["unauthorized", "forbidden"] as const)), ...refusals] as const;
  return {
    method,
    path,
    summary,
    ...(role !== null && { description: `With tokens it needs the role ${role}.`, security: [{ token: [] }, {}] }),
    request: {
      ...(name !== undefined && { params: z.object({ [name]: z.string().describe("may have slashes") }) }),
      ...(query !== undefined && { query: z.object(query) }),
      ...(headers !== undefined && { headers: z.object(headers) }),
      ...(body !== undefined && { body: { required: true, content: json(body) } }),
      ...(bytes === true && { body: { content: { "application/octet-stream": {} } } }),
    },
    responses: {
      [status]: { description: status === 202 ? "begun" : "done", content },
      ...Object.fromEntries(
        all.map((reason) => [statuses[reason], { description: reason, content: json(refusalOf(reason)) }]),
      ),
    },
  };
};
