/** Accepts the connections to etcd's port. As in etcd, the port serves both gRPC over HTTP/2 and a few pages over HTTP/1.1. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { createServer as createHttpServer, type RequestListener } from "node:http";
import { createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { EtcdListening } from "../plan/etcd-listening.ts";
import { headTimeout, maxConnections } from "../port-limits.ts";

/** Every connection of HTTP/2 begins with this (RFC 9113, section 3.4). */
const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

export class Port {
  readonly #listening: EtcdListening;
  readonly #newServer: () => Server;
  readonly #servers: Server[] = [];
  readonly #sockets = new Set<Socket>();

  constructor(listening: EtcdListening, serveHttp2: (socket: Socket) => void, servePage: RequestListener) {
    const { secure } = listening;
    const pages = createHttpServer(servePage);
    pages.maxRequestsPerSocket = 1;
    const accept = (socket: Socket): void => {
      // A connection for a page also ends by this timer.
      const timer = setTimeout(() => socket.destroy(), headTimeout);
      let head = Buffer.alloc(0);
      const route = (chunk: Buffer): void => {
        head = Buffer.concat([head, chunk]);
        const isHttp2 = preface.startsWith(head.toString("latin1", 0, preface.length));
        if (isHttp2 && head.length < preface.length) return;
        socket.off("data", route).pause().unshift(head);
        if (isHttp2) {
          clearTimeout(timer);
          serveHttp2(socket);
        } else {
          pages.emit("connection", socket);
          socket.resume();
        }
      };
      socket.on("data", route);
      socket.on("error", () => socket.destroy());
      socket.on("close", () => clearTimeout(timer));
    };
    this.#listening = listening;
    this.#newServer = () =>
      secure === null ? createServer(accept) : tlsServerOf(secure).on("secureConnection", accept);
  }

  /** Returns the URL. Rejects with a `UsageError`. */
  async listen(): Promise<string> {
    const { host, port, secure } = this.#listening;
    const name = host.includes(":") ? `[${host}]` : host;
    let [bound, reason] = [port, ""];
    const note = ({ message }: Error): [] => {
      reason = message.replace(/^listen /, "");
      return [];
    };
    // A name such as localhost has several addresses, of which the machine may lack some.
    for (const { address } of await lookup(host, { all: true }).catch(note))
      await this.#listenAt(address, bound).then((chosen) => (bound = chosen), note);
    if (this.#servers.length === 0)
      throw new UsageError(`--etcd-listen ${name}:${port}: ${reason}; choose a free port of this machine`);
    return `${secure === null ? "http" : "https"}://${name}:${bound}`;
  }

  /** Refuses new connections at once, and ends those that are still open when `overdue` resolves. */
  async close(overdue: Promise<unknown>): Promise<void> {
    await Promise.race([Promise.all(this.#servers.map((server) => once(server.close(), "close"))), overdue]);
    for (const socket of this.#sockets) socket.destroy();
  }

  async #listenAt(host: string, port: number): Promise<number> {
    const server = this.#newServer().on("connection", (socket) => {
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
    });
    server.maxConnections = maxConnections;
    await once(server.listen({ host, port, backlog: 4096 }), "listening");
    this.#servers.push(server);
    return (server.address() as AddressInfo).port;
  }
}

const tlsServerOf = ({ cert, key, clientCa }: NonNullable<EtcdListening["secure"]>) =>
  createTlsServer({
    cert,
    key,
    ...(clientCa !== null && { ca: clientCa, requestCert: true, rejectUnauthorized: true }),
    // Most gRPC clients offer only HTTP/2, but some offer both.
    ALPNProtocols: ["h2", "http/1.1"],
    handshakeTimeout: headTimeout,
  }).on("tlsClientError", (_, socket) => socket.destroy());
