/**
 * Update processing (§3.1): updates go down the chain from the head, and acknowledgements come back up from the tail.
 */
import { mebibyte, type Command, type Env, type ReplicaId } from "paxbench";
import { keeps } from "./configuration.ts";
import type { Flow } from "./flow.ts";
import type { History } from "./history.ts";
import type { Membership } from "./membership.ts";
import type { MessageOf, Output } from "./messages.ts";
import type { Options } from "./options.ts";

/** The limits on the updates that the head has in flight. Further ones wait. */
const maxSent = 65_536;
const maxSentBytes = 16 * mebibyte;

export class Updates {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #membership: Membership;
  readonly #history: History;
  /**
   * The history's length when this server started, entered the epoch or became complete. An earlier tail may have
   * acknowledged any of it.
   */
  #inherited = 0;
  readonly #flows: readonly Flow[];
  /** One message carries at most this many bytes, unless a single update is larger. */
  readonly #partBytes: number;
  /** The limit of Sent while the link to the successor is full. It bounds a waiting time, so it scales with `suspect`. */
  readonly #maxQueuedBytes: number;
  /** The next position to send to the successor. It is null until the successor has reported where its history ends. */
  #next: number | null = null;

  constructor(
    env: Env,
    effects: Output,
    membership: Membership,
    history: History,
    flows: readonly Flow[],
    options: Options,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#membership = membership;
    this.#history = history;
    this.#flows = flows;
    this.#partBytes = options.snapshotPart;
    this.#maxQueuedBytes = maxSentBytes * Math.min(1, options.suspect / 1000);
  }

  get hasRoom(): boolean {
    const { length, executed } = this.#history;
    return length - executed < maxSent && !this.isCongested;
  }

  /** Whether Sent is at its limit, because a link is too slow for the load. Commands then wait only briefly. */
  get isCongested(): boolean {
    const { length, sentBytes } = this.#history;
    const isLinkFull = this.#next !== null && this.#next < length && this.#membership.successor !== null;
    return sentBytes >= (isLinkFull ? this.#maxQueuedBytes : maxSentBytes);
  }

  /** Whether this is the tail, and it has executed everything that any tail has acknowledged. */
  get isCurrentTail(): boolean {
    return this.#membership.isTail && this.#history.executed >= this.#inherited;
  }

  get sent(): number {
    return this.#membership.isComplete ? (this.#next ?? 0) : 0;
  }

  /** The head appends a client's update, and passes it on. */
  take(command: Command): void {
    this.#history.extend(this.#history.length, [command]);
    this.#passOn();
  }

  /**
   * Runs after a start, and in each new configuration (§3.2). The successor may lack part of Sent, and a new tail
   * acknowledges Sent.
   */
  onConfiguration(): void {
    const [membership, { length }] = [this.#membership, this.#history];
    this.#inherited = length;
    // In a new cluster the successor has nothing, so the first update need not wait for its heartbeat.
    this.#next = membership.epoch === 0 && length === 0 ? 0 : null;
    if (membership.isTail) this.#passOn();
  }

  /** Updates in transit to that peer may be lost. */
  onLinkDown(peer: ReplicaId): void {
    if (peer === this.#membership.successor) this.#next = null;
  }

  /** The successor's first heartbeat of an epoch, or on a new connection, says what it lacks. */
  onHeartbeat(sender: ReplicaId, { epoch, length }: MessageOf<"heartbeat">): void {
    const membership = this.#membership;
    if (this.#next === null && epoch === membership.epoch && sender === membership.successor) this.sendFrom(length);
  }

  /** Resumes sending at `from`, where the successor's history ends. */
  sendFrom(from: number): void {
    const [{ isComplete, successor, configuration }, { length }] = [this.#membership, this.#history];
    this.#next = from;
    // A learner that lacks nothing still needs a message to learn that.
    if (isComplete && from === length && !keeps(configuration, successor!)) this.#send(successor!, from, []);
    this.sendMore();
  }

  /** Sends the successor as many updates as flow control allows. */
  sendMore(): void {
    const [{ isComplete, successor }, { updates }] = [this.#membership, this.#history];
    if (!isComplete || successor === null || this.#next === null) return;
    // A learner that lacks compacted updates asks again, and gets a snapshot.
    if (this.#next < updates.start) return void (this.#next = null);
    const flow = this.#flows[successor]!;
    while (this.#next < updates.length && flow.hasRoom) {
      const from: number = this.#next;
      const commands = updates.part(from, maxSent, this.#partBytes);
      this.#next = from + commands.length;
      this.#send(successor, from, commands);
      flow.sent(commands);
    }
    if (this.#next < updates.length) this.#env.probe?.("updates wait for room on the link");
  }

  /** Returns false if the updates leave a gap in the history. */
  onUpdate(sender: ReplicaId, { epoch, from, commands, completes }: MessageOf<"update">): boolean {
    const [membership, history] = [this.#membership, this.#history];
    if (epoch !== membership.epoch || sender !== membership.predecessor) return true;
    if (from > history.length) return false;
    const added = history.extend(from, commands);
    if (!membership.isComplete && completes) {
      // No later server has more than this, because the sender passes nothing on in earlier epochs any more.
      membership.isComplete = true;
      this.#effects.persist({ type: "joined" });
      this.#inherited = history.length;
      this.#passOn();
    } else if (membership.isComplete && added.length > 0) this.#passOn();
    return true;
  }

  onStored({ epoch, upTo }: MessageOf<"stored">): void {
    if (epoch === this.#membership.epoch) this.acknowledged(epoch, upTo);
  }

  /**
   * Handles the report, from a replica in `epoch`, that a tail has had all updates below `upTo`. That stays true, but a
   * report from a later epoch is ignored, because that epoch may have discarded this server's history.
   */
  acknowledged(epoch: number, upTo: number): void {
    const [membership, history] = [this.#membership, this.#history];
    const end = Math.min(upTo, history.length);
    if (epoch > membership.epoch || end <= history.executed) return;
    history.executeUpTo(end, membership.isTail);
    // The ack need not wait for the journal, because it reports what the whole chain has made durable.
    if (membership.predecessor !== null)
      this.#effects.ahead.send(membership.predecessor, { type: "ack", epoch: membership.epoch, upTo: end });
  }

  /** Both messages wait for the journal, because the tail's reply promises that all servers have the updates. */
  #passOn(): void {
    const { epoch, successor } = this.#membership;
    if (successor !== null) this.sendMore();
    else this.#effects.send(this.#env.self, { type: "stored", epoch, upTo: this.#history.length });
  }

  /** An update waits for the journal, because no server may have what its predecessor could lose. */
  #send(successor: ReplicaId, from: number, commands: readonly Command[]): void {
    const completes = from + commands.length >= this.#inherited;
    this.#effects.send(successor, { type: "update", epoch: this.#membership.epoch, from, commands, completes });
  }
}
