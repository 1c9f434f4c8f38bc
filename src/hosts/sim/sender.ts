import type { Slice } from "../../sdk/core/slice.ts";
import { isForwarding } from "../../cluster/engine/frames.ts";
import type { GroupId, NodeId } from "../../cluster/group/spec.ts";
import type { Recorder } from "../../cluster/measure/recorder.ts";
import type { Link } from "./network.ts";
import { eventFor, nodeEvent } from "./node-events.ts";
import type { World } from "./world.ts";

/** Puts one node's frames on their links. Each copy that arrives is an event of the receiving node. */
export class Sender {
  readonly #world: World;
  readonly #self: NodeId;
  /** The link to each peer. */
  readonly #links: readonly (Link | undefined)[];
  readonly #recorder: Recorder;
  readonly #hasListeners: boolean;

  constructor(world: World, self: NodeId, recorder: Recorder) {
    const { network, steps, hooks } = world;
    this.#world = world;
    this.#self = self;
    this.#links = network.linksFrom(self);
    this.#recorder = recorder;
    this.#hasListeners = steps[0]!.catchUps !== null || hooks.sent !== undefined || hooks.trace !== undefined;
  }

  send(to: NodeId, group: GroupId, frame: Slice): void {
    const { queue, network, nodes, causes } = this.#world;
    const { path, session } = this.#links[to]!;
    const bytes = frame.end - frame.start;
    this.#recorder.sent(bytes);
    if (this.#hasListeners) this.#notify(to, group, frame);
    let copies: number = path.copies();
    // The contract promises that a forwarded command arrives at most once.
    if (copies > 1 && isForwarding(frame.bytes[frame.start])) copies = 1;
    if (copies > 1) this.#world.hooks.coverage?.reached("message duplicated");
    const kind = eventFor(group, nodeEvent.frame);
    const contents = causes?.cargo[group]!.ofFrame(frame);
    if (contents !== undefined && this.#recorder.isOpen) causes!.explainer.sent(contents.type, bytes);
    for (const node = nodes[to]!; copies > 0; copies--) {
      // A node that is down has no connection, so frames for it take no share of the sender's card.
      const inCards = network.cards && node.up ? network.passCards(this.#self, to, path, queue.now, bytes) : 0;
      const arrival = path.arrival(queue.now, bytes, inCards);
      const receiver = causes?.sendFrame(node, contents!, { to: node, queued: path.queued, arrival }) ?? node;
      network.bytesInFlight += bytes;
      queue.push(arrival, receiver, kind, this.#self, session, frame);
    }
  }

  #notify(to: NodeId, group: GroupId, frame: Slice): void {
    const { queue, steps, hooks } = this.#world;
    const { catchUps, nodes } = steps[group]!;
    const { bytes, start, end } = frame;
    catchUps?.sent(nodes.indexOf(this.#self), nodes.indexOf(to), end - start, queue.now);
    hooks.sent?.(queue.now, this.#self, to, bytes.subarray(start, end));
    const { trace } = hooks;
    trace?.sent(
      queue.now,
      trace.laneOf(group, this.#self),
      trace.laneOf(group, to),
      queue.now + this.#links[to]!.path.trip,
      frame,
    );
  }
}
