/** A node of a Byzantine protocol, or of a run with traitors. Other nodes trust their peers, and pay for none of this. */
import { nodeOfAgent } from "../../../cluster/client/agent.ts";
import { InvariantError } from "../../../sdk/core/assert.ts";
import { DecodeError, Reader } from "../../../sdk/core/bytes.ts";
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { UsageError } from "../../../sdk/core/errors.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { firstAgent } from "../../../sdk/core/ranges.ts";
import { readRequest } from "../../../sdk/core/request.ts";
import { thrown } from "../../../sdk/core/thrown.ts";
import type { Treachery } from "../../../sdk/core/treachery.ts";
import type { TraitorEngine } from "../../../cluster/engine/traitor.ts";
import type { Layout } from "../../../cluster/group/layout.ts";
import type { NodeId } from "../../../cluster/group/spec.ts";
import { agentPrefix } from "../../transport/group-prefix.ts";
import { requestTag } from "./live-agent.ts";
import { LiveNode } from "./live-node.ts";
import type { Shared } from "./settings.ts";

/** A replica that has broken once breaks all the time, and more reports would only bury the first. */
const maxFailures = 10;

type Given = ConstructorParameters<typeof LiveNode>;

const isByzantine = (protocol: Protocol): boolean => capabilitiesOf(protocol).byzantine;

export const createNode = (...given: Given): LiveNode => {
  const [, , { mayBetray }, protocols] = given;
  return new (mayBetray === true || protocols.some(isByzantine) ? WaryNode : LiveNode)(...given);
};

class WaryNode extends LiveNode {
  readonly #own = this.byGroup.filter((replica) => replica !== undefined);
  #isTraitor = false;
  #failures = 0;
  /** The nodes that run a Byzantine protocol. */
  readonly #untrusted: ReadonlySet<NodeId>;

  constructor(...given: Given) {
    super(...given);
    const [{ groups, manager }, protocols] = [this.layout, given[3]];
    this.#untrusted = new Set(
      groups.flatMap(({ nodes }, group) => (isByzantine(protocols[group === manager ? 1 : 0]!) ? nodes : [])),
    );
  }

  betray(treachery: Treachery): void {
    this.#isTraitor = true;
    for (const { engine } of this.#own) (engine as TraitorEngine).betray(treachery, this.runtime.now);
    this.runtime.report({ type: "traitor" });
  }

  override attach(shared: Shared): void {
    super.attach(shared);
    if (this.#isTraitor) this.runtime.report({ type: "traitor" });
  }

  /** The engine drops the invalid messages of its own protocol. This drops the frames that do not get that far. */
  override receive(from: NodeId, bytes: Uint8Array, start: number, end: number): void {
    if (!this.#untrusted.has(from)) return this.#step(() => super.receive(from, bytes, start, end));
    try {
      if (this.layout.manager !== null) requireOwnName(this.layout, from, new Reader(bytes, start, end));
      super.receive(from, bytes, start, end);
    } catch (error) {
      this.#own[0]!.droppedFrame(from, reasonOf(error));
    }
  }

  override timer(timer: number): void {
    this.#step(() => super.timer(timer));
  }

  override linked(node: NodeId, up: boolean): void {
    this.#step(() => super.linked(node, up));
  }

  override durable(records: number): void {
    this.#step(() => super.durable(records));
  }

  override endTurn(): void {
    this.#step(() => super.endTurn());
  }

  /** Too many traitors may break a correct replica. That is a result of the run, as in the simulator, and must not end it. */
  #step(step: () => void): void {
    try {
      step();
    } catch (error) {
      if (this.settings.mayBetray !== true || error instanceof UsageError) throw error;
      if (++this.#failures <= maxFailures) this.#own[0]!.violated(reasonOf(error), "invariants");
    }
  }
}

/** A peer must not reply for a group of which it has no replica, or make requests in any name but its agent's. */
const requireOwnName = (layout: Layout, from: NodeId, frame: Reader): void => {
  if (frame.byte() !== agentPrefix) return;
  const [tag, group] = [frame.byte(), frame.byte()];
  if (tag !== requestTag) {
    if (layout.groupsOn(from).includes(group)) return;
    throw new DecodeError(`a reply for group ${group}, of which the sender has no replica`);
  }
  const { client, read } = readRequest(frame);
  if (client < firstAgent || nodeOfAgent(client) !== from || read !== undefined)
    throw new DecodeError("a request that the sender's agent cannot have made");
};

const reasonOf = (error: unknown): string =>
  error instanceof InvariantError || error instanceof DecodeError ? error.message : thrown(error);
