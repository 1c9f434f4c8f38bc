/** Hosts a live node's agent, and carries the calls of agents and their replies in frames between the nodes. */
import { randomInt } from "node:crypto";
import { Agent, maxStarts, nodeOfAgent, type AgentHost, type AgentSettings } from "../../../cluster/client/agent.ts";
import { DecodeError, Reader, Writer } from "../../../sdk/core/bytes.ts";
import type { Micros } from "../../../sdk/core/ids.ts";
import { readRequest, writeRequest, type Request } from "../../../sdk/core/request.ts";
import type { RangeMap } from "../../../cluster/group/range-map.ts";
import type { GroupId, NodeId } from "../../../cluster/group/spec.ts";
import { agentPrefix } from "../../transport/group-prefix.ts";
import { readReply, writeReply, type Reply } from "../../../sdk/core/replies.ts";
import type { NodeRuntime } from "./runtime.ts";

/** An agent's frame has `agentPrefix`, one of these bytes, the group, and then the request or the reply. */
export const requestTag = 0;
const replyTag = 1;

export class LiveAgent implements AgentHost {
  readonly agent: Agent;
  readonly #runtime: NodeRuntime;
  readonly #self: NodeId;
  readonly #take: (group: GroupId, request: Request) => void;
  /** The frames to this node itself. They wait for the end of the step, because an engine is not reentrant. */
  readonly #loopback: Uint8Array[] = [];

  /** `take` gives a request to the node's replica of that group. */
  constructor(
    runtime: NodeRuntime,
    settings: Omit<AgentSettings, "start">,
    take: (group: GroupId, request: Request) => void,
  ) {
    this.#runtime = runtime;
    this.#self = settings.node;
    this.#take = take;
    // The number is random, because a node without a journal does not know how often it has started.
    this.agent = new Agent({ ...settings, start: randomInt(maxStarts) }, this);
  }

  /** Takes a frame without its prefix. Throws a `DecodeError`. */
  receive(from: NodeId, bytes: Uint8Array, start = 0, end = bytes.length): void {
    const reader = new Reader(bytes, start, end);
    const [tag, group] = [reader.byte(), reader.byte()];
    if (tag === requestTag) return this.#take(group, readRequest(reader));
    const reply = tag === replyTag ? readReply(reader) : null;
    if (reply === null) throw new DecodeError("an agent's frame that is neither a request nor a reply");
    this.agent.reply(from, group, reply.client, reply.sequence, reply.result);
  }

  /** Sends the reply of this node's replica of that group to the agent that it names. */
  respond(group: GroupId, reply: Reply): void {
    this.#post(nodeOfAgent(reply.client), replyTag, group, (writer) => writeReply(writer, reply));
  }

  /** Delivers the frames to this node itself. Returns whether there were any. */
  deliverOwn(): boolean {
    const frames = this.#loopback.splice(0);
    for (const frame of frames) this.receive(this.#self, frame);
    return frames.length > 0;
  }

  // --- AgentHost ---

  get now(): Micros {
    return this.#runtime.now;
  }

  reachable(node: NodeId): boolean {
    return node === this.#self || this.#runtime.reaches(node);
  }

  send(node: NodeId, group: GroupId, request: Request): void {
    this.#post(node, requestTag, group, (writer) => writeRequest(writer, request));
  }

  mapChanged(map: RangeMap): void {
    this.#runtime.report({ type: "map", map });
  }

  #post(node: NodeId, tag: number, group: GroupId, write: (writer: Writer) => void): void {
    const frames = node === this.#self ? null : this.#runtime.frames(node);
    const writer = frames?.begin() ?? new Writer();
    if (frames !== null) writer.byte(agentPrefix);
    writer.byte(tag);
    writer.byte(group);
    write(writer);
    if (frames === null) this.#loopback.push(writer.copy());
    else frames.end();
  }
}
