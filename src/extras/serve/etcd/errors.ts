/** etcd's errors with their gRPC codes. Clients match the whole text, so nothing may be added to it. */
import { errors, type ErrorName } from "../../../cluster/machines/etcd/calls.ts";

export const codes = {
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  resourceExhausted: 8,
  failedPrecondition: 9,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
} as const;

export class RpcError extends Error {
  readonly code: number;

  constructor(code: keyof typeof codes, message: string) {
    super(message);
    this.code = codes[code];
  }
}

export const etcdError = (code: keyof typeof codes, text: string): RpcError =>
  new RpcError(code, `etcdserver: ${text}`);

export const invalid = (text: string): RpcError => etcdError("invalidArgument", text);
export const tooManyRequests = (): RpcError => etcdError("resourceExhausted", "too many requests");
export const timedOut = (): RpcError => etcdError("unavailable", "request timed out");

const codeOf: Readonly<Record<ErrorName, keyof typeof codes>> = {
  compacted: "outOfRange",
  future: "outOfRange",
  noSpace: "resourceExhausted",
  keyNotFound: "invalidArgument",
  leaseNotFound: "notFound",
  leaseExists: "failedPrecondition",
  responseTooLarge: "resourceExhausted",
  tooManyVisits: "resourceExhausted",
};

export const storeError = (name: ErrorName): RpcError => etcdError(codeOf[name], errors[name]);
