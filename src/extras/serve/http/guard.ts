/** Authorizes requests: by their bearer token or, if the service has no tokens, by their host and origin. */
import { createHash } from "node:crypto";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { isLoopback } from "../../../bench/plan/cluster/address.ts";
import { roles, type Listening, type Role } from "../plan/listening.ts";
import { Refusal } from "../refusal.ts";
import type { Context } from "./api.ts";
import { allows, refusedOrigin } from "./cors.ts";

export type { Role };

/** Tokens are looked up by their digest, so that the timing of a refusal reveals nothing about them. */
const digestOf = (token: string): string => createHash("sha256").update(token).digest("base64");

export class Guard {
  /** Maps a token's digest to its role. It is null if the service listens on loopback without tokens. */
  readonly #roles: ReadonlyMap<string, Role> | null;
  readonly #origins: readonly string[];

  constructor({ tokens, origins }: Pick<Listening, "tokens" | "origins">) {
    this.#origins = origins;
    this.#roles = tokens && new Map([...tokens].map(([token, role]) => [digestOf(token), role]));
  }

  /** Returns the request's role. Throws a `Refusal`. */
  require(c: Context, needed: Role): Role {
    if (this.#roles === null) {
      requireAllowedPage(c, this.#origins);
      return "admin";
    }
    // A browser's EventSource and WebSocket cannot set a header.
    const token = /^Bearer +(\S+)$/i.exec(c.req.header("Authorization") ?? "")?.[1] ?? c.req.query("token");
    const role = token === undefined ? undefined : this.#roles.get(digestOf(token));
    if (role === undefined) {
      const what = token === undefined ? "no token" : "an unknown token";
      throw new Refusal("unauthorized", `${what}; send one of the service's as "Authorization: Bearer TOKEN"`);
    }
    if (roles.indexOf(role) < roles.indexOf(needed))
      throw new Refusal("forbidden", `this token has the role ${role}; allowed with ${needed}`);
    return role;
  }
}

/**
 * Listening on loopback does not keep web sites out: a local browser sends their requests, even under their own host
 * name.
 */
const requireAllowedPage = (c: Context, origins: readonly string[]): void => {
  const url = new URL(c.req.url);
  if (!isLoopback(url.hostname.replace(/^\[(.*)\]$/, "$1")))
    throw new Refusal("forbidden", `Host ${excerpt(url.host)}: without tokens allowed: localhost and its addresses`);
  const origin = c.req.header("Origin");
  if (origin !== undefined && URL.parse(origin)?.host !== url.host && !allows(origins, origin))
    throw refusedOrigin(origin);
};
