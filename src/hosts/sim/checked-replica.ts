/**
 * What the replicas of the simulator and of walks have in common: an engine that crashes and restarts on a journal in
 * memory, and whose every step goes to its group's checkers and to the trace. Subclasses add the network and timers.
 */
import { digestAsAttributes } from "../../check/agreement.ts";
import type { CheckName } from "../../check/violation.ts";
import { InvariantError } from "../../sdk/core/assert.ts";
import type { Command, CommandId } from "../../sdk/core/command.ts";
import { hasReplica, noReplicas, type Micros, type ReplicaId, type ReplicaSet } from "../../sdk/core/ids.ts";
import type { Attributes, Note } from "../../sdk/core/protocol.ts";
import type { ReadKind } from "../../sdk/core/read-kind.ts";
import type { Tenure } from "../../sdk/core/ranges.ts";
import type { Slice } from "../../sdk/core/slice.ts";
import { outOfMemory, thrown } from "../../sdk/core/thrown.ts";
import type { Treachery } from "../../sdk/core/treachery.ts";
import type { Engine } from "../../cluster/engine/engine.ts";
import type { Breach, EngineHost, EngineState, Observer } from "../../cluster/engine/host.ts";
import type { StateMachine } from "../../cluster/engine/machine.ts";
import type { TraitorEngine } from "../../cluster/engine/traitor.ts";
import type { ReplicaState } from "../../cluster/group/checks.ts";
import { createEngine, startEngine, type NodeSettings } from "../../cluster/group/replica.ts";
import type { CheckedGroup } from "./checked-group.ts";
import { CheckedShard, type Recording } from "./checked-shard.ts";
import type { Coverage } from "./coverage.ts";
import { digestOf, simulatedCrypto } from "./crypto.ts";
import type { Journal } from "./journal.ts";
import { RequestFrames } from "./request-frames.ts";
import type { Lane, Trace } from "./trace.ts";

/** A protocol that breaks its contract does so all the time, and more reports would only bury the first. */
const maxViolations = 10;

export abstract class CheckedReplica implements Observer {
  readonly group: CheckedGroup;
  readonly self: ReplicaId;
  /** The replica's lane in the trace. */
  readonly lane: Lane;
  readonly journal: Journal;
  readonly requests = new RequestFrames();
  /** This is null while the replica is down. */
  engine: Engine | null = null;
  /** The changes of members that this incarnation has executed, and the members after the last one. */
  changes = 0;
  members = noReplicas;
  /** This is true from the first step that makes the replica a traitor. */
  isTraitor = false;
  protected readonly trace: Trace | undefined;
  readonly #clock: Recording["clock"];
  readonly #coverage: Coverage | undefined;
  readonly #recording: Recording;
  #treachery: Treachery | null = null;
  #incarnation = 0;
  #violations = 0;

  constructor(group: CheckedGroup, self: ReplicaId, journal: Journal, recording: Recording) {
    const { clock, trace, coverage } = recording;
    this.#recording = recording;
    this.group = group;
    this.self = self;
    this.lane = trace?.laneOf(group.id, group.spec.nodes[self]!) ?? self;
    this.journal = journal;
    this.trace = trace;
    this.#clock = clock;
    this.#coverage = coverage;
  }

  /** Starts an incarnation on the journal, which `compacts` compacts first. It throws what the protocol throws. */
  protected boot(host: EngineHost & Observer, node: NodeSettings, compacts: boolean, now: Micros): void {
    const { group, self, journal } = this;
    if (node.incarnation > 0 && !this.isTraitor) group.checks.ledgers.restart(self);
    this.#incarnation = node.incarnation;
    this.changes = 0;
    this.trace?.started(this.#clock.now, this.lane);
    const cryptoOf = () => {
      const crypto = simulatedCrypto(group.id, self);
      return this.#recording.work?.counting(crypto) ?? crypto;
    };
    const probe = this.#coverage?.probe ?? this.#recording.probe;
    this.engine = createEngine(group.spec, group.id, self, { ...node, probe, cryptoOf }, host);
    journal.start();
    startEngine(this.engine, journal.records, compacts ? (records) => journal.replace([...records]) : null, now);
    if (this.#treachery !== null) this.betray(this.#treachery, now);
  }

  /** The replica must have been started with `NodeSettings.mayBetray`. If it is down, it misbehaves once it restarts. */
  betray(treachery: Treachery, now: Micros): void {
    this.isTraitor = true;
    this.requests.isChecked = false;
    this.#treachery = treachery;
    this.group.checks.betrayed(this.self);
    (this.engine as TraitorEngine | null)?.betray(treachery, now);
  }

  /** Loses everything but the journal, and the last `lost` records of that. */
  crash(lost: number): void {
    this.trace?.crashed(this.#clock.now, this.lane, lost);
    this.#coverage?.crashed(this.group.id);
    this.engine = null;
    this.journal.crash(lost);
    this.requests.clear();
  }

  /** Reports that a step broke an invariant of the protocol, or threw. `when` follows the replica's name. */
  failed(error: unknown, when = ""): void {
    // A lack of memory says nothing about the protocol, and the seed would not repeat it.
    if (outOfMemory(error) !== null) throw error;
    const what = error instanceof InvariantError ? error.message : thrown(error);
    this.#report("invariants", `replica ${this.self}${when}: ${what}`);
  }

  // --- Observer ---

  decided(position: number, command: CommandId, given: Attributes | null, payload: Slice): void {
    const { agreement } = this.group.checks;
    const attributes = given ?? (agreement.comparesDigests ? digestAsAttributes(digestOf(payload)) : null);
    this.trace?.decided(this.#clock.now, this.lane, position, command, attributes);
    if (this.isTraitor) return;
    agreement.decided(this.self, position, command, attributes);
    this.trace?.newViolations(this.#clock.now, this.lane, agreement.violations);
  }

  opened(machine: StateMachine, tenure: Tenure | null): CheckedShard {
    return new CheckedShard(this, machine, tenure, this.group.checks.ledgers, {
      ...this.#recording,
      lane: this.lane,
    });
  }

  membersChanged(members: ReplicaSet, change: number): void {
    const ledger = this.group.checks.ledgers.own;
    this.members = members;
    this.changes = change;
    if (this.group.id === 0) this.#coverage?.membersChanged(members, change);
    if (this.isTraitor) return;
    ledger.changed(this.self, members, change);
    this.trace?.newViolations(this.#clock.now, this.lane, ledger.violations);
  }

  violated(detail: string, check: Breach | "invariants"): void {
    if (++this.#violations <= maxViolations) this.#report(check, `replica ${this.self}: ${detail}`);
  }

  noted(note: Note, value: number | undefined): void {
    if (note === "limit") return;
    this.trace?.noted(this.#clock.now, this.lane, note, value ?? null);
    if (note === "leader") this.#coverage?.ifPrepared(this.group.id, "new leader between prepare and commit");
    if (note !== "leader" || value === undefined || this.isTraitor) return;
    const { leaders } = this.group.checks;
    leaders.led(this.self, this.#incarnation, value);
    this.trace?.newViolations(this.#clock.now, this.lane, leaders.violations);
  }

  dropped(from: ReplicaId, reason: string): void {
    if (this.isTraitor) return;
    const { checks } = this.group;
    const before = checks.reported.length;
    checks.dropped(this.self, from, reason);
    this.#coverage?.reached("invalid message dropped");
    for (const { check, detail } of checks.reported.slice(before))
      this.trace?.violated(this.#clock.now, this.lane, check, detail);
  }

  proposed(command: Command): void {
    this.requests.proposed(command);
  }

  reached(state: EngineState): void {
    this.#coverage?.reached(state);
    if (state === "snapshot installed")
      this.#coverage?.ifPrepared(this.group.id, "snapshot installed between prepare and commit");
  }

  abstract committed(latency: Micros, requests: number): void;
  abstract executed(latency: Micros, requests: number): void;
  abstract read(latency: Micros, requests: number, path: ReadKind): void;
  abstract interfered(requests: number, together: number): void;

  #report(check: CheckName, detail: string): void {
    if (this.isTraitor) return;
    this.group.checks.reported.push({ check, detail });
    this.trace?.violated(this.#clock.now, this.lane, check, detail);
  }
}

/** The digest reads the whole store, and is not needed while a replica lags. Read it before the engine's next step. */
const stateOf = (engine: Engine): ReplicaState => {
  let digest: string | undefined;
  return {
    get digest() {
      return (digest ??= engine.digest());
    },
    executedCommands: engine.executedCommands,
  };
};

/** Returns the states of those `members` that are up, and are neither witnesses nor traitors. */
export const statesOf = (replicas: readonly CheckedReplica[], members: ReplicaSet): Map<ReplicaId, ReplicaState> => {
  const states = new Map<ReplicaId, ReplicaState>();
  for (const { self, engine, group, isTraitor } of replicas)
    if (engine !== null && !isTraitor && hasReplica(members, self) && !hasReplica(group.witnesses, self))
      states.set(self, stateOf(engine));
  return states;
};
