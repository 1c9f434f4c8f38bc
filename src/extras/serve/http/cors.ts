/** Lets the web pages of `--allow-origin` use the API, by the CORS protocol of the Fetch standard. */
import type { MiddlewareHandler } from "hono";
import { cors } from "hono/cors";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { responseHeaders } from "./openapi.ts";

/** A browser may reuse the reply to a preflight request for this many seconds. */
const maxAge = 600;

export const allows = (origins: readonly string[], origin: string): boolean =>
  origins.includes("*") || origins.includes(origin);

export const refusedOrigin = (origin: string): Refusal =>
  new Refusal(
    "forbidden",
    `Origin ${excerpt(origin, 100)}: allowed: the service's own page, and the origins that serve --allow-origin names`,
  );

/** This must run before anything that can refuse a request, because a page can read an error only with these headers. */
export const crossOrigin = (origins: readonly string[]): MiddlewareHandler<{ Bindings: Context["env"] }> => {
  const withHeaders = cors({
    origin: origins.includes("*") ? "*" : [...origins],
    allowMethods: ["GET", "HEAD", "PUT", "POST", "DELETE"],
    exposeHeaders: Object.keys(responseHeaders),
    maxAge,
  });
  return (c, next) => {
    if (c.req.method !== "OPTIONS") return origins.length === 0 ? next() : withHeaders(c, next);
    const origin = c.req.header("Origin");
    // Only a preflight request has both headers.
    if (origin === undefined || c.req.header("Access-Control-Request-Method") === undefined) return next();
    if (!allows(origins, origin)) throw refusedOrigin(origin);
    return withHeaders(c, next);
  };
};
