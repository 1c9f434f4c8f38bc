/** The ledgers of one group: its own, and in a partition one for each tenure of a range. */
import { Ledger, type LostRequest } from "../../check/ledger.ts";
import type { Tenures } from "../../check/tenures.ts";
import type { Violation } from "../../check/violation.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Tenure } from "../../sdk/core/ranges.ts";
import { KeptSessions } from "./kept-sessions.ts";
import type { GroupId } from "./spec.ts";

/** Connects a partition's ledgers to those of the others. */
export interface PartitionOf {
  readonly group: GroupId;
  readonly tenures: Tenures;
}

interface Entry {
  readonly tenure: Tenure;
  readonly ledger: Ledger;
}

export class Ledgers {
  /** This has all executions of a group that is no partition, and the changes of members of any group. */
  readonly own: Ledger;
  /** The violations that lie between tenures. */
  readonly ofMoves: Violation[] = [];
  readonly keptSessions = new KeptSessions();
  readonly #replicas: number;
  readonly #restarts: boolean;
  readonly #partition: PartitionOf | undefined;
  readonly #entries = new Map<string, Entry>();
  readonly #all: Ledger[];
  readonly #down = new Set<ReplicaId>();

  constructor(replicas: number, restarts: boolean, partition?: PartitionOf) {
    this.own = new Ledger(replicas, { restarts });
    this.#all = [this.own];
    this.#replicas = replicas;
    this.#restarts = restarts;
    this.#partition = partition;
  }

  get violations(): readonly Violation[] {
    if (this.#entries.size === 0) return this.own.violations;
    // A walk asks after every step.
    if (this.#all.every(({ violations }) => violations.length === 0)) return this.ofMoves;
    return [...this.ofMoves, ...this.#all.flatMap(({ violations }) => violations)];
  }

  /** See `Ledger.executions`. */
  get executions(): number[] {
    return Array.from(this.own.executions, (_, replica) =>
      this.#all.reduce((sum, { executions }) => sum + executions[replica]!, 0),
    );
  }

  /** Returns the ledger of a tenure, or with null the group's own. */
  of(tenure: Tenure | null): Ledger {
    if (tenure === null) return this.own;
    const name = `${tenure.range}.${tenure.epoch}`;
    const known = this.#entries.get(name);
    if (known !== undefined) return known.ledger;
    const { group, tenures } = this.#partition!;
    const acknowledged = tenures.acknowledged(tenure.range);
    const ledger = new Ledger(this.#replicas, { restarts: this.#restarts, acknowledged });
    for (const replica of this.#down) ledger.markDown(replica);
    this.#entries.set(name, { tenure, ledger });
    this.#all.push(ledger);
    this.#note(tenures.opened(tenure, group));
    return ledger;
  }

  /** The replica has ended this tenure. `state` describes the range as it was then. */
  released(replica: ReplicaId, { range, epoch }: Tenure, state: string): void {
    this.#handedOver({ range, epoch: epoch + 1 }, state, replica, "sent");
  }

  /** The replica has begun this tenure with a range in that `state`. */
  received(replica: ReplicaId, tenure: Tenure, state: string): void {
    this.#handedOver(tenure, state, replica, "received");
  }

  /** See `Ledger.markDown`. */
  markDown(replica: ReplicaId): void {
    this.#down.add(replica);
    for (const ledger of this.#all) ledger.markDown(replica);
  }

  /** See `Ledger.restart`. */
  restart(replica: ReplicaId): void {
    this.#down.delete(replica);
    for (const ledger of this.#all) ledger.restart(replica);
  }

  /** See `Ledger.checkDurability`. A replica may skip a past tenure with a snapshot, so only present ones count. */
  checkDurability(replicas: readonly ReplicaId[]): Violation[] {
    const ofRanges = this.#current.flatMap(({ tenure, ledger }) =>
      ledger.checkDurability(replicas).map((each) => ({ ...each, detail: `range ${tenure.range}: ${each.detail}` })),
    );
    return [...this.own.checkDurability(replicas), ...ofRanges];
  }

  /** See `Ledger.lost`. */
  lost(replicas: readonly ReplicaId[]): LostRequest | null {
    return this.#current.reduce((found, { ledger }) => found ?? ledger.lost(replicas), this.own.lost(replicas));
  }

  get #current(): Entry[] {
    return [...this.#entries.values()].filter(({ tenure }) => this.#partition!.tenures.isCurrent(tenure));
  }

  #handedOver(tenure: Tenure, state: string, replica: ReplicaId, verb: string): void {
    const { group, tenures } = this.#partition!;
    this.#note(tenures.handedOver(tenure, state, `replica ${replica} of partition ${group} ${verb}`));
  }

  #note(violation: Violation | null): void {
    if (violation !== null) this.ofMoves.push(violation);
  }
}
