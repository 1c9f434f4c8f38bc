/** One replica of a walk. It connects its engine to the walk's messages in flight, and throws what its protocol throws. */
import { Reader, Writer } from "../../sdk/core/bytes.ts";
import type { CommandId } from "../../sdk/core/command.ts";
import {
  lowestOf,
  noReplicas,
  withoutReplica,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../../sdk/core/ids.ts";
import type { OperationResult } from "../../sdk/core/operation.ts";
import type { Attributes, Note } from "../../sdk/core/protocol.ts";
import { firstAgent } from "../../sdk/core/ranges.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { RequestTable } from "../../sdk/core/request-table.ts";
import type { Request } from "../../sdk/core/request.ts";
import { validRepliesIn, writeReplies } from "../../sdk/core/replies.ts";
import { Slice } from "../../sdk/core/slice.ts";
import type { EngineHost } from "../../cluster/engine/host.ts";
import type { NodeSettings } from "../../cluster/group/replica.ts";
import { replicaOn, type NodeId } from "../../cluster/group/spec.ts";
import type { CheckedGroup } from "../../hosts/sim/checked-group.ts";
import { CheckedReplica } from "../../hosts/sim/checked-replica.ts";
import { operatorNumber } from "../../hosts/sim/checked-shard.ts";
import { Journal } from "../../hosts/sim/journal.ts";
import type { WalkedNode } from "./node.ts";
import type { Walk } from "./walk.ts";

export class WalkedReplica extends CheckedReplica implements EngineHost {
  readonly journals = true;
  readonly #walk: Walk;
  readonly #node: WalkedNode;
  /** The deadline of each timer on the node's clock, or Infinity if it is not set. */
  readonly #deadlines: Micros[];

  constructor(walk: Walk, node: WalkedNode, group: CheckedGroup, self: ReplicaId) {
    super(group, self, new Journal(), { clock: walk, trace: walk.trace, coverage: walk.settings.coverage });
    this.#walk = walk;
    this.#node = node;
    this.#deadlines = group.spec.protocol.timers.map(() => Infinity);
  }

  start(node: NodeSettings, compacts: boolean): void {
    this.boot(this, node, compacts, this.#node.now);
    this.engine!.assertInvariants();
  }

  override crash(lost: number): void {
    this.#deadlines.fill(Infinity);
    super.crash(lost);
  }

  /** The earliest deadline of its timers. */
  get deadline(): Micros {
    let earliest = Infinity;
    for (const deadline of this.#deadlines) if (deadline < earliest) earliest = deadline;
    return earliest;
  }

  // --- Inputs. The replica must be up. ---

  receive(from: NodeId, { bytes, start, end }: Slice): void {
    this.engine!.receive(replicaOn(this.group.spec, from), bytes, start, end, this.#node.now);
    this.#endInput();
  }

  /** With `held` the requests are proposed after the next input. */
  request(requests: readonly Request[], held: boolean): void {
    const isEncoded = this.#walk.settings.batch !== undefined;
    for (const request of requests) {
      this.trace?.received(this.#walk.now, this.lane, request);
      if (isEncoded) this.requests.add(request);
      else this.engine!.request(request, this.#node.now);
    }
    if (isEncoded) this.requests.deliver(this.engine!, this.#node.now);
    if (!held) this.#endInput();
  }

  change(sequence: number, members: ReplicaSet): void {
    this.engine!.change(operatorNumber, sequence, members, this.#node.now);
    this.#endInput();
  }

  transfer(successor: ReplicaId): void {
    this.engine!.transfer(successor, this.#node.now);
    this.#endInput();
  }

  sync(records: number): void {
    this.journal.sync(records);
    this.trace?.synced(this.#walk.now, this.lane);
    this.engine!.durable(this.journal.durableSinceStart, this.#node.now);
    this.#endInput();
  }

  compact(): void {
    this.journal.rewrite(this.engine!.compacted()!);
    this.engine!.assertInvariants();
  }

  peerDown(node: NodeId): void {
    const peer = replicaOn(this.group.spec, node);
    if (peer < 0) return;
    this.trace?.peerDown(this.#walk.now, this.lane, peer);
    this.engine!.peerDown(peer, this.#node.now);
    this.#endInput();
  }

  link(node: NodeId, up: boolean): void {
    const peer = replicaOn(this.group.spec, node);
    if (peer < 0) return;
    this.trace?.link(this.#walk.now, this.lane, peer, up);
    this.engine!.link(peer, up, this.#node.now);
    this.#endInput();
  }

  /** Fires the timer with the earliest deadline. */
  fire(): void {
    const timer = this.#deadlines.indexOf(this.deadline);
    this.#deadlines[timer] = Infinity;
    this.trace?.timer(this.#walk.now, this.lane, timer);
    this.engine!.timer(timer, this.#node.now);
    this.#endInput();
  }

  #endInput(): void {
    this.requests.propose(this.engine!);
    this.engine!.assertInvariants();
  }

  // --- EngineHost ---

  frame(): Writer {
    return this.#walk.frames.begin();
  }

  transmit(to: ReplicaSet, bytes: Uint8Array, start: number, end: number): void {
    const { id, spec } = this.group;
    for (let rest = to; rest !== noReplicas; rest = withoutReplica(rest, lowestOf(rest)))
      this.#walk.send(this.#node.id, spec.nodes[lowestOf(rest)]!, id, new Slice(bytes, start, end));
  }

  append(bytes: Uint8Array, length: number): boolean {
    this.trace?.persisted(this.#walk.now, this.lane, bytes.subarray(0, length));
    this.journal.append(bytes, length);
    this.#walk.written++;
    if (this.#walk.settings.syncsAtOnce !== true) return false;
    this.journal.sync(1);
    return true;
  }

  setTimer(timer: number, delay: Micros): void {
    this.#deadlines[timer] = this.#node.now + delay;
  }

  clearTimer(timer: number): void {
    this.#deadlines[timer] = Infinity;
  }

  /** Replies arrive at once. */
  respond(client: number, sequence: number, result: OperationResult | null, header?: ResponseHeader): void {
    const { now, operator, load, agents } = this.#walk;
    if (client === operatorNumber) return operator.reply(sequence, result);
    this.trace?.answered(now, this.lane, client, sequence, now, result, header);
    this.trace?.replied(now, this.lane, client, sequence);
    if (client < firstAgent) load.reply(this.#node.id, this.group.id, client, sequence, result, header);
    else if (header?.vote === undefined) agents.reply(this.#node.id, this.group.id, client, sequence, result);
  }

  /** Like a live host, this one encodes the replies to a table. The simulator does not, so the two modes run both paths. */
  respondAll(table: RequestTable, position: number | null): boolean {
    const writer = new Writer();
    for (let row = 0; row < table.count;) row = writeReplies(writer, table, row, position);
    for (const { client, sequence, result, header } of validRepliesIn(new Reader(writer.copy())))
      this.respond(client, sequence, result, header);
    return true;
  }

  // --- Observer: what the generators of steps aim at, on top of the checks. A walk measures nothing. ---

  override decided(position: number, command: CommandId, attributes: Attributes | null, payload: Slice): void {
    super.decided(position, command, attributes, payload);
    if (this.group.id === 0) this.#walk.decided(position);
  }

  override membersChanged(members: ReplicaSet, change: number): void {
    super.membersChanged(members, change);
    this.#walk.operator.changed(members, change);
    this.#walk.load.membersChanged(members, change);
  }

  override noted(note: Note, value: number | undefined): void {
    super.noted(note, value);
    if (note === "leader" && this.group.id === 0) this.#walk.elected.push(this.self);
  }

  committed(): void {}

  executed(): void {}

  read(): void {}

  interfered(): void {}
}
