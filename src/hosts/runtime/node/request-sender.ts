/** How a load sends its requests: in frames to paxbench's nodes, or through the adapter of an external system. */
import { writeRequest, type Request } from "../../../sdk/core/request.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { joinFrame, type GroupPrefix } from "../../transport/group-prefix.ts";
import type { NodeRuntime } from "./runtime.ts";

/** Sends a request of a client at `site`. Returns its size in bytes, or 0 if sizes are not counted. */
export type RequestSender = (to: NodeId, request: Request, site: number, prefix: GroupPrefix) => number;

export const inFrames =
  (runtime: Pick<NodeRuntime, "frames">): RequestSender =>
  (to, request, site, prefix) => {
    const writer = joinFrame(runtime.frames(to, site), prefix);
    const before = writer.length;
    writeRequest(writer, request);
    return writer.length - before;
  };
