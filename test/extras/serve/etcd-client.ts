/** A client of the service's etcd API, with the field names of its api.proto. */
import { readFileSync } from "node:fs";
import * as grpc from "@grpc/grpc-js";
import protobuf from "protobufjs";

const proto = readFileSync(new URL("../../../src/cluster/machines/etcd/api.proto", import.meta.url), "utf8");
const root = protobuf.parse(proto, { keepCase: true }).root.resolveAll();
const packages = { Lock: "v3lockpb", Election: "v3electionpb" };

/** Returns the path and the two codecs of a method such as `KV/Put`. `plain` turns a decoded response into plain data. */
export const etcdMethod = (
  name,
  plain = (type, message) => type.toObject(message, { longs: Number, arrays: true }),
) => {
  const [service, method] = name.split("/");
  const { resolvedRequestType: request, resolvedResponseType: response } = root.lookupService(service).methods[method];
  return [
    `/${packages[service] ?? "etcdserverpb"}.${name}`,
    (message) => Buffer.from(request.encode(request.fromObject(message)).finish()),
    (bytes) => plain(response, response.decode(bytes)),
  ] as const;
};

export class EtcdClient extends grpc.Client {
  constructor(port, more = {}) {
    const options = { "grpc.max_reconnect_backoff_ms": 200, "grpc.initial_reconnect_backoff_ms": 100 };
    super(`127.0.0.1:${port}`, grpc.credentials.createInsecure(), {
      ...options,
      ...more,
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  call(name, message) {
    return new Promise((resolve, reject) => {
      this.makeUnaryRequest(...etcdMethod(name), message, (error, response) =>
        error ? reject(error) : resolve(response),
      );
    });
  }

  stream(name) {
    return this.makeBidiStreamRequest(...etcdMethod(name));
  }
}
