/**
 * Chain Replication: R. van Renesse, F. Schneider, "Chain Replication for Supporting High Throughput and Availability"
 * (OSDI 2004), whose sections are cited. CRAQ: J. Terrace, M. Freedman, "Object Storage on CRAQ" (USENIX ATC 2009).
 * This file passes each input to its role. README.md lists the differences from the papers, and argues their safety.
 *
 *   §3.1        update processing, reply generation   updates.ts; history.ts commits and executes
 *   §3.1        query processing                      queries.ts
 *   §3.2        the master, failures of servers       master.ts, configuration.ts, `#enter`
 *   §3.2        extending a chain                     catch-up.ts, copier.ts
 *   CRAQ §2.3   clean and dirty keys, version query   dirty.ts, queries.ts
 */
import {
  hasReplica,
  invariant,
  mebibyte,
  membersOf,
  millisecond,
  noReplicas,
  originOf,
  WaitingQueue,
  type Command,
  type Env,
  type Micros,
  type ReadPath,
  type Replica,
  type ReplicaId,
  type ReplicaSet,
  type Status,
} from "paxbench";
import { CatchUp } from "./catch-up.ts";
import { keeps, nextAfter } from "./configuration.ts";
import { Dirty } from "./dirty.ts";
import { Flow } from "./flow.ts";
import { History } from "./history.ts";
import { Lease } from "./lease.ts";
import { Master } from "./master.ts";
import { Membership } from "./membership.ts";
import type { Configuration, JournalRecord, Message, MessageOf, Output, Timer } from "./messages.ts";
import { firstOrderOf, serversOf, shortestOf, type Options } from "./options.ts";
import { Peers } from "./peers.ts";
import { Queries } from "./queries.ts";
import { Updates } from "./updates.ts";

export class ChainReplica implements Replica<Message, JournalRecord, Timer> {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #heartbeat: Micros;
  readonly #suspect: Micros;
  /** At most this many bytes of executed updates are kept for servers that lack them. */
  readonly #keep: number;
  readonly #servers: ReplicaSet;
  readonly #isWitness: boolean;
  readonly #membership: Membership;
  readonly #history: History;
  /** The flow control of each link, for updates to a successor and for commands that are forwarded to a head. */
  readonly #flows: readonly Flow[];
  readonly #updates: Updates;
  readonly #peers: Peers;
  readonly #master: Master;
  readonly #catchUp: CatchUp;
  readonly #lease: Lease;
  readonly #dirty: Dirty | null;
  readonly #queries: Queries;
  /** The commands that wait for a reachable head, or for room there. */
  readonly #pending: WaitingQueue;

  // --- Updates and queries (§3.1). ---

  /**
   * An update enters at the head (§3.1). A replica forwards only the commands of its own clients, because two replicas
   * may each believe that the other is the head.
   */
  onRequest(command: Command): void {
    const { self } = this.#env;
    const { head } = this.#membership;
    if (head !== self && originOf(command.id) !== self) this.#effects.reject(command);
    else if (!this.#canServe) {
      if (head === self || this.#peers.reaches(head)) this.#effects.note("limit");
      this.#pending.add(command);
    } else if (head === self) this.#updates.take(command);
    else {
      this.#effects.forward(head, command);
      this.#flows[head]!.sent([command]);
    }
  }

  /** The tail answers a query (§3.1). In CRAQ any server does so if the keys are clean (§2.3). */
  onRead(command: Command, path: ReadPath): void {
    if (this.#isWitness) this.#effects.reject(command);
    else this.#queries.onRead(command, path === "lease");
  }

  onMessage(from: ReplicaId, message: Message): void {
    this.#dispatch(from, message);
    this.#queries.afterStep();
    while (this.#pending.length > 0 && this.#canServe) this.onRequest(this.#pending.take());
  }

  #dispatch(from: ReplicaId, message: Message): void {
    switch (message.type) {
      // Update processing (§3.1): updates go down the chain, and acks come back up.
      case "update":
        if (!this.#updates.onUpdate(from, message)) this.#catchUp.onGap();
        return;
      case "ack":
        return this.#updates.acknowledged(message.epoch, message.upTo);
      case "stored":
        return this.#updates.onStored(message);
      // Query processing (§3.1; CRAQ §2.3), and the leases that it needs.
      case "confirm":
        return this.#master.onConfirm(from, message);
      case "confirmed":
        return this.#lease.onConfirmed(from, message);
      case "askVersion":
        return this.#queries.onAskVersion(from, message);
      case "version":
        return this.#queries.onVersion(message);
      // The master (§3.2): failure detection, and Paxos on the next configuration.
      case "heartbeat":
        return this.#onHeartbeat(from, message);
      case "prepare":
        return this.#master.onPrepare(from, message);
      case "promise":
        return this.#master.onPromise(from, message);
      case "accept":
        // A server that is to be the tail asks for its lease now, so that the first query need not wait for it.
        if (message.configuration.order.at(-1) === this.#env.self) this.#lease.beginRound();
        return this.#master.onAccept(from, message);
      case "accepted":
        return this.#master.onAccepted(from, message);
      case "preempted":
        return this.#master.onPreempted(message);
      case "configured":
        return this.#enter(message.configuration);
      // Extending a chain (§3.2), and other catch-up.
      case "lack":
        return this.#catchUp.onLack(from, message);
      case "fetch":
        return this.#catchUp.onFetch(from, message);
      case "copy":
        return this.#catchUp.copier.onCopy(from, message);
      case "snapshotPart":
      case "snapshotReceived":
        this.#catchUp.transfer.onMessage(from, message);
        return;
      // Flow control, which the papers do not have.
      case "mark":
        // The echo need not wait for the journal, because it only reports what has left the link.
        return this.#effects.ahead.send(from, { ...message, type: "echo" });
      case "echo":
        this.#flows[from]!.onEcho(message);
        return this.#updates.sendMore();
    }
  }

  get #canServe(): boolean {
    const { head } = this.#membership;
    if (head === this.#env.self) return this.#updates.hasRoom;
    return this.#peers.reaches(head) && this.#flows[head]!.hasRoom && !this.#peers.latestOf(head).isCongested;
  }

  // --- Coping with server failures (§3.2). ---

  #enter(configuration: Configuration): void {
    const membership = this.#membership;
    if (configuration.epoch <= membership.epoch) return;
    const isKept = keeps(configuration, this.#env.self);
    invariant(!isKept || membership.isComplete, "the master keeps only complete servers");
    if (configuration.order[0] !== membership.head) this.#env.probe?.("new head");
    if (configuration.order.at(-1) !== membership.tail) this.#env.probe?.("new tail");
    if (membership.isComplete && !isKept) this.#env.probe?.("live server taken out of the chain");
    this.#history.record();
    this.#effects.persist({ type: "configured", configuration });
    this.#applyConfiguration(configuration);
    if (!isKept) this.#lease.reset();
    // Updates flow again once both ends of a link are in this epoch, and the heartbeat has told the predecessor so.
    for (const neighbor of [membership.predecessor, membership.successor])
      if (neighbor !== null) this.#effects.send(neighbor, { type: "configured", configuration });
    this.#updates.onConfiguration();
    this.#catchUp.restart();
    this.#queries.entered();
    this.#hintRoute();
    this.#sendHeartbeat();
  }

  #applyConfiguration(configuration: Configuration): void {
    this.#membership.enter(configuration);
    this.#master.entered();
    if (this.#membership.isComplete) return;
    this.#history.truncate();
    this.#dirty?.reset();
  }

  /** §3.2: the master informs clients which server is the head and which the tail. */
  #hintRoute(): void {
    const { epoch, head, tail, configuration } = this.#membership;
    const reads = this.#dirty === null ? tail : null;
    this.#effects.hintRoute({ epoch, writes: head, reads, copies: configuration.order.length });
  }

  /** A heartbeat also makes up for a lost `configured` or `ack`. */
  #onHeartbeat(from: ReplicaId, heartbeat: MessageOf<"heartbeat">): void {
    const { epoch, configuration } = this.#membership;
    const linksChanged = this.#peers.onHeartbeat(from, heartbeat);
    if (heartbeat.epoch < epoch) this.#effects.send(from, { type: "configured", configuration });
    this.#updates.acknowledged(heartbeat.epoch, heartbeat.executed);
    this.#updates.onHeartbeat(from, heartbeat);
    if (linksChanged) this.#master.consider();
  }

  /**
   * The heartbeat informs the master at once. A broken connection does not prove a crash, so leases must still expire.
   */
  onLink(peer: ReplicaId, up: boolean): void {
    this.#peers.onLink(peer, up);
    this.#catchUp.transfer.onLink(peer, up);
    if (!up) this.#updates.onLinkDown(peer);
    this.#sendHeartbeat();
  }

  onTimer(): void {
    if (!this.#isWitness) this.#catchUp.tick();
    this.#queries.tick();
    this.#master.tick();
    for (const peer of membersOf(this.#env.others)) if (this.#peers.reaches(peer)) this.#flows[peer]!.tick();
    // A client that times out sends its request again, and the congested link would carry it twice.
    if (this.#peers.latestOf(this.#membership.head).isCongested)
      this.#pending.rejectOld(this.#env.now - this.#suspect / 4);
    else this.#pending.rejectOld();
    const executed = membersOf(this.#servers).map((server) => this.#peers.latestOf(server).executed);
    this.#history.trim(Math.min(...executed), this.#keep);
    this.#sendHeartbeat();
    this.#effects.setTimer("heartbeat", this.#heartbeat);
  }

  /** A heartbeat waits for the journal, because the master relies on a learner that has reported being ready. */
  #sendHeartbeat(): void {
    const { epoch, isComplete, isOutside } = this.#membership;
    const { executed, length } = this.#history;
    this.#history.record();
    this.#effects.broadcast(this.#env.everyone, {
      type: "heartbeat",
      epoch,
      ...this.#peers.report(isComplete || (isOutside && this.#catchUp.copier.isClose)),
      isStuck: this.#master.isStuck,
      isCongested: this.#updates.isCongested,
      executed,
      length,
      sent: this.#updates.sent,
    });
  }

  // --- Construction, restart and status. ---

  /** `apportioned` selects CRAQ. */
  constructor(env: Env, effects: Output, options: Options, apportioned: boolean) {
    const suspect = options.suspect * millisecond;
    // A lease has expired by the time its holder is suspected.
    const leaseLength = (3 * suspect) / 4;
    const servers = serversOf(env.replicas, options);
    this.#env = env;
    this.#effects = effects;
    this.#heartbeat = options.heartbeat * millisecond;
    this.#suspect = suspect;
    this.#keep = (options.keep * mebibyte) / 2;
    this.#servers = servers;
    this.#isWitness = !hasReplica(servers, env.self);
    const membership = new Membership(env.self, {
      epoch: 0,
      order: firstOrderOf(env.replicas, options),
      learners: noReplicas,
    });
    const history = new History(effects);
    this.#flows = membersOf(env.everyone).map((peer) => new Flow(env, effects, peer, suspect / 8));
    const updates = new Updates(env, effects, membership, history, this.#flows, options);
    const peers = new Peers(env, membership, suspect);
    const lease = new Lease(env, effects, membership, leaseLength, options.drift);
    const dirty = apportioned ? new Dirty(history) : null;
    [this.#membership, this.#history, this.#updates] = [membership, history, updates];
    [this.#peers, this.#lease, this.#dirty] = [peers, lease, dirty];
    this.#master = new Master(env, effects, membership, suspect, leaseLength, {
      isQuorate: () => peers.isQuorate,
      isFirst: () => peers.isFirst,
      hasStuckPeer: () => peers.hasStuckPeer,
      next: () => nextAfter(membership.configuration, servers, shortestOf(env.replicas, options), peers.view()),
    });
    this.#catchUp = new CatchUp(env, effects, { membership, history, updates, peers }, servers, suspect, options);
    this.#queries = new Queries(env, effects, { membership, history, updates, lease, dirty }, suspect);
    this.#pending = new WaitingQueue(env, effects, 2 * suspect);
  }

  restore(journal: Iterable<JournalRecord>): void {
    for (const record of journal) {
      if (record.type === "configured") this.#applyConfiguration(record.configuration);
      else if (record.type === "joined") this.#membership.isComplete = true;
      else if (record.type === "promised" || record.type === "accepted") this.#master.restore(record);
      else this.#history.restore(record);
    }
    // This keeps no more updates than a compacted journal would.
    this.#history.trim(this.#history.executed, 0);
  }

  *compacted(): Generator<JournalRecord> {
    yield { type: "configured", configuration: this.#membership.configuration };
    if (this.#membership.isComplete) yield { type: "joined" };
    yield* this.#master.records();
    yield* this.#history.records();
  }

  start(): void {
    this.#peers.start();
    this.#master.start();
    this.#updates.onConfiguration();
    this.#hintRoute();
    this.#sendHeartbeat();
    this.#effects.setTimer("heartbeat", this.#heartbeat);
  }

  assertInvariants(): void {
    const { updates, executed, length, sentBytes } = this.#history;
    invariant(
      updates.start <= executed && executed <= length,
      "only executed updates are trimmed, and only updates in the history are executed",
    );
    invariant(executed < length || sentBytes === 0, "sentBytes is 0 when Sent is empty");
    invariant(keeps(this.#membership.configuration, this.#membership.head), "the head is complete");
    invariant(!this.#isWitness || length === 0, "a witness keeps no data");
  }

  status(): Status {
    const { role, epoch, configuration } = this.#membership;
    const { executed, length } = this.#history;
    return { role: this.#isWitness ? "witness" : role, epoch, order: configuration.order.join(" "), executed, length };
  }
}
