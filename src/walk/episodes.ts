/**
 * A walk that gets far, because most of it is orderly. In each episode the cluster is split anew, and both sides work:
 * they elect, serve requests, change members and catch up. So replicas fall far enough behind to need snapshots. The
 * disorder is aimed: an episode may end in the middle of an exchange, a few messages arrive episodes later or just as a
 * replica begins to lead, and a replica may crash between two messages of a rare type.
 */
import { hasReplica, majorityOf, sizeOf, type ReplicaId } from "../core/ids.ts";
import type { FaultKind } from "../core/protocol.ts";
import type { Random } from "../core/random.ts";
import { Mail } from "./mail.ts";
import { nextWish } from "./other-members.ts";
import { placeOf, requestOf, shuffled } from "./rounds.ts";
import type { Step } from "./step.ts";
import { quorumOf } from "./tolerance.ts";
import type { Flight, Walk } from "./walk.ts";

/** What one side does in an episode. */
interface Work {
  readonly side: readonly ReplicaId[];
  /** Clients ask this replica, and mostly its timers fire. */
  actor: ReplicaId;
  requests: number;
  /** A timer fires whenever nothing else is left to do. */
  timers: number;
  /** The operator asks for members once the requests are answered. */
  changes: boolean;
  /** The work is cut off this many rounds after the last request or change was sent. */
  readonly lastRounds: number;
}

/** No episode begins after this many steps. */
const maxSteps = 500;
/** Rounds of one side in an episode, at most: some protocols always have something under way. */
const maxRounds = 100;

export class Episodes {
  readonly #walk: Walk;
  readonly #random: Random;
  readonly #mail: Mail;
  readonly #mayLose: boolean;
  readonly #mayLoseReplica: boolean;
  /** Elections that the stragglers have had their chance at. */
  #elections = 0;

  constructor(walk: Walk, random: Random, excludes: readonly FaultKind[], mayLoseReplica: boolean) {
    this.#walk = walk;
    this.#random = random;
    this.#mail = new Mail(walk, random, excludes);
    this.#mayLose = !excludes.includes("loss");
    this.#mayLoseReplica = mayLoseReplica;
  }

  *steps(): Generator<Step> {
    const side = [...this.#walk.replicas.keys()];
    yield* this.#work({ side, actor: 0, requests: 1, timers: 2, changes: false, lastRounds: Infinity });
    this.#mail.isHealthy = false;
    for (let steps = 0, left = 3 + this.#random.below(6); left > 0 && steps < maxSteps; left--) {
      for (const step of this.#episode()) {
        steps++;
        yield step;
      }
    }
  }

  *#episode(): Generator<Step> {
    const { replicas, members, elected, settings } = this.#walk;
    const [many, few] = this.#sides();
    const crossing = this.#of("cut", "wait", this.#mayLose ? "lose" : "wait", this.#mayLose ? "lose" : "cut");
    yield* this.#connect(many, crossing === "cut");

    const executed = (replica: ReplicaId): number => replicas[replica]!.engine?.executedCommands ?? 0;
    const actorOf = (side: readonly ReplicaId[]): ReplicaId => {
      const voters = side.filter((replica) => hasReplica(members, replica));
      const leader = elected.findLast((replica) => voters.includes(replica));
      const laggard = voters.toSorted((a, b) => executed(a) - executed(b))[0];
      return this.#of(leader, leader, laggard, undefined) ?? voters[0] ?? side[0]!;
    };
    const changes = (settings.spares ?? 0) > 0 && this.#random.below(2) === 0;
    const lastRounds = this.#random.below(2) === 0 ? Infinity : this.#random.below(changes ? 10 : 4);
    const requests = this.#of(0, 0, 1, 3, 8, 16);
    const timers = this.#of(2, 4, 8);
    const minor = { side: few, actor: few.length > 0 ? actorOf(few) : 0, changes: false, lastRounds: Infinity };

    if (few.length > 0) yield* this.#work({ ...minor, requests: this.#of(0, 1), timers: this.#of(0, 0, 2) });
    yield* this.#work({ side: many, actor: actorOf(many), requests, timers, changes, lastRounds });
    if (lastRounds < Infinity) yield* this.#cutOff(many);
    if (crossing === "lose") yield* this.#lose(({ from, to }) => many.includes(from) !== many.includes(to));

    for (const straggler of this.#mail.stragglers)
      if (this.#random.below(3) === 0) yield* this.#mail.release(straggler);
    if (few.length > 0) yield* this.#work({ ...minor, requests: 0, timers: this.#of(0, 1, 2) });
  }

  /** Returns a side with a quorum of the members, and the rest. The last leader is often among the rest. */
  #sides(): readonly [many: ReplicaId[], few: ReplicaId[]] {
    const { replicas, members, lost, elected, settings } = this.#walk;
    const alive = shuffled([...replicas.keys()], this.#random).filter((replica) => !hasReplica(lost, replica));
    const voters = alive.filter((replica) => hasReplica(members, replica));
    if (this.#random.below(3) === 0) voters.sort((a, b) => Number(a === elected.at(-1)) - Number(b === elected.at(-1)));
    const quorum = quorumOf(settings.protocol, settings.options, sizeOf(members));
    const majority = majorityOf(sizeOf(members));
    const few = voters.slice(this.#of(quorum, quorum, majority, Infinity));
    for (const replica of alive) if (!hasReplica(members, replica) && this.#random.below(5) === 0) few.push(replica);
    return [alive.filter((replica) => !few.includes(replica)), few];
  }

  /** Restarts the larger side, and heals all links but, with `cut`, those between the sides. */
  *#connect(many: readonly ReplicaId[], cut: boolean): Generator<Step> {
    const { replicas } = this.#walk;
    for (const a of replicas.keys()) {
      for (let b = 0; b < a; b++) {
        const up = !cut || many.includes(a) === many.includes(b);
        if (this.#walk.isBroken(a, b) === up) yield { type: "link", between: [b, a], up };
      }
    }
    for (const replica of many) if (replicas[replica]!.engine === null) yield this.#restart(replica);
  }

  /** Delivers the side's messages round after round. Whenever none is left, a client asks or a timer fires. */
  *#work(work: Work): Generator<Step> {
    const { replicas, flights, clients } = this.#walk;
    const { side } = work;
    const { stragglers } = this.#mail;
    const answers = (): number => clients.reduce((sum, { answered }) => sum + answered, 0);
    let [answersBefore, end] = [-1, maxRounds];
    for (let round = 0; round < end; round++) {
      for (const replica of side) {
        const records = replicas[replica]!.journal.unsynced;
        if (records > 0) yield { type: "sync", replica, records };
      }
      const arriving = flights.filter(
        (each) => side.includes(each.from) && side.includes(each.to) && !stragglers.has(each),
      );
      for (const flight of arriving) {
        if (!flights.includes(flight)) continue;
        if (yield* this.#mail.deliver(flight)) yield* this.#interrupt(flight, work);
        yield* this.#surpriseNewLeader();
      }
      if (arriving.length > 0) continue;
      // A request that got no answer waits for a timer before it is sent again.
      const isServed = answers() !== answersBefore;
      if (isServed && (work.requests > 0 || work.changes)) {
        answersBefore = answers();
        yield this.#ask(work);
        if (work.requests === 0 && !work.changes) end = Math.min(end, round + 1 + work.lastRounds);
      } else if (work.timers-- > 0) {
        answersBefore = -1;
        yield* this.#fire(work);
      } else return;
    }
  }

  #ask(work: Work): Step {
    const [walk, random, replica] = [this.#walk, this.#random, work.actor];
    if (work.requests === 0) {
      work.changes = false;
      return { type: "change", replica, members: nextWish(walk, random) };
    }
    work.requests--;
    return requestOf(walk, random, random.below(walk.clients.length), replica);
  }

  /** Lets time pass until a timer is due. The other replicas' timers are late, which any model allows. */
  *#fire({ side, actor }: Work): Generator<Step> {
    const { replicas } = this.#walk;
    const earliest = side.reduce((a, b) => (replicas[b]!.wait < replicas[a]!.wait ? b : a));
    const replica = replicas[actor]!.wait < Infinity && this.#random.below(5) > 0 ? actor : earliest;
    const time = replicas[replica]!.wait;
    if (time === Infinity) return;
    if (time > 0) yield { type: "wait", time };
    yield { type: "timer", replica };
  }

  /** Crashes one end of a message's link, and restarts it. The sender then gets time to take the exchange up again. */
  *#interrupt({ from, to }: Flight, work: Work): Generator<Step> {
    const replica = this.#of(from, from, to);
    this.#walk.settings.coverage?.reached("crash between messages of a rare type");
    yield { type: "link", between: [from, to], up: false };
    yield { type: "crash", replica, records: 0 };
    yield { type: "link", between: [from, to], up: true };
    yield this.#restart(replica);
    work.actor = from;
    work.timers = Math.max(work.timers, 4);
    if (this.#random.below(4) > 0) [work.requests, work.changes] = [0, false];
  }

  /** A replica that has just been elected may hear of things that it asked for long ago. */
  *#surpriseNewLeader(): Generator<Step> {
    const { elected } = this.#walk;
    if (elected.length === this.#elections) return;
    this.#elections = elected.length;
    const leader = elected.at(-1)!;
    if (this.#random.below(2) === 0) return;
    for (const straggler of this.#mail.stragglers)
      if (straggler.from === leader || straggler.to === leader) yield* this.#mail.release(straggler);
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
      yield { type: "loss", from: flight.from, to: flight.to, place: placeOf(this.#walk, flight) };
  }

  #restart(replica: ReplicaId): Step {
    return { type: "restart", replica, compacts: this.#random.below(3) === 0 };
  }

  #of<const T>(...choices: readonly T[]): T {
    return choices[this.#random.below(choices.length)]!;
  }
}
