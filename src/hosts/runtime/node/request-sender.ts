/** How a load sends its requests: in frames to paxbench's nodes, or through the adapter of an external system. */
import { writeRequest, writeRequests, type Request } from "../../../sdk/core/request.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { joinFrame, type GroupPrefix } from "../../transport/group-prefix.ts";
import type { NodeRuntime } from "./runtime.ts";

/** Sends requests of clients at `site`, and returns their size in bytes, or 0 if sizes are not counted. */
export interface RequestSender {
  (to: NodeId, request: Request, site: number, prefix: GroupPrefix): number;
  /** This is for a cluster with one group. */
  readonly all?: (to: NodeId, requests: readonly Request[], site: number) => number;
}

export const inFrames = (runtime: Pick<NodeRuntime, "frames">): RequestSender => {
  const one: RequestSender = (to, request, site, prefix) => {
    const writer = joinFrame(runtime.frames(to, site), prefix);
    const before = writer.length;
    writeRequest(writer, request);
    return writer.length - before;
  };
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
