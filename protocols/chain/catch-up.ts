/**
 * How a server gets updates that it lacks: one in the chain from its predecessor, one outside from a server that has
 * executed more. So the copy for a newcomer is made while the chain serves (§3.2, Extending a Chain).
 */
import {
  mebibyte,
  membersOf,
  SnapshotTransfer,
  type Env,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
  type SnapshotOptions,
} from "paxbench";
import type { History } from "./history.ts";
import type { MessageOf, Output } from "./messages.ts";
import type { Peers } from "./peers.ts";
import type { Place } from "./place.ts";
import type { Updates } from "./updates.ts";

/** Of one copy, about. A link carries heartbeats, too. */
const copyBytes = mebibyte;

interface Parts {
  readonly place: Place;
  readonly history: History;
  readonly updates: Updates;
  readonly peers: Peers;
}

export class CatchUp {
  readonly transfer: SnapshotTransfer;
  /** Outside the chain: its last question brought all that there was. */
  isClose = false;
  readonly #env: Env;
  readonly #effects: Output;
  readonly #parts: Parts;
  readonly #servers: ReplicaSet;
  /** After which a question is asked again. */
  readonly #patience: Micros;
  #askedAt: Micros = -Infinity;
  /** The predecessor's length, as the last look knew it. */
  #expected = 0;

  constructor(
    env: Env,
    effects: Output,
    parts: Parts,
    servers: ReplicaSet,
    patience: Micros,
    options: SnapshotOptions,
  ) {
    const { place, history } = parts;
    this.#env = env;
    this.#effects = effects;
    this.#parts = parts;
    this.#servers = servers;
    this.#patience = patience;
    this.transfer = new SnapshotTransfer(
      env,
      effects,
      () => ({ place: [place.epoch, history.executed], state: effects.snapshot() }),
      ({ place: [epoch, upTo], state }) => {
        if (epoch! > place.epoch || upTo! <= history.length) return;
        history.install(upTo!, state);
        this.#askAgain();
      },
      options,
    );
  }

  /** In another configuration what was asked may be void, and the chain may have gone on without this server. */
  entered(): void {
    this.#askedAt = -Infinity;
    this.isClose = false;
  }

  /** With each heartbeat. */
  look(): void {
    const { place, history, peers } = this.#parts;
    this.transfer.look();
    if (place.predecessor !== null) {
      if (!place.isComplete || history.length < this.#expected) this.ask();
      this.#expected = peers.latestOf(place.predecessor).length;
    } else if (!place.isComplete) {
      // Who hears nothing of the chain may lack much, and the chain would stand still while it copies as a newcomer.
      const isHeard = (server: ReplicaId): boolean =>
        peers.reaches(server) && peers.latestOf(server).epoch === place.epoch;
      if (this.#donor() === undefined) this.isClose = place.configuration.order.some(isHeard);
      else this.ask();
    }
  }

  /** Unless an answer is on its way. */
  ask(): void {
    const { place, history } = this.#parts;
    const donor = place.predecessor ?? this.#donor();
    if (donor === undefined || this.#env.now - this.#askedAt < this.#patience) return;
    this.#askedAt = this.#env.now;
    this.#effects.send(donor, { type: "lack", epoch: place.epoch, from: history.length });
  }

  onLack(sender: ReplicaId, { epoch, from }: MessageOf<"lack">): void {
    const { place, history, updates } = this.#parts;
    const { executed } = history;
    if (from < history.updates.start) return this.transfer.offer(sender);
    if (from >= executed && epoch === place.epoch && sender === place.successor)
      return updates.repeatFrom(Math.min(from, history.length));
    const commands = from < executed ? history.updates.part(from, executed - from, copyBytes) : [];
    const more = from + commands.length < executed;
    this.#effects.send(sender, { type: "copy", epoch: place.epoch, from, commands, more });
  }

  onCopy(sender: ReplicaId, { epoch, from, commands, more }: MessageOf<"copy">): void {
    const { place, history, updates } = this.#parts;
    // A complete server has them all, and its successor's history must not grow but by its updates.
    if (epoch > place.epoch || from > history.length || place.isComplete) return;
    const isNews = history.extend(from, commands).length > 0;
    if (commands.length > 0) updates.acknowledged(epoch, from + commands.length);
    this.isClose = !more;
    if (!isNews) return;
    this.#env.probe?.("missing updates copied");
    this.#askedAt = -Infinity;
    if (more || sender === place.predecessor) this.ask();
  }

  #askAgain(): void {
    this.isClose = false;
    this.#askedAt = -Infinity;
    this.ask();
  }

  /** Of the servers in reach that have executed more than this one has: the last of the chain, which has least to do. */
  #donor(): ReplicaId | undefined {
    const { place, history, peers } = this.#parts;
    const candidates = [...membersOf(this.#servers), ...place.configuration.order];
    return candidates.findLast((server) => peers.reaches(server) && peers.latestOf(server).executed > history.length);
  }
}
