/**
 * With the option `thrifty`, a leader proposes each command only to a quorum (I. Moraru, D. Andersen, M. Kaminsky,
 * "There Is More Consensus in Egalitarian Parliaments", SOSP 2013). The other members are *passive*. They get the
 * command together with its decision, which they must wait for anyway, and they do not vote.
 *
 * This only delays proposals and omits votes, as a network may, so no protocol's safety depends on it. Every follower
 * still gets each command once, in log order.
 */
import { byteSizeOf, wantedMembers, type Command } from "../core/command.ts";
import { hasReplica, millisecond, noReplicas, withReplica } from "../core/ids.ts";
import type { Micros, ReplicaId, ReplicaSet } from "../core/ids.ts";
import { flag } from "../core/option.ts";
import type { Effects, Env } from "../core/protocol.ts";
import { TrimmedArray } from "../core/trimmed-array.ts";

/** A race costs the votes of about one round trip, so at least this many round trips and this time lie between two. */
const roundTripsPerRace = 20;
const minRaceInterval = 100 * millisecond;
/** A round is late after twice the usual time plus this much, which allows for scheduling delays on a fast network. */
const slack = 5 * millisecond;
/** Passive followers acknowledge after this many bytes, for the leader's flow control. It also bounds one message. */
const bytesPerAcknowledgement = 32 * 1024;

/** The leader implements this. Positions count from 0. */
interface ThriftyLeader {
  /** Returns the members that decide the next position. Other followers, such as learners, are never passive. */
  members(): ReplicaSet;
  canDecide(replicas: ReplicaSet): boolean;
  /** Sends the ordinary proposal, which was withheld from these followers. */
  sendProposal(to: ReplicaSet, position: number, command: Command): void;
  /** Sends decided commands, the first of which is at `position`. The followers reply only if `acknowledge` is true. */
  sendDecided(to: ReplicaSet, position: number, commands: readonly Command[], acknowledge: boolean): void;
}

type Timers = Pick<Effects<never, never, "thrifty">, "setTimer" | "clearTimer">;

/** Represents the round that is being timed. */
interface Round {
  readonly position: number;
  readonly proposedAt: Micros;
  /** In a race, these are the first replicas to vote, up to a quorum. Otherwise it is null. */
  fastest: ReplicaSet | null;
}

/**
 * Chooses the followers of one leader by a *race*: a round goes to all, and the first quorum to vote gets the following
 * rounds. That measures distance, bandwidth, CPU and disk at once, and a follower that is catching up cannot win.
 * Races recur, so the leader returns to a follower that has recovered.
 */
export class ThriftyQuorum {
  /** Spread these into a protocol's options. */
  static readonly options = {
    thrifty: {
      ...flag(false, "the leader proposes only to the fastest quorum; the others get each command with its decision"),
      tries: [true],
    },
  };

  /** Spread these into a protocol's `probes`. */
  static readonly probes = ["thrifty round late", "thrifty quorum replaced"] as const;

  readonly #env: Env;
  readonly #timers: Timers;
  readonly #leader: ThriftyLeader;
  #passive = noReplicas;
  /** These are the latest proposals, which the passive followers have not been sent. They end before the position `#end`. */
  readonly #withheld = new TrimmedArray<Command>(() => 0);
  #end = 0;
  #lastProposedAt: Micros = 0;
  #unacknowledgedBytes = 0;
  #timed: Round | null = null;
  /** This is the usual time from a proposal to its decision. It rises at once, and falls slowly. */
  #roundTrip: Micros = 0;
  #roundTripsUntilRace = 0;
  #earliestRace: Micros = -Infinity;

  constructor(env: Env, timers: Timers, leader: ThriftyLeader) {
    this.#env = env;
    this.#timers = timers;
    this.#leader = leader;
  }

  /** Returns how many of the latest proposals this follower must not be sent yet. */
  withheldFrom(follower: ReplicaId): number {
    return hasReplica(this.#passive, follower) ? this.#withheldCount : 0;
  }

  /** Call it before each proposal is sent, in log order. Returns the followers to leave out. */
  propose(position: number, command: Command): ReplicaSet {
    const { now } = this.#env;
    // A quorum of the old members need not be one of the new members.
    if (wantedMembers(command) !== null) {
      this.askAll();
      return noReplicas;
    }
    const isRace = this.#roundTripsUntilRace <= 0 && now >= this.#earliestRace;
    if (isRace) {
      this.#sendWithheld();
      this.#roundTripsUntilRace = roundTripsPerRace;
      this.#earliestRace = now + minRaceInterval;
    }
    this.#end = position + 1;
    this.#lastProposedAt = now;
    if (isRace || this.#timed === null) this.#timeLastRound(isRace);
    if (isRace || this.#passive === noReplicas) return noReplicas;
    this.#withheld.push(command);
    return this.#passive;
  }

  /** Call it for each vote, the leader's own too, before the vote is counted. */
  voted(from: ReplicaId, position: number): void {
    const round = this.#timed;
    if (round === null || round.fastest === null || position < round.position) return;
    if (!this.#leader.canDecide(round.fastest)) round.fastest = withReplica(round.fastest, from);
  }

  /** Call it when the positions below `upTo` are decided. Returns the followers that need no other message about that. */
  decided(upTo: number): ReplicaSet {
    const informed = this.#sendDecided(Math.min(upTo, this.#end));
    const round = this.#timed;
    if (round === null || upTo <= round.position) return informed;
    const elapsed = this.#env.now - round.proposedAt;
    this.#roundTrip = Math.max(elapsed, Math.round((7 * this.#roundTrip + elapsed) / 8));
    this.#roundTripsUntilRace--;
    if (round.fastest !== null && this.#leader.canDecide(round.fastest)) this.#choose(round.fastest);
    if (upTo < this.#end) this.#timeLastRound(false);
    else this.#stopTiming();
    return informed;
  }

  /** Sends the withheld proposals. No follower is passive until the race that the next proposal starts has ended. */
  askAll(): void {
    this.#sendWithheld();
    this.#stopTiming();
    this.#passive = noReplicas;
    this.#roundTripsUntilRace = 0;
    this.#earliestRace = -Infinity;
  }

  /** Handles the timer `thrifty`. */
  onTimer(): void {
    this.#env.probe?.("thrifty round late");
    this.askAll();
  }

  #choose(quorum: ReplicaSet): void {
    const passive = (this.#leader.members() & this.#env.others & ~quorum) as ReplicaSet;
    if (passive === this.#passive) return;
    if (this.#passive !== noReplicas) this.#env.probe?.("thrifty quorum replaced");
    this.#sendWithheld();
    this.#passive = passive;
  }

  /** Positions are decided in order, so the timer of the last round covers all earlier ones. */
  #timeLastRound(isRace: boolean): void {
    const proposedAt = this.#lastProposedAt;
    this.#timed = { position: this.#end - 1, proposedAt, fastest: isRace ? noReplicas : null };
    if (this.#passive === noReplicas) this.#timers.clearTimer("thrifty");
    else this.#timers.setTimer("thrifty", proposedAt + 2 * this.#roundTrip + slack - this.#env.now);
  }

  #stopTiming(): void {
    this.#timed = null;
    this.#timers.clearTimer("thrifty");
  }

  #sendWithheld(): void {
    for (let position = this.#end - this.#withheldCount; position < this.#end; position++)
      this.#leader.sendProposal(this.#passive, position, this.#takeWithheld());
  }

  /** Returns the followers that it has sent to. */
  #sendDecided(upTo: number): ReplicaSet {
    let position = this.#end - this.#withheldCount;
    if (position >= upTo) return noReplicas;
    while (position < upTo) {
      const commands: Command[] = [];
      while (position + commands.length < upTo && this.#unacknowledgedBytes < bytesPerAcknowledgement) {
        const command = this.#takeWithheld();
        commands.push(command);
        this.#unacknowledgedBytes += byteSizeOf(command);
      }
      const acknowledge = this.#unacknowledgedBytes >= bytesPerAcknowledgement;
      if (acknowledge) this.#unacknowledgedBytes = 0;
      this.#leader.sendDecided(this.#passive, position, commands, acknowledge);
      position += commands.length;
    }
    return this.#passive;
  }

  get #withheldCount(): number {
    return this.#withheld.length - this.#withheld.start;
  }

  #takeWithheld(): Command {
    const { start } = this.#withheld;
    const command = this.#withheld.at(start)!;
    this.#withheld.trim(start + 1);
    return command;
  }
}
