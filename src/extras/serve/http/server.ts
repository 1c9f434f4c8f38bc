/**
 * The HTTP and WebSocket server, with limits on time, size and connections so that no client can stall it or exhaust
 * its memory.
 */
import { once } from "node:events";
import {
  createServer,
  maxHeaderSize,
  STATUS_CODES,
  type IncomingMessage,
  type Server,
  type ServerResponse,
} from "node:http";
import { createServer as createSecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { createAdaptorServer, getRequestListener, type WebSocketServerLike } from "@hono/node-server";
import type { MiddlewareHandler } from "hono";
import { bodyLimit } from "hono/body-limit";
import { secureHeaders } from "hono/secure-headers";
import { WebSocketServer, type WebSocket } from "ws";
import { UsageError } from "../../../sdk/core/errors.ts";
import { mebibyte } from "../../../sdk/core/option.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import { serviceLimits } from "../../../cluster/machines/service/calls.ts";
import type { Listening } from "../plan/listening.ts";
import { headTimeout, maxConnections, messageTimeout } from "../port-limits.ts";
import { Refusal, statuses } from "../refusal.ts";
import { ambiguousPath, Api } from "./api.ts";
import { BodyBudget } from "./body-budget.ts";
import { crossOrigin } from "./cors.ts";
import { Guard } from "./guard.ts";
import { eventStream } from "./openapi.ts";

const maxBody = mebibyte;
/** At most this many requests wait for earlier ones on their connections. A connection that sends another is closed. */
const maxPipelined = 10_000;
/** At most this many pongs wait for a WebSocket's client. */
const maxPongs = 32;
/** A client that reads nothing for this many ms is disconnected. */
export const stallTimeout = 60_000;

/** Routes may be added until the first request arrives. */
export class HttpServer {
  readonly api: Api;
  readonly guard: Guard;
  readonly bodyBudget = new BodyBudget();
  readonly #listening: Listening;
  readonly #server: Server;
  readonly #sockets = new WebSocketServer({ noServer: true, maxPayload: serviceLimits.value, autoPong: false });
  readonly #queues = new WeakMap<Duplex, Set<ServerResponse>>();
  #pipelined = 0;
  #isClosing = false;

  constructor(listening: Listening) {
    const { secure } = listening;
    this.#listening = listening;
    this.guard = new Guard(listening);
    this.api = new Api(this.guard);
    const self = ["'self'"];
    const none = ["'none'"];
    const contentSecurityPolicy = { defaultSrc: self, baseUri: none, formAction: none, frameAncestors: none };
    const strict = secureHeaders({ contentSecurityPolicy, strictTransportSecurity: false });
    // The page of a user's machine may have inline scripts and styles.
    const lenient = secureHeaders({ strictTransportSecurity: false });
    this.api.app.use((c, next) => (c.req.path.startsWith("/app/") ? lenient : strict)(c, next));
    this.api.app.use(crossOrigin(listening.origins));
    this.api.app.use(lengthForHead);
    this.#limit();
    this.#sockets.on("connection", answerPings);
    const serverOptions = {
      ...(secure && { ...secure, handshakeTimeout: headTimeout }),
      headersTimeout: headTimeout,
      requestTimeout: messageTimeout,
      connectionsCheckingInterval: 1000,
      // The adapter also refuses a request without Host, and gives the reason.
      requireHostHeader: false,
      // Java's client offers an upgrade to HTTP/2, and works without it.
      shouldUpgradeCallback: ({ headers }: IncomingMessage) => headers.upgrade?.toLowerCase() === "websocket",
    };
    const { fetch } = this.api.app;
    // The adapter's own listener refuses a bad URL without a body.
    const adapter = getRequestListener(fetch, { errorHandler: refuseUrl });
    const listener = (request: IncomingMessage, response: ServerResponse): void => {
      if (response.socket === null) return this.#queue(request.socket, response, () => listener(request, response));
      // The adapter accepts only paths, but OPTIONS may also ask about the server as a whole.
      if (request.method === "OPTIONS" && request.url === "*") response.writeHead(204).end();
      else void adapter(request, response);
    };
    const create: typeof createSecureServer = secure === null ? (createServer as never) : createSecureServer;
    this.#server = createAdaptorServer({
      fetch,
      createServer: (() => create(serverOptions, listener)) as typeof createSecureServer,
      websocket: { server: this.#sockets as WebSocketServerLike },
    }) as Server;
    this.#server.maxConnections = maxConnections;
    this.#server.timeout = stallTimeout;
    const responses = new WeakMap<Duplex, ServerResponse>();
    this.#server.on("request", ({ socket }, response) => {
      responses.set(socket, response);
      // A request may wait for the replicas as long as --timeout says, during which the socket is silent too.
      response.on("timeout", () => response.headersSent && socket.destroy());
    });
    this.#server.on("checkExpectation", (_, response) => {
      const { reason, body } = new Refusal("expectation-failed", "Expect: allowed: 100-continue");
      response.writeHead(statuses[reason], { "Content-Type": "application/json" }).end(JSON.stringify(body));
    });
    this.#server.on("clientError", (error, socket) => {
      const response = responses.get(socket);
      const isResponding = response !== undefined && response.headersSent && !response.writableFinished;
      if (socket.writable && !isResponding) socket.write(rawResponseOf(refusalOf(error)));
      socket.destroy();
    });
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
      throw new UsageError(`--listen ${shown}:${port}: ${why}; choose a free port of this machine, or 0 for any`);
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

  /**
   * A pipelined request begins when its response has the socket. Node would start all at once, and never close their responses if the
   * client left, so they would keep what they had reserved.
   */
  #queue(socket: Duplex, response: ServerResponse, begin: () => void): void {
    if (socket.destroyed || this.#pipelined >= maxPipelined) return void socket.destroy();
    const queue = this.#queues.get(socket) ?? new Set();
    if (!this.#queues.has(socket))
      socket.once("close", () => {
        this.#pipelined -= queue.size;
        queue.clear();
      });
    this.#queues.set(socket, queue.add(response));
    this.#pipelined++;
    response.once("socket", () => {
      if (!queue.delete(response)) return;
      this.#pipelined--;
      process.nextTick(begin);
    });
  }

  #limit(): void {
    const tooLarge = (): never => {
      throw new Refusal("too-large", `the body has more than ${maxBody} bytes; send several smaller requests`);
    };
    const limited = bodyLimit({ maxSize: maxBody, onError: tooLarge });
    this.api.app.use(async (c, next) => {
      if (this.#isClosing)
        throw new Refusal("unavailable", "the service is stopping, and this request was not accepted");
      const { "transfer-encoding": chunked, "content-length": declared = 0 } = c.env.incoming.headers;
      // Node removes only the chunks, so a value would be stored with any other transfer coding still applied.
      if (chunked !== undefined && chunked.toLowerCase() !== "chunked")
        throw new Refusal("not-implemented", `Transfer-Encoding ${excerpt(chunked)}: allowed: chunked`);
      const length = chunked === undefined ? Number(declared) : maxBody;
      if (length > maxBody) tooLarge();
      // An unauthorized client must not use up the budget.
      if (length > 0) this.guard.require(c, "read");
      this.bodyBudget.take(c, length);
      await (chunked === undefined ? next() : limited(c, next));
    });
  }
}

/** Of the pings that find no room, only the latest is answered (RFC 6455, section 5.5.3). The library would queue all pongs. */
const answerPings = (socket: WebSocket): void => {
  let unsent = 0;
  let latest: Buffer | null = null;
  const answer = (ping: Buffer): void => {
    latest = unsent < maxPongs ? null : ping;
    if (latest !== null) return;
    unsent++;
    socket.pong(Buffer.from(ping), false, () => {
      unsent--;
      if (latest !== null) answer(latest);
    });
  };
  socket.on("ping", answer);
};

/** Hono answers HEAD by dropping the body of GET, and with it the length. */
const lengthForHead: MiddlewareHandler = async (c, next) => {
  await next();
  if (c.req.method !== "HEAD" || c.res.body === null || c.res.headers.get("Content-Type") === eventStream) return;
  c.header("Content-Length", String((await c.res.clone().arrayBuffer()).byteLength));
};

const refuseUrl = (error: unknown): Response => {
  const reason = (error as Error).message;
  const refusal = /request path/.test(reason)
    ? ambiguousPath()
    : new Refusal("bad-request", `${reason}; send a path that begins with /, and a Host header with HOST:PORT`);
  return Response.json(refusal.body, { status: statuses[refusal.reason] });
};

/** Explains an error of Node's HTTP parser, which would otherwise send only a status. */
const refusalOf = ({ code, message }: NodeJS.ErrnoException): Refusal => {
  if (code === "HPE_HEADER_OVERFLOW")
    return new Refusal(
      "headers-too-large",
      `the URL and headers are too long; allowed: at most ${maxHeaderSize} bytes`,
    );
  if (code === "ERR_HTTP_REQUEST_TIMEOUT") {
    const limits = `${headTimeout / 1000} s for the headers, and ${messageTimeout / 1000} s in all`;
    return new Refusal("timeout", `the request did not arrive in time; allowed: ${limits}`);
  }
  if (code === "HPE_INVALID_METHOD")
    return new Refusal("not-implemented", "unknown method; allowed: GET, HEAD, PUT, POST, DELETE, OPTIONS");
  const allowed =
    code === "HPE_INVALID_URL"
      ? "a percent-encoded URL, such as caf%C3%A9 for café"
      : "HTTP/1.1, with a percent-encoded URL";
  return new Refusal("bad-request", `${message}; allowed: ${allowed}`);
};

const rawResponseOf = ({ reason, body }: Refusal): string => {
  const [status, json] = [statuses[reason], JSON.stringify(body)];
  const headers = ["Connection: close", "Content-Type: application/json", `Content-Length: ${Buffer.byteLength(json)}`];
  return [`HTTP/1.1 ${status} ${STATUS_CODES[status]}`, ...headers, "", json].join("\r\n");
};
