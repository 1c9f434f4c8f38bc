/**
 * A client of etcd's gRPC API over node:http2. @grpc/grpc-js takes more than twice the CPU time per call, which would count
 * against etcd. It also cannot abandon a connection attempt, so an etcd that hangs would keep a command from exiting.
 */
import * as http2 from "node:http2";
import * as net from "node:net";
import { unescape } from "node:querystring";
import * as tls from "node:tls";
import { definitions, requestFrame, responseOf } from "./api.ts";

/** Node closes streams above this many MB. The limit is not needed, because the clients bound what is in flight. */
const maxSessionMemory = 2 ** 20;
/** The flow-control window in bytes. With Node's 64 KiB, the round-trip time would limit reads. */
const window = 2 ** 24;

/** These are in PEM. The authority is trusted in addition to the usual ones. */
type Certificates = Readonly<Record<"ca" | "cert" | "key", string>>;

export class EtcdCallError extends Error {
  /** This is gRPC's code if the member has sent one. An "unsent" call has certainly had no effect. */
  readonly status: number | "unsent" | "unknown";

  constructor(status: EtcdCallError["status"], message: string) {
    super(message);
    this.status = status;
  }
}

class Connection {
  readonly socket: net.Socket;
  readonly session: http2.ClientHttp2Session;
  wasEstablished = false;
  failure: string | undefined;
  watch: http2.ClientHttp2Stream | undefined;

  constructor(url: URL, secure: Certificates | null) {
    const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
    this.socket =
      url.protocol === "http:"
        ? net.connect(Number(url.port || 80), host)
        : tls.connect(Number(url.port || 443), host, {
            ...(secure !== null && { ...secure, ca: [secure.ca, ...tls.getCACertificates()] }),
            ...(net.isIP(host) === 0 && { servername: host }),
            ALPNProtocols: ["h2"],
          });
    const failed = ({ code, message }: NodeJS.ErrnoException): string => (this.failure ??= code ?? message);
    this.socket.on("error", failed);
    const options = { createConnection: () => this.socket, maxSessionMemory, settings: { initialWindowSize: window } };
    this.session = http2.connect(url, options).on("error", failed);
    this.session.once("connect", () => {
      this.wasEstablished = true;
      if (!this.session.destroyed) this.session.setLocalWindowSize(window);
    });
  }

  get isOpen(): boolean {
    return !this.session.closed && !this.session.destroyed;
  }

  open(method: string): http2.ClientHttp2Stream {
    const { path } = definitions.get(method)!;
    return this.session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
    });
  }
}

/** Makes calls to one member over one connection, and reconnects when that has broken. */
export class EtcdChannel {
  readonly #url: URL;
  readonly #secure: Certificates | null;
  /** The last is the current one. The member is closing the others, which may still carry calls. */
  #connections: Connection[] = [];
  #isClosed = false;

  constructor(endpoint: string, secure: Certificates | null = null) {
    this.#url = new URL(endpoint);
    this.#secure = secure;
  }

  /**
   * Sends one message to a method of src/cluster/machines/etcd/api.proto, such as `KV/Put`. In the response, 64-bit numbers
   * are strings, and zero or empty fields are left out. Rejects with an `EtcdCallError`.
   */
  call<T>(method: string, message: object, signal?: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed || signal?.aborted === true) throw new EtcdCallError("unsent", "it was given up");
      const connection = this.#connected();
      const stream = connection.open(method);
      const parts: Buffer[] = [];
      let failure = "the connection is closed";
      let headers: http2.IncomingHttpHeaders = {};
      let isAnswered = false;
      const giveUp = (): void => stream.close(http2.constants.NGHTTP2_CANCEL);
      signal?.addEventListener("abort", giveUp);
      // The status is in the headers if the response has no message, and otherwise in the trailers.
      stream.on("response", (first) => (headers = first));
      stream.on("trailers", (last) => (headers = { ...headers, ...last }));
      stream.on("data", (part: Buffer) => parts.push(part));
      stream.on("end", () => {
        if (headers["grpc-status"] !== "0") return;
        isAnswered = true;
        try {
          resolve(responseOf(method, Buffer.concat(parts)) as T);
        } catch {
          reject(new EtcdCallError("unknown", "the answer is none of etcd's"));
        }
      });
      stream.on("error", ({ message: reason }) => (failure = reason));
      stream.on("close", () => {
        signal?.removeEventListener("abort", giveUp);
        if (isAnswered) return;
        if (headers["grpc-status"] !== undefined) return reject(errorOf(headers));
        const mayBeTaken = connection.wasEstablished && stream.rstCode !== http2.constants.NGHTTP2_REFUSED_STREAM;
        reject(new EtcdCallError(mayBeTaken ? "unknown" : "unsent", connection.failure ?? failure));
      });
      stream.end(requestFrame(method, message));
    });
  }

  /** Opens a watch if there is a connection without one. It calls `changed` when it begins and after each change, and ends at any failure. */
  watch(range: object, changed: () => void): void {
    const connection = this.#connections.at(-1);
    if (connection?.isOpen !== true || connection.watch?.closed === false) return;
    const stream = (connection.watch = connection.open("Watch/Watch"));
    stream.on("data", changed).on("end", () => stream.close());
    stream.on("error", () => {}).write(requestFrame("Watch/Watch", { create: range }));
  }

  /** The calls in progress fail with `reason`. */
  close(reason?: string): void {
    this.#isClosed = true;
    for (const connection of this.#connections) {
      connection.failure ??= reason;
      connection.session.destroy();
      connection.socket.destroy();
    }
  }

  #connected(): Connection {
    const last = this.#connections.at(-1);
    if (last?.isOpen === true) return last;
    last?.watch?.destroy();
    const next = new Connection(this.#url, this.#secure);
    this.#connections = [...this.#connections.filter(({ socket }) => !socket.destroyed), next];
    return next;
  }
}

const errorOf = (headers: http2.IncomingHttpHeaders): EtcdCallError => {
  const code = Number(headers["grpc-status"]);
  // Unlike `decodeURIComponent`, this accepts a lone %.
  return new EtcdCallError(code, unescape(String(headers["grpc-message"] ?? `gRPC status ${code}`)));
};
