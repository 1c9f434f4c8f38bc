import { Reader, Writer } from "../../core/bytes.ts";
import type { ReplicaId } from "../../core/ids.ts";
import type { Env } from "../../core/protocol.ts";
import { SnapshotTransfer, type Snapshot, type SnapshotOptions } from "../snapshot-transfer.ts";
import type { CatchUp } from "./catch-up.ts";
import type { Ordering } from "./ordering.ts";
import type { InstanceLog } from "./log.ts";
import { records, type Committed, type MessageOf, type Output, type RecordOf } from "./messages.ts";
import type { State } from "./state.ts";

/** The callbacks through which a received snapshot is applied. */
export interface Learner {
  learn(commits: readonly Committed[]): void;
  /** Is called after the snapshot has moved the start of the log. */
  onSnapshotInstalled(): void;
}

/**
 * Transfers a snapshot to a replica that lacks instances which its peers have compacted away. There is no single log
 * position to compare, since each replica may have executed something that the other has not. So the receiver suspends
 * execution and reports how far it got, and the sender takes the snapshot once it has executed all of that.
 */
export class Snapshots {
  readonly #env: Env;
  readonly #effects: Output;
  readonly #log: InstanceLog;
  readonly #execution: Pick<Ordering, "hold" | "isHeld" | "resume">;
  readonly #state: State;
  readonly #catchUp: CatchUp;
  readonly #transfer: SnapshotTransfer;
  readonly #learner: Learner;
  /** Whether parts of a snapshot have arrived since the last sweep. */
  #isReceiving = false;

  constructor(
    env: Env,
    effects: Output,
    log: InstanceLog,
    execution: Pick<Ordering, "hold" | "isHeld" | "resume">,
    state: State,
    catchUp: CatchUp,
    options: Partial<SnapshotOptions>,
    learner: Learner,
  ) {
    this.#env = env;
    this.#effects = effects;
    this.#log = log;
    this.#execution = execution;
    this.#state = state;
    this.#catchUp = catchUp;
    this.#learner = learner;
    this.#transfer = new SnapshotTransfer(
      env,
      effects,
      () => this.#take(),
      (received) => this.#receive(received),
      options,
    );
  }

  sweep(): void {
    this.#transfer.tick();
    const peer = this.#catchUp.snapshotDonor();
    if (peer === null) {
      if (this.#execution.isHeld) this.#execution.resume();
      return;
    }
    this.#execution.hold();
    if (!this.#isReceiving) this.#effects.send(peer, { type: "askState", executed: this.#state.lastExecuted });
    this.#isReceiving = false;
  }

  onLink(peer: ReplicaId, up: boolean): void {
    this.#transfer.onLink(peer, up);
  }

  onMessage(from: ReplicaId, message: MessageOf<"askState" | "snapshotPart" | "snapshotReceived">): void {
    switch (message.type) {
      case "askState":
        this.#log.heard(message.executed);
        // If this replica cannot send the snapshot yet, the peer will ask again.
        if (!this.#execution.isHeld && isCoveredBy(message.executed, this.#log.executed)) this.#transfer.offer(from);
        return;
      case "snapshotPart":
        this.#isReceiving = true;
        if (this.#execution.isHeld) this.#transfer.onMessage(from, message);
        else this.#transfer.decline(from, message);
        return;
      case "snapshotReceived":
        this.#transfer.onMessage(from, message);
    }
  }

  #take(): Snapshot {
    const writer = new Writer();
    for (const record of this.#state.executed()) records.write(writer, record);
    return { metadata: [...this.#log.executed, this.#env.random.below(2 ** 31)], state: writer.copy() };
  }

  #receive({ metadata, state }: Snapshot): void {
    // A snapshot that was requested before a restart may be older than what has been executed since.
    if (!isCoveredBy(this.#state.lastExecuted, metadata)) return;
    const reader = new Reader(state);
    const snapshot = records.read(reader) as RecordOf<"snapshot">;
    const commits: Committed[] = [];
    while (!reader.done) commits.push(records.read(reader) as Committed & { type: "committed" });
    this.#learner.learn(commits);
    this.#state.install(snapshot);
    this.#learner.onSnapshotInstalled();
  }
}

const isCoveredBy = (last: readonly number[], executed: readonly number[]): boolean =>
  last.every((number, leader) => number <= executed[leader]!);
