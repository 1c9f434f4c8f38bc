/**
 * Draws a short walk in which a replica that serves reads by itself is replaced as early as the protocol allows, and is then asked.
 * Other walks pause before each election, so every lease has run out. A handover follows four rules:
 *
 * 1. No time is wasted. Each timer fires when it is due, and steps take almost no time. The holder's clock is as slow, and the
 *    others are as fast, as the protocol's `drift` allows.
 * 2. The others have a reason not to wait: one of them has not heard the holder for long, they have restarted, they are told that
 *    it is down, or an operator has asked for a transfer or a change.
 * 3. The successor is asked before its first messages arrive, when it may not know all that has been decided.
 * 4. The holder is asked once the others have answered a write: before its timers fire, before and after the late replies to its
 *    last messages, while a minority still confirms it, and after its next messages have reached its successor's voters.
 */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import { conflicts, noop, type Command } from "../../../sdk/core/command.ts";
import { membersOf, type ReplicaId } from "../../../sdk/core/ids.ts";
import { distinct } from "../../../sdk/core/lists.ts";
import { shuffled } from "../../../sdk/core/random.ts";
import { nextMembers } from "../other-members.ts";
import { nextCommandOf } from "../rivals.ts";
import { typeOf } from "../rounds.ts";
import { fresh, never } from "../short-walk.ts";
import type { Step } from "../step.ts";
import { quorumOf } from "../tolerance.ts";
import type { Flight } from "../walk.ts";
import { Sides, type Stretch } from "./sides.ts";

const chance = {
  /** The holder is any replica instead of the leader, because followers may have leases too. */
  anyHolder: 0.15,
  /** Each of these reasons is drawn by itself, because a protocol may wait longer for one than it would without it. */
  neglect: 0.6,
  transfer: 0.3,
  change: 0.5,
  restart: 0.35,
  hint: 0.35,
  brokenLinks: 0.2,
  /** A neglected replica stands still until its timer is due. Otherwise it runs, which a protocol that counts ticks needs. */
  standsStill: 0.6,
  /** Only the holder knows that its last write is decided. A rival that lacks this write may be unable to win. */
  lastWrite: 0.3,
  /** The holder and its minority go on during the election. Otherwise they stand still. */
  goesOn: 0.3,
};

/** A replica is neglected for up to this many messages, which is a few timeouts of most protocols. */
const maxNeglect = 160;
/** A write is repeated after this many messages, and then after twice as many each time. */
const [firstWait, attempts] = [8, 6];
/** This covers a timeout of 2 s with a tick of 10 ms at three replicas. */
const maxTimers = 600;
const maxSteps = 1500;

export class Handovers extends Sides {
  #holder: ReplicaId = 0;
  /** The latest write. Reads of its keys are preferred. */
  #written: Command = noop;

  *steps(): Generator<Step> {
    yield* this.#handovers().take(maxSteps);
  }

  *#handovers(): Generator<Step> {
    yield* this.exchange({ side: this.all });
    for (let left = this.of([1, 1, 2]); left > 0; left--) {
      yield* this.#write({ side: this.all });
      yield* this.exchange({ side: this.all });
      const members = shuffled(membersOf(this.walk.operator.members), this.random);
      const holder = (this.#holder = this.is(chance.anyHolder) ? members[0]! : (this.leader ?? members[0]!));
      const peers = members.filter((replica) => replica !== holder);
      if (peers.length === 0) return;
      const { protocol, options } = this.walk.settings;
      const minority = [holder, ...peers.slice(quorumOf(protocol, options, members.length))];
      const others = [peers[0]!, ...this.without(peers[0], ...minority)];
      // Some protocols request a lease only when a read needs one.
      yield* this.#read(holder, this.all);
      yield* this.#prepare(others);
      const replies = this.walk.flights.filter(({ to }) => to === holder);
      yield* this.#replace(minority, others);
      yield* this.#askHolder(minority, replies);
      this.release();
    }
  }

  /** Gives the `others` their reasons. The first of them is the holder's rival. */
  *#prepare(others: readonly ReplicaId[]): Generator<Step> {
    const { protocol, spares = 0 } = this.walk.settings;
    const [holder, rival] = [this.#holder, others[0]!];
    // The holder gets its messages last, so an election ends before it hears of it.
    const side = [...this.without(holder), holder];
    const until = this.nextElection();
    const transfers = capabilitiesOf(protocol).transfersLeadership && this.is(chance.transfer);
    if (transfers) yield { type: "transfer", replica: holder, to: rival };
    else if (spares > 0 && this.is(chance.change)) {
      const members = this.of([this.without(holder), nextMembers(this.walk, this.random)]);
      yield { type: "change", replica: holder, members };
      yield* this.#run({ side, until: () => until() || this.walk.operator.pending === null }, maxNeglect);
      yield* this.exchange({ side, until });
    }
    if (this.is(chance.neglect)) yield* this.#neglect(rival, { side, until });
    if (until()) return;
    if (!transfers) yield* this.#lastWords(rival);
    if (this.is(chance.restart)) for (const replica of others.slice(1)) yield* this.restart(replica);
    if (this.is(chance.brokenLinks)) yield* this.breakLinks([holder], others);
    if (this.is(chance.hint)) for (const replica of others) yield { type: "peerDown", replica, peer: holder };
    // A transfer that has timed out may still begin. Other late messages would only calm the rival.
    if (!transfers) return;
    this.release(({ to }) => to === rival);
    yield* this.exchange({ side: [rival, holder], holds: ({ to }) => to === holder });
  }

  /** The holder serves on, and renews its lease, but the rival does not hear it. */
  *#neglect(rival: ReplicaId, { side, until }: Required<Omit<Stretch, "holds">>): Generator<Step> {
    const rest = side.filter((replica) => replica !== rival);
    if (this.is(chance.standsStill))
      yield* this.#run({ side: rest, until: () => until() || this.walk.nodes[rival]!.wait === 0 }, maxNeglect);
    else {
      const holds: Stretch["holds"] = ({ from, to }) => from === this.#holder && to === rival;
      yield* this.#run({ side, until, holds }, this.random.below(maxNeglect));
    }
    if (until()) return;
    this.hold();
    yield* this.#read(this.#holder, rest);
  }

  /** The holder's last messages arrive, except at the rival, and the replies to them are late. */
  *#lastWords(rival: ReplicaId): Generator<Step> {
    const { walk } = this;
    const holder = this.#holder;
    const side = this.without(rival);
    if (this.is(chance.lastWrite)) {
      yield* this.#write({ side: [holder, ...this.without(holder, this.of([rival, undefined]))] });
      for (const flight of walk.flights) if (flight.from === holder) flight.heldIn = never;
      return;
    }
    const holds: Stretch["holds"] = ({ to }) => to === holder;
    yield* this.#run({ side, holds }, 2 * side.length);
    yield* this.#read(holder, side, holds);
    this.hold();
  }

  *#replace(minority: readonly ReplicaId[], others: readonly ReplicaId[]): Generator<Step> {
    const side = this.is(chance.goesOn) ? [...others, ...minority] : others;
    const holds: Stretch["holds"] = ({ from, to }) => others.includes(from) !== others.includes(to);
    if (this.leader === this.#holder) yield* this.#run({ side, holds, until: this.nextElection() }, maxNeglect);
    const { leader } = this;
    if (leader !== undefined && others.includes(leader)) {
      this.hold();
      yield* this.#read(leader, others);
      this.release(({ from, to }) => from === leader && others.includes(to));
    }
    yield* this.#write({ side, holds }, others);
  }

  /** The `replies` were sent before the holder was replaced. */
  *#askHolder(minority: readonly ReplicaId[], replies: readonly Flight[]): Generator<Step> {
    const holder = this.#holder;
    this.hold();
    yield* this.#read(holder, minority);
    this.release((flight) => replies.includes(flight));
    yield* this.exchange({ side: this.all, holds: ({ to }) => to !== holder });
    yield* this.#read(holder, minority);
    yield* this.#run({ side: minority }, 2 * this.all.length);
    yield* this.#read(this.of(minority), minority);
    // Most replies would depose the holder, so only one type of its messages reaches the voters.
    const types = distinct(
      this.walk.flights.filter(({ from, heldIn }) => from === holder && heldIn === fresh).map(typeOf),
    );
    if (this.leader === holder || types.length === 0) return;
    const [side, type] = [this.without(this.leader), this.of(types)];
    yield* this.exchange({ side, holds: (flight) => flight.from === holder && typeOf(flight) !== type });
    yield* this.#read(holder, side);
  }

  /** Returns the idle clients whose next operation is a read, or else those whose next one is a write. */
  #clientsThat(reads: boolean): { readonly client: number; readonly command: Command }[] {
    return this.walk.clients.flatMap(({ busy }, client) => {
      const command = busy ? undefined : nextCommandOf(this.walk, client);
      return command?.readOnly === reads ? { client, command } : [];
    });
  }

  *#read(replica: ReplicaId, side: readonly ReplicaId[], holds?: Stretch["holds"]): Generator<Step> {
    const readers = this.#clientsThat(true);
    const reader = readers.find(({ command }) => conflicts(command, this.#written)) ?? readers[0];
    if (reader !== undefined) yield { type: "request", client: reader.client, replica };
    yield* this.exchange({ side, holds });
  }

  /** Sends the write that most reads are waiting to see to one of the `servers`, until it is answered. */
  *#write(stretch: Stretch, servers = stretch.side): Generator<Step> {
    const readers = this.#clientsThat(true);
    const readersOf = (write: Command): number => readers.filter(({ command }) => conflicts(command, write)).length;
    const [writer] = this.#clientsThat(false).sort((a, b) => readersOf(b.command) - readersOf(a.command));
    if (writer === undefined) return;
    this.#written = writer.command;
    const isAnswered = (): boolean => !this.walk.clients[writer.client]!.busy;
    for (let nth = 0; nth < attempts; nth++) {
      const replica = servers.find((each) => each === this.leader) ?? this.of(servers);
      yield { type: "request", client: writer.client, replica };
      yield* this.#run({ ...stretch, until: isAnswered }, firstWait << nth);
      if (isAnswered()) return;
    }
  }

  /** Whenever no message is left, the side's next timer fires, until it has sent that many `messages`. */
  *#run(stretch: Stretch, messages: number): Generator<Step> {
    const { walk } = this;
    const end = walk.sent + messages;
    const nodes = stretch.side.map((replica) => walk.nodes[replica]!);
    for (let left = maxTimers; left > 0; left--) {
      yield* this.exchange(stretch);
      const { id, wait } = nodes.reduce((a, b) => (b.wait < a.wait ? b : a));
      if (stretch.until?.() === true || walk.sent >= end || wait === Infinity) return;
      if (wait > 0) yield { type: "wait", time: wait, slow: this.#holder };
      yield { type: "timer", replica: id };
    }
  }
}
