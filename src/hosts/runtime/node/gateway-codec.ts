/** Encodes the messages between gateways and replicas. It is apart from their handler, which a load generator need not load. */
import { deserialize, serialize } from "node:v8";
import { DecodeError } from "../../../sdk/core/bytes.ts";
import type { FromGateway, ToGateway } from "./gateway-handler.ts";

export const encodeMessage = (message: FromGateway | ToGateway): Uint8Array => serialize(message);

/** Throws a `DecodeError`. */
export const decodeMessage = (bytes: Uint8Array): unknown => {
  try {
    return deserialize(bytes);
  } catch {
    throw new DecodeError("a message of a gateway that cannot be read");
  }
};
