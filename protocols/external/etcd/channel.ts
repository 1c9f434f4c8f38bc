/**
 * Unary gRPC over node:http2. @grpc/grpc-js takes more than twice the CPU time per call, which would count against
 * etcd. It also brings an install script, which pnpm refuses to run without approval.
 */
import { connect, constants, type ClientHttp2Session, type IncomingHttpHeaders } from "node:http2";
import { unescape } from "node:querystring";
import { UsageError } from "paxbench";
import { NotTaken } from "paxbench/external";
import { requestFrame, responseOf, type Method } from "./api.ts";

interface Connection {
  readonly session: ClientHttp2Session;
  /** This is true if the connection was ever established. */
  reached: boolean;
}

/** Node closes streams above this many MB. The limit is not needed, because the clients bound what is in flight. */
const maxSessionMemory = 2 ** 20;
/** The flow-control window in bytes. With Node's 64 KiB, the round-trip time would limit reads. */
const window = 2 ** 24;

/** Makes calls to one member over one connection, and reconnects when that has broken. */
export class Channel {
  readonly #endpoint: string;
  #connection: Connection | null = null;
  #isClosed = false;

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
  }

  /** Rejects as `Connection.execute` does. */
  call<T>(method: Method, message: object, signal: AbortSignal): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed || signal.aborted) throw new NotTaken("it was given up");
      const connection = this.#connected();
      const stream = connection.session.request({
        ":method": "POST",
        ":path": `/etcdserverpb.${method}`,
        "content-type": "application/grpc",
        te: "trailers",
      });
      const parts: Buffer[] = [];
      let failure = "the connection is closed";
      let headers: IncomingHttpHeaders = {};
      let isAnswered = false;
      const giveUp = (): void => stream.close(constants.NGHTTP2_CANCEL);
      signal.addEventListener("abort", giveUp);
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
          reject(new Error("the answer is none of etcd's"));
        }
      });
      stream.on("error", ({ message: reason }) => (failure = reason));
      stream.on("close", () => {
        signal.removeEventListener("abort", giveUp);
        if (isAnswered) return;
        if (headers["grpc-status"] !== undefined) return reject(failureOf(headers));
        const mayBeTaken = connection.reached && stream.rstCode !== constants.NGHTTP2_REFUSED_STREAM;
        reject(mayBeTaken ? new Error(failure) : new NotTaken(failure));
      });
      stream.end(requestFrame(method, message));
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.session.destroy();
  }

  #connected(): Connection {
    const there = this.#connection;
    if (there !== null && !there.session.closed && !there.session.destroyed) return there;
    const session = connect(this.#endpoint, { maxSessionMemory, settings: { initialWindowSize: window } });
    const connection = { session, reached: false };
    session.once("connect", () => {
      connection.reached = true;
      if (!session.destroyed) session.setLocalWindowSize(window);
    });
    session.on("error", () => {}); // Each call on the session gets the error itself.
    return (this.#connection = connection);
  }
}

/**
 * A retry would get these codes again: invalid argument, permission denied, resource exhausted, unimplemented,
 * unauthenticated.
 */
const definite = new Set(["3", "7", "8", "12", "16"]);

const failureOf = (headers: IncomingHttpHeaders): Error => {
  const code = String(headers["grpc-status"]);
  // Unlike `decodeURIComponent`, this accepts a lone %.
  const reason = unescape(String(headers["grpc-message"] ?? `gRPC status ${code}`));
  if (reason.includes("too many requests")) return new NotTaken(reason);
  return definite.has(code) ? new UsageError(reason) : new Error(reason);
};
