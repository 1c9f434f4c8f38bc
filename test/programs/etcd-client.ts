/** A gRPC client for any server of etcd's API. Its answers are plain data, so that those of two servers can be compared. */
import * as grpc from "@grpc/grpc-js";
import { etcdMethod } from "../extras/serve/etcd-client.ts";

/** Bytes become Latin-1 text, and a header keeps only its revision, because the rest names the server. */
const plain = (value) => {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1");
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== "object" || value === null) return value;
  const { header, ...fields } = value;
  const entries = Object.entries(fields).map(([name, field]) => [name, plain(field)]);
  return { ...(header && { revision: Number(header.revision) }), ...Object.fromEntries(entries) };
};

const methodOf = (name: string) =>
  etcdMethod(name, (type, message) => plain(type.toObject(message, { longs: String, defaults: true })));

export const bytes = (text: string): Buffer => Buffer.from(text, "latin1");

export class EtcdClient {
  readonly url: string;
  readonly #client: grpc.Client;

  constructor(url: string) {
    this.url = url;
    this.#client = new grpc.Client(new URL(url).host, grpc.credentials.createInsecure(), {
      "grpc.enable_http_proxy": 0,
    });
  }

  /** Resolves to the response, or to the code and the text of the error. */
  call(name: string, request) {
    return new Promise((resolve) => {
      this.#client.makeUnaryRequest(...methodOf(name), request, (error, response) =>
        resolve(error === null ? response : { code: error.code, error: error.details }),
      );
    });
  }

  /** Opens a stream in both directions. */
  open(name: string) {
    const stream = this.#client.makeBidiStreamRequest(...methodOf(name));
    stream.on("error", () => {}); // Closing it counts as an error.
    const responses = stream[Symbol.asyncIterator]();
    return {
      send: (request) => stream.write(request),
      next: async () => (await responses.next()).value,
      close: () => stream.cancel(),
    };
  }

  close(): void {
    this.#client.close();
  }
}
