/** Validates the flags that say where a service or a watched run listens, and which tokens and origins it accepts. */
import { createSecureContext } from "node:tls";
import { UsageError } from "../../../sdk/core/errors.ts";
import { excerpt, parseList, spelled } from "../../../sdk/core/spelling.ts";
import { readText, readTyped } from "../../../sdk/text/file.ts";
import type { Address } from "../../../hosts/transport/tcp/endpoint.ts";
import { isLoopback, parseAddress } from "../../../bench/plan/cluster/address.ts";

/** Each role includes the rights of those before it. */
export const roles = ["read", "write", "admin"] as const;
export type Role = (typeof roles)[number];

export interface Listening extends Address {
  /** The certificate and key in PEM, or null for plain HTTP. */
  readonly secure: { readonly cert: string; readonly key: string } | null;
  /** This is null if no token is required. */
  readonly tokens: ReadonlyMap<string, Role> | null;
  /** The origins of other web pages that may use the API, as browsers send them. "*" stands for all. */
  readonly origins: readonly string[];
}

export interface ListenFlags {
  readonly listen?: string | undefined;
  readonly "tls-cert"?: string | undefined;
  readonly "tls-key"?: string | undefined;
  readonly tokens?: string | undefined;
  readonly "allow-origin"?: readonly string[] | undefined;
}

const shortestToken = 16;

/** `port` is the default for `--listen`. May throw a `UsageError`. */
export const listeningOf = (flags: ListenFlags, port: number): Listening => {
  const { listen = String(port), "tls-cert": cert, "tls-key": key, tokens } = flags;
  const address = listenAddressOf("--listen", listen);
  if ((cert === undefined) !== (key === undefined))
    throw new UsageError("--tls-cert and --tls-key: give both or neither");
  if (!isLoopback(address.host) && (cert === undefined || tokens === undefined)) {
    throw new UsageError(
      `--listen ${listen}: other machines could reach that; allowed with --tls-cert, --tls-key and --tokens, or on 127.0.0.1`,
    );
  }
  return {
    ...address,
    secure: cert === undefined ? null : secureOf(cert, key!),
    tokens: tokens === undefined ? null : tokensOf(tokens),
    origins: (flags["allow-origin"] ?? []).flatMap(parseList).map(originOf),
  };
};

/** A port alone is one of the loopback address. May throw a `UsageError`. */
export const listenAddressOf = (flag: string, typed: string): Address => {
  const address = parseAddress(
    typed.replace(
      /^(?:https?:\/\/(.*?)\/?|:?(\d+))$/,
      (_, url?: string, alone?: string) => url ?? `127.0.0.1:${alone}`,
    ),
  );
  if (address !== undefined) return address;
  throw new UsageError(`${flag} ${typed}: allowed: HOST:PORT or PORT, with a port in 1..65535, or 0 for any`);
};

/** Normalizes letter case, a default port and a final slash. Apps and browser extensions have schemes of their own. */
const originOf = (typed: string): string => {
  if (typed === "*") return typed;
  const url = URL.parse(typed);
  const isWebPage = url !== null && /^[\w.:[\]-]+$/.test(url.host) && !/^(?:wss?|ftp|file):/.test(url.protocol);
  const origin = isWebPage ? `${url.protocol}//${url.host}` : undefined;
  if (origin !== undefined && url!.href.replace(/\/$/, "") === origin) return origin;
  const example = origin ?? "http://localhost:5173";
  throw new UsageError(
    `--allow-origin ${excerpt(typed, 100)}: is not an origin; allowed: SCHEME://HOST[:PORT] without a path, such as ${example}, or * alone for all`,
  );
};

const secureOf = (certFile: string, keyFile: string): Listening["secure"] => {
  const secure = { cert: readText(certFile), key: readText(keyFile) };
  try {
    if (secure.cert === "" || secure.key === "") throw new Error("a file is empty");
    createSecureContext(secure);
  } catch (error) {
    throw new UsageError(
      `--tls-cert ${certFile}, --tls-key ${keyFile}: ${(error as Error).message}; pass a certificate and its key in PEM, without a password`,
    );
  }
  return secure;
};

/**
 * Each line has a token and an optional role. Errors never quote the line, because any word in it may be the secret.
 */
const tokensOf = (file: string): Map<string, Role> => {
  const tokens = new Map<string, Role>();
  for (const [at, line] of readTyped(file)
    .split(/\r\n?|\n/)
    .entries()) {
    const [token = "", typed = "admin", ...more] = line.trim().split(/\s+/);
    if (token === "" || token.startsWith("#")) continue;
    const role = spelled(typed, roles);
    if (
      token.length < shortestToken ||
      /[^!-~]/.test(token) ||
      role === undefined ||
      more.length > 0 ||
      tokens.has(token)
    ) {
      throw new UsageError(
        `${file}:${at + 1}: each line must have a distinct token of ${shortestToken} or more ASCII characters, and perhaps a role: ${roles.join(", ")}`,
      );
    }
    tokens.set(token, role);
  }
  if (tokens.size === 0)
    throw new UsageError(`${file}: has no token; write one per line, for example with openssl rand -hex 16`);
  return tokens;
};
