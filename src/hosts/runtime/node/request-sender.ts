/** How a load sends its requests: in frames to paxbench's nodes, or through the adapter of an external system. */
import { writeRequest, writeRequests, type Request } from "../../../sdk/core/request.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import type { FrameQueue } from "../../transport/frames.ts";
import { joinFrame, type GroupPrefix } from "../../transport/group-prefix.ts";
import type { NodeRuntime } from "./runtime.ts";

/** Sends requests of clients at `site`, and returns their size in bytes, or 0 if sizes are not counted. */
export interface RequestSender {
  (to: NodeId, request: Request, site: number, prefix: GroupPrefix): number;
  /** This is for a cluster with one group. */
  readonly all?: (to: NodeId, requests: readonly Request[], site: number) => number;
  /** If this is set, each client has its own connections. */
  readonly connections?: OwnConnections;
}

/** `client` is the number by which replicas know a client, divided by the ranges and the load generators. */
export interface OwnConnections {
  /** Numbers that are equal modulo this are sessions of one client. It must be set before any other use. */
  slots: number;
  /** Returns the queue of the client's connection, which it dials if necessary. */
  frames(node: NodeId, client: number): FrameQueue;
  /** Dials that connection soon, unless it exists. */
  connect(node: NodeId, client: number): void;
  /** Calls `then` in a turn, when all those connections are up. Until then, one that fails can end the run. */
  onceConnected(then: () => void): void;
  /** Cancels `onceConnected`. */
  stopWaiting(): void;
}

/** `numbers` is the number of ranges times that of load generators. */
export const overOwnConnections = (connections: OwnConnections, numbers: number): RequestSender => {
  const send: RequestSender = (to, request, _site, prefix) =>
    append(connections.frames(to, Math.floor(request.client / numbers)), request, prefix);
  return Object.assign(send, { connections });
};

const append = (frames: FrameQueue, request: Request, prefix: GroupPrefix): number => {
  const writer = joinFrame(frames, prefix);
  const before = writer.length;
  writeRequest(writer, request);
  return writer.length - before;
};

export const inFrames = (runtime: Pick<NodeRuntime, "frames">): RequestSender => {
  const one: RequestSender = (to, request, site, prefix) => append(runtime.frames(to, site), request, prefix);
  const all: RequestSender["all"] = (to, requests, site) => {
    let bytes = 0;
    for (let next = 0; next < requests.length;) {
      const writer = runtime.frames(to, site).join();
      const before = writer.length;
      next = writeRequests(writer, requests, next);
      bytes += writer.length - before;
    }
    return bytes;
  };
  return Object.assign(one, { all });
};
