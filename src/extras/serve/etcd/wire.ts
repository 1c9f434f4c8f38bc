/** The methods of api.proto, with their gRPC paths and the codecs of their messages. */
import { readFileSync } from "node:fs";
import { gunzipSync, inflateSync } from "node:zlib";
import protobuf from "protobufjs";
import { mebibyte } from "../../../sdk/core/option.ts";
import { invalid, RpcError } from "./errors.ts";
import { maxTxnOperations, tooManyOperations, type Message } from "./messages.ts";

export interface Method {
  readonly name: string;
  readonly path: string;
  readonly kind: "unary" | "serverStream" | "bidi";
  /** Throws an `RpcError`. */
  decode(bytes: Uint8Array): Message;
  encode(message: Message): Buffer;
}

/** This is the default of etcd's --max-request-bytes. */
const maxRequestBytes = 1.5 * mebibyte;

/** gRPC puts a flag for compression and a length before each message. */
const prefixBytes = 5;

/** Returns the message in a frame of gRPC. `encoding` is the call's compression. Throws an `RpcError`. */
export const unframe = (frame: Buffer, encoding: unknown): Buffer => {
  const message = frame.subarray(prefixBytes);
  if (frame[0] !== 1 || encoding === "identity") return message;
  if (encoding !== "gzip" && encoding !== "deflate")
    throw new RpcError("unimplemented", "grpc-encoding: allowed: identity, deflate, gzip");
  try {
    // The copy frees the buffer of 16 KiB in which zlib returns a short message.
    return Buffer.from((encoding === "gzip" ? gunzipSync : inflateSync)(message, { maxOutputLength: maxRequestBytes }));
  } catch (error) {
    if (error instanceof RangeError) throw invalid("request is too large");
    throw new RpcError("internal", `the message is not valid ${encoding}`);
  }
};

const packages: Readonly<Record<string, string>> = { Lock: "v3lockpb", Election: "v3electionpb" };

// Each nested transaction uses up an operation and takes two levels of messages. A response has one level more than its request.
protobuf.util.recursionLimit = protobuf.Reader.recursionLimit = 2 * maxTxnOperations + 1;

const methodOf = (service: string, method: protobuf.Method): Method => ({
  name: method.name,
  path: `/${packages[service] ?? "etcdserverpb"}.${service}/${method.name}`,
  kind: method.requestStream === true ? "bidi" : method.responseStream === true ? "serverStream" : "unary",
  decode(bytes) {
    if (bytes.length > maxRequestBytes) throw invalid("request is too large");
    try {
      return method.resolvedRequestType!.decode(bytes);
    } catch (error) {
      if (method.name === "Txn" && /depth/.test((error as Error).message)) throw tooManyOperations();
      throw new RpcError("invalidArgument", `the message is not a valid ${method.name} request`);
    }
  },
  encode: (message) => method.resolvedResponseType!.encode(message).finish() as Buffer,
});

const proto = readFileSync(new URL("../../../cluster/machines/etcd/api.proto", import.meta.url), "utf8");
const api = protobuf.parse(proto, { keepCase: true }).root.resolveAll().lookup("etcdserverpb") as protobuf.Namespace;

export const methods: readonly Method[] = api.nestedArray
  .filter((each) => each instanceof protobuf.Service)
  .flatMap((service) => service.methodsArray.map((method) => methodOf(service.name, method)));
