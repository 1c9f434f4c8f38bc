/**
 * Draws a walk that gets far, because most of it is normal operation. Each episode splits the cluster anew, and both
 * sides elect, serve requests, change members and catch up, so replicas fall far enough behind to need snapshots. The
 * faults are aimed: an episode may end in the middle of an exchange, a few messages arrive episodes later or just after
 * an election, and a replica may crash or stall between two messages of a rare type.
 */
import { hasReplica, majorityOf, membersOf, second, sizeOf, type ReplicaId } from "../../sdk/core/ids.ts";
import type { FaultKind } from "../../sdk/core/protocol.ts";
import { shuffled, type Random } from "../../sdk/core/random.ts";
import { Mail } from "./mail.ts";
import { nextMembers } from "./other-members.ts";
import { indexOnLink, requestOf } from "./rounds.ts";
import type { Step } from "./step.ts";
import { quorumOf } from "./tolerance.ts";
import type { Flight, Walk } from "./walk.ts";

/** Describes what one side does in an episode. */
interface Work {
  readonly side: readonly ReplicaId[];
  /** Clients send to this replica, and most timers that fire are its own. */
  actor: ReplicaId;
  requests: number;
  /** A timer fires whenever nothing else is left to do. */
  timers: number;
  /** This is true if the operator requests a change of members once the requests are answered. */
  changes: boolean;
  /** The share of the messages that is lost. */
  readonly loss?: number;
  /** The work is cut off this long after the last request or change was sent: first the decisions, then the rounds. */
  cutOff?: { readonly decisions: number; readonly rounds: number } | undefined;
  /** A replica has crashed between two messages, and the exchange gets a quiet time to begin again. */
  isInterrupted?: boolean;
}

/** No episode begins after about this many steps. */
const maxSteps = 400;
/** The work of one side needs a limit, because some protocols always have a message in flight. */
const maxRounds = 100;
/** This is longer than the timeouts of the protocol library. */
const longStall = 15 * second;

export class Episodes {
  readonly #walk: Walk;
  readonly #random: Random;
  readonly #mail: Mail;
  readonly #mayLose: boolean;
  readonly #mayLoseReplica: boolean;
  /** The number of elections after which stragglers have been released. */
  #elections = 0;
  /** This is true if the last episode was cut off, so that its leader may know something that no other replica does. */
  #isUnfinished = false;
  /** The value of `#writes` at the beginning of the episode, or at its latest election. */
  #writesBefore = 0;
  /** This is true if a quorum has answered no write. The walk then ends, because another election could hide the cause. */
  #isStuck = false;
  /** The smaller side of the last episode. */
  #few: readonly ReplicaId[] = [];

  constructor(walk: Walk, random: Random, excludes: readonly FaultKind[], mayLoseReplica: boolean) {
    this.#walk = walk;
    this.#random = random;
    this.#mail = new Mail(walk, random, excludes);
    this.#mayLose = !excludes.includes("loss");
    this.#mayLoseReplica = mayLoseReplica;
  }

  *steps(): Generator<Step> {
    const everyone = { side: [...this.#walk.nodes.keys()], actor: 0, timers: 2, changes: false };
    yield* this.#work({ ...everyone, requests: 3 });
    this.#mail.isHealthy = false;
    // The state grows, and replicas that miss something ask for it.
    yield* this.#work({ ...everyone, requests: this.#of(4, 8), loss: this.#mayLose ? 0.2 : 0 });
    // An episode that was cut off is usually followed by another one.
    const limit = (): number => (this.#isUnfinished ? 1.5 : 1) * maxSteps;
    for (let steps = 0, left = 3 + this.#random.below(6); left > 0 && steps < limit() && !this.#isStuck; left--) {
      for (const step of this.#episode()) {
        steps++;
        yield step;
      }
    }
    if (!this.#mayLoseReplica || this.#random.below(3) === 0) return;
    // The others must go on without the replicas that are down or cut off, as far as the protocol tolerates that.
    for (const [replica, { up }] of this.#walk.nodes.entries())
      if (!up || this.#few.includes(replica)) yield { type: "crash", replica, records: 0, forGood: true };
  }

  *#episode(): Generator<Step> {
    const {
      nodes,
      operator: { members },
      elected,
      settings,
    } = this.#walk;
    const random = this.#random;
    const deposes = random.unit() < (this.#isUnfinished || elected.length > 1 ? 0.75 : 0.45);
    const [many, few] = this.#sides(deposes);
    this.#few = few;
    const crossing = this.#mayLose
      ? this.#of("cut", "wait", "lose", "lose", "lose", "lose", "lose", "lose")
      : this.#of("cut", "cut", "wait");
    yield* this.#connect(many, crossing === "cut");

    const executed = (replica: ReplicaId): number => nodes[replica]!.executedCommands;
    const actorOf = (side: readonly ReplicaId[]): ReplicaId => {
      const voters = side.filter((replica) => hasReplica(members, replica));
      const leader = voters.find((replica) => replica === elected.at(-1));
      const laggard = voters.toSorted((a, b) => executed(a) - executed(b))[0];
      return (random.below(6) > 0 ? (leader ?? laggard) : voters[0]) ?? side[0]!;
    };
    const changes = (settings.spares ?? 0) > 0 && random.unit() < (deposes ? 0.4 : 0.8);
    const moment = {
      decisions: changes ? this.#of(0, 1, 1, 2, 2, 2) : random.below(2),
      rounds: this.#of(0, 0, 0, 0, 1, 2),
    };
    const cutOff = random.unit() < (changes ? 0.75 : 0.4) ? moment : undefined;
    const minor = { side: few, actor: few.length > 0 ? actorOf(few) : 0, requests: 0, changes: false };

    if (few.length > 0) {
      for (let left = this.#of(0, 2, 3, 3); left > 0; left--) yield this.#request(minor.actor);
      yield* this.#work({ ...minor, timers: this.#of(0, 0, 0, 0, 2) });
    }
    const [requests, timers] = [this.#of(deposes ? 2 : 0, 2, 2, 4, 8), this.#of(2, 3, 5)];
    const loss = this.#mayLose ? this.#of(0, 0, 0.1) : 0;
    const work: Work = { side: many, actor: actorOf(many), requests, timers, changes, loss, cutOff };
    this.#writesBefore = this.#writes;
    this.#isUnfinished = yield* this.#work(work);
    const isIdle = (): boolean => !this.#isUnfinished && requests > 0 && this.#writes === this.#writesBefore;
    if (isIdle()) this.#isUnfinished = yield* this.#work({ ...work, requests: 4, timers: 8, loss: 0 });
    // A protocol without elections may go on only after the timers of all replicas have fired for a while.
    for (let left = 3; left > 0 && elected.length === 0 && isIdle(); left--) {
      yield* this.#letTimePass(many);
      yield* this.#work({ ...work, requests: 2, timers: 1, changes: false, loss: 0, cutOff: undefined });
    }
    this.#isStuck = isIdle();
    if (this.#isStuck) return;
    if (this.#isUnfinished) yield* this.#cutOff(many);
    // A deposed leader would step down if it heard of its successor.
    if (!deposes) for (const replica of few) if (random.below(8) > 0) yield* this.#mail.leak(work.actor, replica);
    if (crossing === "lose") yield* this.#lose(({ from, to }) => many.includes(from) !== many.includes(to));

    // Otherwise the late messages wait for the next election.
    if (few.length === 0 || (!deposes && random.below(4) > 0)) return;
    yield* this.#releaseAt(minor.actor);
    yield* this.#work({ ...minor, timers: this.#of(1, 2, 2) });
  }

  /** Returns a side with a quorum of the members, and the rest. `deposes` says on which the last leader is. */
  #sides(deposes: boolean): readonly [many: ReplicaId[], few: ReplicaId[]] {
    const {
      nodes,
      operator: { members },
      lost,
      elected,
      settings,
    } = this.#walk;
    const alive = shuffled([...nodes.keys()], this.#random).filter((replica) => !hasReplica(lost, replica));
    const voters = alive.filter((replica) => hasReplica(members, replica));
    const rankOf = (replica: ReplicaId): number => (replica !== elected.at(-1) ? 0 : deposes ? 1 : -1);
    voters.sort((a, b) => rankOf(a) - rankOf(b));
    const quorum = quorumOf(settings.protocol, settings.options, sizeOf(members));
    const majority = majorityOf(sizeOf(members));
    const few = voters.slice(this.#of(quorum, quorum, quorum, majority, majority, deposes ? quorum : Infinity));
    for (const replica of alive) if (!hasReplica(members, replica) && this.#random.below(5) === 0) few.push(replica);
    return [alive.filter((replica) => !few.includes(replica)), few];
  }

  /** Restarts the larger side, and heals all links but, with `cut`, those between the sides. */
  *#connect(many: readonly ReplicaId[], cut: boolean): Generator<Step> {
    const { nodes } = this.#walk;
    for (const a of nodes.keys()) {
      for (let b = 0; b < a; b++) {
        const up = !cut || many.includes(a) === many.includes(b);
        if (this.#walk.isBroken(a, b) === up) yield { type: "link", between: [b, a], up };
      }
    }
    for (const replica of many) if (!nodes[replica]!.up) yield this.#restart(replica);
  }

  /** Delivers the side's messages round after round. Whenever none is left, a client asks or a timer fires. Returns whether the work was cut off. */
  *#work(work: Work): Generator<Step, boolean> {
    const { nodes, flights, elected } = this.#walk;
    const { side, loss = 0 } = work;
    const { stragglers } = this.#mail;
    let [answersBefore, end, lastDecision] = [-1, maxRounds, Infinity];
    for (let round = 0; round < end; round++) {
      for (const replica of side) {
        const records = nodes[replica]!.unsynced;
        if (records > 0) yield { type: "sync", replica, records };
      }
      const arriving = flights.filter(
        (each) => side.includes(each.from) && side.includes(each.to) && !stragglers.has(each),
      );
      for (const flight of arriving) {
        if (!flights.includes(flight)) continue;
        if (loss > 0 && this.#random.unit() < loss) yield this.#loss(flight);
        else if (this.#mail.isInterrupted(flight, work.isInterrupted !== true))
          yield* this.#random.below(4) === 0 ? this.#stall(flight) : this.#interrupt(flight, work);
        else yield* this.#mail.delivery(flight);
        if (this.#elections < elected.length) {
          this.#elections = elected.length;
          yield* this.#releaseAt(elected.at(-1)!);
          this.#writesBefore = this.#writes;
        }
        if (work.cutOff === undefined || this.#walk.decisions < lastDecision) continue;
        if (work.cutOff.rounds === 0) return true;
        [end, lastDecision] = [round + 1 + work.cutOff.rounds, Infinity];
      }
      if (arriving.length > 0) continue;
      this.#mail.idle();
      // A request that got no answer waits for a timer before it is sent again.
      const isServed = this.#answers !== answersBefore;
      if (isServed && (work.requests > 0 || work.changes)) {
        answersBefore = this.#answers;
        yield this.#ask(work);
        const isLast = work.requests === 0 && !work.changes;
        if (isLast && work.cutOff !== undefined) lastDecision = this.#walk.decisions + work.cutOff.decisions;
      } else if (work.timers-- > 0) {
        answersBefore = -1;
        yield* this.#fire(work);
        work.changes ||= work.isInterrupted === true && this.#walk.operator.pending !== null;
      } else return false;
    }
    return true;
  }

  /** The number of requests in the log that were answered so far. */
  get #writes(): number {
    return this.#walk.clients.reduce((sum, client) => sum + client.acknowledgedBy(0), 0);
  }

  get #answers(): number {
    return this.#walk.clients.reduce((sum, { answered }) => sum + answered, 0);
  }

  #ask(work: Work): Step {
    const [walk, random, replica] = [this.#walk, this.#random, work.actor];
    if (work.requests === 0) {
      work.changes = false;
      if (work.isInterrupted === true && walk.operator.pending !== null)
        return { type: "change", replica, members: membersOf(walk.operator.pending) };
      // Fewer than three members tolerate no failure, so such a draw is usually replaced by the current members.
      const wanted = nextMembers(walk, random);
      const members = wanted.length < 3 && random.below(5) > 0 ? membersOf(walk.operator.members) : wanted;
      return { type: "change", replica, members };
    }
    work.requests--;
    return this.#request(replica);
  }

  #request(replica: ReplicaId): Step {
    return requestOf(this.#walk, this.#random, this.#random.below(this.#walk.clients.length), replica);
  }

  /** Lets time pass until a timer is due. The other replicas' timers are late, which any model allows. */
  *#fire({ side, actor }: Work): Generator<Step> {
    const { nodes } = this.#walk;
    const earliest = side.reduce((a, b) => (nodes[b]!.wait < nodes[a]!.wait ? b : a));
    const replica = nodes[actor]!.wait < Infinity && this.#random.below(4) > 0 ? actor : earliest;
    const { wait } = nodes[replica]!;
    if (wait === Infinity) return;
    // Protocols without elections tick often and read the clock, so a few ticks alone would reach none of their timeouts.
    const time = this.#walk.elected.length === 0 ? Math.max(wait, this.#of(0, second)) : wait;
    if (time > 0) yield { type: "wait", time };
    yield { type: "timer", replica };
  }

  /** Lets half a second pass, and then fires the timers of a side that are due. */
  *#letTimePass(side: readonly ReplicaId[]): Generator<Step> {
    yield { type: "wait", time: second / 2 };
    for (const replica of side) if (this.#walk.nodes[replica]!.wait === 0) yield { type: "timer", replica };
  }

  /** Delays a message until its receiver has given up the exchange, of which the sender knows nothing. */
  *#stall({ to }: Flight): Generator<Step> {
    yield { type: "wait", time: longStall };
    yield { type: "timer", replica: to };
  }

  /** Crashes one end of a message's link, and restarts it. The sender then gets time to take the exchange up again. */
  *#interrupt({ from, to }: Flight, work: Work): Generator<Step> {
    const replica = this.#of(from, from, from, to);
    this.#walk.settings.coverage?.reached("crash between messages of a rare type");
    yield { type: "link", between: [from, to], up: false };
    yield { type: "crash", replica, records: 0 };
    yield { type: "link", between: [from, to], up: true };
    yield this.#restart(replica);
    // Otherwise the receiver would often turn to another replica.
    if (this.#random.below(3) > 0)
      for (const peer of work.side)
        if (peer !== from && peer !== to) yield { type: "link", between: [peer, to], up: false };
    work.actor = from;
    work.timers = Math.max(work.timers, 8);
    work.isInterrupted = true;
    work.cutOff = undefined;
    if (this.#random.below(6) > 0) [work.requests, work.changes] = [0, false];
  }

  /** Delivers most of the stragglers from and to a replica, which has just been elected or is cut off. */
  *#releaseAt(replica: ReplicaId): Generator<Step> {
    for (const straggler of this.#mail.stragglers)
      if ((straggler.from === replica || straggler.to === replica) && this.#random.below(5) > 0)
        yield* this.#mail.release(straggler);
  }

  /** Ends an episode in the middle of an exchange: what is under way may be lost, and so may a replica. */
  *#cutOff(side: readonly ReplicaId[]): Generator<Step> {
    if (this.#mayLose && this.#random.below(3) > 0) yield* this.#lose(({ to }) => side.includes(to));
    if (this.#random.below(2) === 0) return;
    const replica = this.#of(...side);
    const forGood = this.#mayLoseReplica && this.#random.below(3) > 0;
    if (forGood) yield { type: "crash", replica, records: 0, forGood };
    else yield { type: "crash", replica, records: 0 };
  }

  *#lose(isLost: (flight: Flight) => boolean): Generator<Step> {
    for (const flight of this.#walk.flights.filter((each) => isLost(each) && !this.#mail.stragglers.has(each)))
      yield this.#loss(flight);
  }

  #loss(flight: Flight): Step {
    return { type: "loss", from: flight.from, to: flight.to, place: indexOnLink(this.#walk, flight) };
  }

  #restart(replica: ReplicaId): Step {
    return { type: "restart", replica, compacts: this.#random.below(4) === 0 };
  }

  #of<const T>(...choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)]!;
  }
}
