/**
 * A small client of etcd's gRPC API, which fails over between endpoints. It uses node:http2, because @grpc/grpc-js cannot
 * abandon a connection attempt: an etcd that hangs would leak sockets, and keep a command from exiting.
 */
import { readFileSync } from "node:fs";
import * as http2 from "node:http2";
import * as net from "node:net";
import { unescape } from "node:querystring";
import * as tls from "node:tls";
import protobuf from "protobufjs";
import type { Secure } from "../../transport/tcp/endpoint.ts";

const source = readFileSync(new URL("../../../cluster/machines/etcd/api.proto", import.meta.url), "utf8");
const api = protobuf.parse(source, { keepCase: true }).root.resolveAll();

/** A gRPC message follows a compression flag and its length, which take this many bytes. */
const prefixBytes = 5;

/** Looks up a method such as `KV/Put`. */
const methodOf = (name: string): protobuf.Method => {
  const [service, method] = name.split("/") as [string, string];
  return api.lookupService(service).methods[method]!;
};

/** Every endpoint has failed a call, which may still have taken effect. */
export class Unavailable extends Error {}

/** One connection to one endpoint. */
class Channel {
  readonly #socket: net.Socket;
  readonly #session: http2.ClientHttp2Session;
  #failure = "the connection has closed";

  constructor(url: URL, secure: Secure | null) {
    const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
    this.#socket =
      url.protocol === "http:"
        ? net.connect(Number(url.port || 80), host)
        : tls.connect(Number(url.port || 443), host, {
            ...(secure !== null && { ...secure, ca: [secure.ca, ...tls.getCACertificates()] }),
            ...(net.isIP(host) === 0 && { servername: host }),
            ALPNProtocols: ["h2"],
          });
    const failed = ({ code, message }: NodeJS.ErrnoException): string => (this.#failure = code ?? message);
    this.#socket.on("error", failed);
    this.#session = http2.connect(url, { createConnection: () => this.#socket }).on("error", failed);
  }

  /** Opens a stream, and sends its first message. */
  open(method: string, request: object): http2.ClientHttp2Stream {
    const type = methodOf(method).resolvedRequestType!;
    const message = type.encode(type.fromObject(request)).finish();
    const frame = Buffer.concat([Buffer.alloc(prefixBytes), message]);
    frame.writeUInt32BE(message.length, 1);
    const headers = {
      ":method": "POST",
      ":path": `/etcdserverpb.${method}`,
      "content-type": "application/grpc",
      te: "trailers",
    };
    const stream = this.#session.request(headers);
    stream.on("error", () => {}).write(frame); // The stream also closes, and the socket reports the cause.
    return stream;
  }

  /** A stream with one message in each direction is a unary call, so this serves keep-alives too. */
  async call(method: string, request: object, timeout: number): Promise<object> {
    const stream = this.open(method, request).end();
    const parts: Buffer[] = [];
    const headers: http2.IncomingHttpHeaders = {};
    // The status is in the headers if the response has no message, and otherwise in the trailers.
    for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(headers, fields));
    stream.on("data", (part: Buffer) => parts.push(part));
    const timer = setTimeout(() => this.close("no answer"), timeout);
    await new Promise((resolve) => stream.on("close", resolve));
    clearTimeout(timer);
    if (headers["grpc-status"] !== "0") throw new Error(unescape(String(headers["grpc-message"] ?? this.#failure)));
    const type = methodOf(method).resolvedResponseType!;
    return type.toObject(type.decode(Buffer.concat(parts).subarray(prefixBytes)), { longs: Number, defaults: true });
  }

  get isOpen(): boolean {
    return !this.#session.closed && !this.#session.destroyed;
  }

  close(reason = this.#failure): void {
    this.#failure = reason;
    this.#session.destroy();
    this.#socket.destroy();
  }
}

export class EtcdClient {
  readonly #endpoints: readonly URL[];
  readonly #secure: Secure | null;
  readonly #timeout: number;
  #current = 0;
  #channel: Channel | null = null;
  #watch: http2.ClientHttp2Stream | null = null;
  #isClosed = false;

  /** Over HTTPS the client also trusts the authority of `secure`, and shows its certificate. `timeout` is in ms. */
  constructor(endpoints: readonly URL[], secure: Secure | null, timeout: number) {
    this.#endpoints = endpoints;
    this.#secure = secure;
    this.#timeout = timeout;
  }

  /** Tries each endpoint once, so the call must be safe to repeat. Rejects with `Unavailable`. */
  async call<T>(method: string, request: object): Promise<T> {
    const failures: string[] = [];
    while (failures.length < this.#endpoints.length && !this.#isClosed) {
      const url = this.#endpoints[this.#current]!;
      if (this.#channel?.isOpen === false) this.#disconnect();
      const channel = (this.#channel ??= new Channel(url, this.#secure));
      try {
        return (await channel.call(method, request, this.#timeout)) as T;
      } catch (error) {
        failures.push(`${url.origin}: ${(error as Error).message}`);
        if (channel !== this.#channel) continue;
        this.#disconnect();
        this.#current = (this.#current + 1) % this.#endpoints.length;
      }
    }
    throw new Unavailable(failures.join("; "));
  }

  /** Opens a watch unless one is open. It calls `changed` when it begins and after each change, and ends at any failure. */
  watch(range: object, changed: () => void): void {
    if (this.#watch?.closed === false || this.#channel?.isOpen !== true) return;
    const stream = (this.#watch = this.#channel.open("Watch/Watch", { create: range }));
    stream.on("data", changed).on("end", () => stream.close());
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  #disconnect(): void {
    this.#channel?.close();
    this.#watch = this.#channel = null;
  }
}
