/** Runs a layer and its base as one replica: it gives each its inputs, and stands between the base's queue and its log. */
import { invariant } from "../core/assert.ts";
import type { Ballot } from "../core/ballot.ts";
import { isMerged, noop, wantedMembers, type Command } from "../core/command.ts";
import type { ReplicaId } from "../core/ids.ts";
import { partsOf } from "../core/merged.ts";
import type { Effects, Env, Protocol, Replica, Status, Tagged } from "../core/protocol.ts";
import type { ReadPath } from "../core/read-kind.ts";
import type { BaseLog, Layer, LayerDefinition } from "./layer.ts";
import type { LayeredEffects, LeaderServices, Proposer, ServedReplica } from "./leader-services.ts";
import { isNumbered, numbered, ProposalOrder } from "./proposal-order.ts";

type Output = Required<Effects<Tagged, Tagged, string>>;

/** The names by which an input belongs to the layer. */
export type OwnNames = Readonly<Record<"messages" | "records" | "timers", ReadonlySet<string>>>;

/** If the layer needs an order, a leader's first proposal is a no-op. Once that is executed, nothing of an earlier leader can follow. */
interface Leadership {
  readonly ballot: number;
  readonly noopNumber: number;
  phase: "awaitsNoop" | "recovers" | "proposesRecovered" | "serves";
  /** The commands of `BaseLog.resume` that are not yet proposed, the next one last. */
  recovered: Command[];
}

const passedOn = [
  ...(["send", "broadcast", "persist", "setTimer", "clearTimer", "forward", "reject", "note", "read"] as const),
  ...(["answer", "hintRoute", "adopt", "vote", "speculate", "rollBack", "hasExecuted", "requestOf"] as const),
];

const unmerged = (command: Command): readonly Command[] => {
  if (command.id === noop.id) return [];
  return isMerged(command.id) ? partsOf(command) : [command];
};

export class LayeredReplica implements Replica<Tagged, Tagged, string> {
  readonly #base: Replica<Tagged, Tagged, string>;
  readonly #layer: Layer<Tagged, Tagged, string>;
  readonly #own: OwnNames;
  readonly #order = new ProposalOrder();
  #services!: LeaderServices;
  #served!: ServedReplica;
  #leadership: Leadership | null = null;
  /** The latest ballot that this replica has led, and the number of its proposals in it. */
  #proposed = { ballot: -1, count: 0 };
  /** The layer's calls of the base wait here, because the base may be in the middle of a step. */
  readonly #calls: (() => void)[] = [];

  constructor(
    env: Env,
    effects: Effects<Tagged, Tagged, string>,
    options: object,
    base: Protocol,
    layer: Pick<LayerDefinition<Tagged, Tagged, string, object, object>, "name" | "create" | "learn">,
    own: OwnNames,
  ) {
    this.#own = own;
    this.#base = base.create(env, this.#effectsOfBase(effects as Output), options);
    this.#layer = layer.create(env, effects as Output, options, this.#log());
    const needed = [
      ...(own.messages.size > 0 && layer.learn === undefined ? (["onMessage"] as const) : []),
      ...(own.records.size > 0 ? (["restore", "compacted"] as const) : []),
      ...(own.timers.size > 0 ? (["onTimer"] as const) : []),
      ...(layer.learn === undefined ? [] : (["onMulticast"] as const)),
    ];
    const missing = needed.find((method) => typeof this.#layer?.[method] !== "function");
    if (missing !== undefined) throw new TypeError(`${layer.name}: what create returns has no method ${missing}`);
  }

  // --- What the layer sees of the base. ---

  #log(): BaseLog {
    return {
      ballot: () => this.#served.ballot() as Ballot,
      executed: () => this.#served.executed(),
      leader: () => this.#served.leader(),
      voters: () => this.#served.voters(),
      submit: (command) => {
        invariant(command.id !== noop.id, "log.submit needs a command with an id; call effects.adopt first");
        this.#calls.push(() => this.#base.onRequest(command));
      },
      read: (command, path) => void this.#calls.push(() => this.#base.onRead!(command, path)),
      resume: (first = []) => {
        const leadership = this.#leadership;
        invariant(leadership?.phase === "recovers", "log.resume is called once, between onLead and onStepDown");
        invariant(
          !first.some(({ id }) => id === noop.id),
          "log.resume needs commands with ids; call effects.adopt first",
        );
        leadership.phase = "proposesRecovered";
        leadership.recovered = first.toReversed();
      },
    };
  }

  // --- What the base sees of the layer. ---

  #effectsOfBase(effects: Output): Output & LayeredEffects {
    const bound = passedOn.map((name) => [name, effects[name].bind(effects)]);
    // A base reports each entry of its log once, in order, and executes it right away.
    let decided = noop;
    return {
      ...(Object.fromEntries(bound) as Pick<Output, (typeof passedOn)[number]>),
      ahead: effects.ahead,
      commit: (position, entry) => {
        decided = isNumbered(entry) ? this.#order.next(entry) : entry;
        effects.commit(position, decided);
      },
      execute: (entry) => {
        if (wantedMembers(entry) !== null) return effects.execute(entry);
        for (const command of unmerged(decided)) {
          effects.execute(command, this.#layer.answers?.(command) === true ? true : undefined);
          this.#layer.onExecuted?.(command);
        }
      },
      snapshot: () => this.#order.snapshot(effects.snapshot()),
      install: (snapshot) => {
        this.#order.install(snapshot, (machine) => effects.install(machine));
        // The layer would wait for ever for those of its proposals that the snapshot covers.
        this.#stepDown();
      },
      layeredProposer: (services, served) => {
        [this.#services, this.#served] = [services, served];
        const hasRoom = (): boolean =>
          (!this.#needsOrder || this.#current()?.phase === "serves") && served.proposer()!.hasRoom;
        const proposer: Proposer = {
          get hasRoom() {
            return hasRoom();
          },
          get isFull() {
            return served.proposer()!.isFull === true;
          },
          propose: (command) => this.#propose(command),
        };
        return () => (served.proposer() === null ? null : proposer);
      },
    };
  }

  #propose(command: Command): void {
    const proposer = this.#served.proposer()!;
    if (wantedMembers(command) !== null) return proposer.propose(command);
    for (const part of unmerged(command)) this.#layer.onPropose?.(part);
    if (!this.#needsOrder && !isNumbered(command)) return proposer.propose(command);
    const proposed = this.#proposedIn(this.#served.ballot());
    proposer.propose(numbered(command, proposed.ballot, proposed.count++));
  }

  #proposedIn(ballot: number) {
    if (ballot !== this.#proposed.ballot) this.#proposed = { ballot, count: 0 };
    return this.#proposed;
  }

  /** Any other layer cannot tell in which order a leader proposes, so it needs no numbers, no no-op and no wait for that. */
  get #needsOrder(): boolean {
    return this.#layer.onPropose !== undefined || this.#layer.onLead !== undefined;
  }

  // --- Changes of leader. ---

  /** Returns null as soon as the base has stopped leading, which may be in the middle of a step. */
  #current(): Leadership | null {
    const leadership = this.#leadership;
    return leadership?.ballot === this.#served.ballot() && this.#served.proposer() !== null ? leadership : null;
  }

  #stepDown(): void {
    const wasAnnounced = this.#leadership !== null && this.#leadership.phase !== "awaitsNoop";
    this.#leadership = null;
    if (wasAnnounced) this.#layer.onStepDown?.();
  }

  #afterStep(): void {
    do {
      if (this.#current() === null) this.#stepDown();
      if (this.#leadership?.phase !== "serves") this.#takeOver();
      for (const call of this.#calls.splice(0)) call();
    } while (this.#calls.length > 0);
  }

  /** Takes a new leader through as many of its phases as are complete. */
  #takeOver(): void {
    const proposer = this.#served.proposer();
    if (proposer === null) return;
    if (this.#leadership === null) {
      if (!proposer.hasRoom) return;
      const { ballot, count } = this.#proposedIn(this.#served.ballot());
      this.#leadership = { ballot, noopNumber: count, phase: "awaitsNoop", recovered: [] };
      if (this.#needsOrder) this.#propose(noop);
    }
    const leadership = this.#leadership;
    if (leadership.phase === "awaitsNoop" && this.#isReadyFor(leadership)) {
      leadership.phase = this.#layer.onLead === undefined ? "proposesRecovered" : "recovers";
      this.#layer.onLead?.(leadership.ballot as Ballot);
    }
    if (leadership.phase !== "proposesRecovered") return;
    while (leadership.recovered.length > 0 && proposer.hasRoom) this.#propose(leadership.recovered.pop()!);
    if (leadership.recovered.length > 0) return;
    leadership.phase = "serves";
    this.#services.serveWaiting();
  }

  /** A layer that has nothing to recover does not make the leader wait. */
  #isReadyFor({ ballot, noopNumber }: Leadership): boolean {
    return this.#layer.onLead === undefined || this.#order.hasExecuted(ballot, noopNumber);
  }

  // --- Inputs. ---

  restore(journal: Iterable<Tagged>): void {
    this.#base.restore(this.#recordsOfBase(journal));
  }

  *#recordsOfBase(journal: Iterable<Tagged>): Generator<Tagged> {
    for (const record of journal) {
      if (this.#own.records.has(record.type)) this.#layer.restore!(record);
      else yield record;
    }
  }

  *compacted(): Generator<Tagged> {
    yield* this.#base.compacted!();
    yield* this.#layer.compacted?.() ?? [];
  }

  start(): void {
    this.#base.start();
    this.#layer.start?.();
    this.#afterStep();
  }

  onRequest(command: Command): void {
    if (this.#layer.onRequest === undefined || wantedMembers(command) !== null) this.#base.onRequest(command);
    else this.#layer.onRequest(command);
    this.#afterStep();
  }

  onMulticast(command: Command, request: number): void {
    this.#layer.onMulticast!(command, request);
    this.#afterStep();
  }

  onRead(command: Command, path: ReadPath): void {
    if (this.#layer.onRead === undefined) this.#base.onRead!(command, path);
    else this.#layer.onRead(command, path);
    this.#afterStep();
  }

  onMessage(from: ReplicaId, message: Tagged): void {
    if (this.#own.messages.has(message.type)) this.#layer.onMessage!(from, message);
    else this.#base.onMessage(from, message);
    this.#afterStep();
  }

  onTimer(timer: string): void {
    if (this.#own.timers.has(timer)) this.#layer.onTimer!(timer);
    else this.#base.onTimer(timer);
    this.#afterStep();
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#base.onLink?.(peer, up);
    this.#afterStep();
    this.#layer.onLink?.(peer, up);
    this.#afterStep();
  }

  onPeerDown(peer: ReplicaId): void {
    this.#base.onPeerDown?.(peer);
    this.#afterStep();
  }

  onTransfer(successor: ReplicaId): void {
    this.#base.onTransfer?.(successor);
    this.#afterStep();
  }

  assertInvariants(): void {
    this.#base.assertInvariants?.();
    this.#layer.assertInvariants?.();
  }

  status(): Status {
    const phase = this.#leadership?.phase ?? "serves";
    return { ...this.#base.status(), ...(phase === "serves" ? {} : { layer: phase }), ...this.#layer.status?.() };
  }
}
