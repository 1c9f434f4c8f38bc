/** `paxbench/external`: what the author of an adapter needs beside `"paxbench"`. */
export { defineExternal, NotTaken } from "./system.ts";
export type {
  Answer,
  Attempt,
  Connection,
  ExternalSystem,
  LocalMember,
  MemberProgram,
  MemberStatus,
  OperationSize,
  Space,
} from "./system.ts";
export { effectOf } from "./effect.ts";
export { EtcdCallError, EtcdChannel } from "../transport/etcd/channel.ts";
