/** Encodes and decodes the gRPC messages of etcd's API, as api.proto describes them. */
import { readFileSync } from "node:fs";
import protobuf from "protobufjs";

const proto = readFileSync(new URL("../../../cluster/machines/etcd/api.proto", import.meta.url), "utf8");
const api = protobuf.parse(proto, { keepCase: true }).root.resolveAll().lookup("etcdserverpb") as protobuf.Namespace;

const packages: Readonly<Record<string, string>> = { Lock: "v3lockpb", Election: "v3electionpb" };

export interface Definition {
  readonly path: string;
  readonly method: protobuf.Method;
}

/** The keys are names such as `KV/Put`. */
export const definitions = new Map<string, Definition>();
for (const service of api.nestedArray.filter((each) => each instanceof protobuf.Service)) {
  for (const method of service.methodsArray) {
    const name = `${service.name}/${method.name}`;
    definitions.set(name, { path: `/${packages[service.name] ?? api.name}.${name}`, method });
  }
}

/** gRPC puts a flag for compression and a length before each message. */
export const prefixBytes = 5;

export const frameOf = (message: Uint8Array): Buffer => {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
};

export const requestFrame = (name: string, message: object): Buffer => {
  const type = definitions.get(name)!.method.resolvedRequestType!;
  return frameOf(type.encode(type.fromObject(message)).finish());
};

export const responseOf = (name: string, frame: Buffer): object => {
  const type = definitions.get(name)!.method.resolvedResponseType!;
  return type.toObject(type.decode(frame.subarray(prefixBytes)), { longs: String });
};
