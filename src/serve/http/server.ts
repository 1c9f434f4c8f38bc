/**
 * The HTTP and WebSocket server, with limits on time, size and connections so that no client can stall it or exhaust
 * its memory.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import { createAdaptorServer, type WebSocketServerLike } from "@hono/node-server";
import { bodyLimit } from "hono/body-limit";
import { secureHeaders } from "hono/secure-headers";
import { WebSocketServer } from "ws";
import { UsageError } from "../../core/errors.ts";
import { mebibyte } from "../../core/option.ts";
import { serviceLimits } from "../../machines/service/calls.ts";
import type { Listening } from "../../plan/listening.ts";
import { Refusal } from "../refusal.ts";
import { Api } from "./api.ts";
import { Guard } from "./guard.ts";
import { BodyBudget } from "./body-budget.ts";

const maxBody = mebibyte;
const maxConnections = 10_000;
/** A client has this many ms to send the headers of a request, and the whole request. */
const headTimeout = 5000;
const requestTimeout = 15_000;
/** A client that reads nothing for this many ms is disconnected. */
export const stallTimeout = 60_000;

/** Routes may be added until the first request arrives. */
export class HttpServer {
  readonly api: Api;
  readonly guard: Guard;
  readonly bodyBudget = new BodyBudget();
  readonly #listening: Listening;
  readonly #server: Server;
  readonly #sockets = new WebSocketServer({ noServer: true, maxPayload: serviceLimits.value });
  #isClosing = false;

  constructor(listening: Listening) {
    const { secure } = listening;
    this.#listening = listening;
    this.guard = new Guard(listening);
    this.api = new Api(this.guard);
    this.#limit();
    const serverOptions = {
      ...(secure && { ...secure, handshakeTimeout: headTimeout }),
      headersTimeout: headTimeout,
      requestTimeout,
      connectionsCheckingInterval: 1000,
      // Java's client offers an upgrade to HTTP/2, and works without it.
      shouldUpgradeCallback: ({ headers }: IncomingMessage) => headers.upgrade?.toLowerCase() === "websocket",
    };
    this.#server = createAdaptorServer({
      fetch: this.api.app.fetch,
      createServer: secure === null ? createServer : createSecureServer,
      serverOptions,
      websocket: { server: this.#sockets as WebSocketServerLike },
    }) as Server;
    this.#server.maxConnections = maxConnections;
    this.#server.timeout = stallTimeout;
  }

  /** Returns the server's URL. Throws a `UsageError`. */
  async listen(): Promise<string> {
    const { host, port, secure } = this.#listening;
    const shown = host.includes(":") ? `[${host}]` : host;
    try {
      await once(this.#server.listen({ host, port, backlog: 4096 }), "listening");
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      const why = code === "EADDRINUSE" ? "another program listens there" : `cannot listen there (${code})`;
      throw new UsageError(`--listen ${shown}:${port}: ${why}; allowed: a free port of this machine, or 0 for any`);
    }
    return `${secure === null ? "http" : "https"}://${shown}:${(this.#server.address() as AddressInfo).port}/`;
  }

  /** Refuses new requests, and gives those in progress `timeout` ms. */
  async close(timeout: number): Promise<void> {
    this.#isClosing = true;
    const closed = new Promise((resolve) => this.#server.close(resolve));
    const sweeping = setInterval(() => this.#server.closeIdleConnections(), 50);
    const timer = setTimeout(() => {
      this.#server.closeAllConnections();
      for (const socket of this.#sockets.clients) socket.terminate();
    }, timeout);
    await closed;
    clearInterval(sweeping);
    clearTimeout(timer);
  }

  #limit(): void {
    const self = ["'self'"];
    const none = ["'none'"];
    const contentSecurityPolicy = { defaultSrc: self, baseUri: none, formAction: none, frameAncestors: none };
    this.api.app.use(secureHeaders({ contentSecurityPolicy, strictTransportSecurity: false }));
    const tooLarge = (): never => {
      throw new Refusal("too-large", `the body has more than ${maxBody} bytes; send several smaller requests`);
    };
    const limited = bodyLimit({ maxSize: maxBody, onError: tooLarge });
    this.api.app.use(async (c, next) => {
      if (this.#isClosing) throw new Refusal("unavailable", "the service stops, and this request was not taken");
      const { "transfer-encoding": chunked, "content-length": declared = 0 } = c.env.incoming.headers;
      const length = chunked === undefined ? Number(declared) : maxBody;
      if (length > maxBody) tooLarge();
      // An unauthorized client must not use up the budget.
      if (length > 0) this.guard.require(c, "read");
      this.bodyBudget.take(c, length);
      await (chunked === undefined ? next() : limited(c, next));
    });
  }
}
