/** Leadership transfers and snapshots: steps of a scenario that break nothing, and that may fail to take effect. */
import { capabilitiesOf } from "../../sdk/core/capabilities.ts";
import {
  hasReplica,
  millisecond,
  noReplicas,
  type Micros,
  type ReplicaId,
  type ReplicaSet,
} from "../../sdk/core/ids.ts";
import type { Protocol } from "../../sdk/core/protocol.ts";
import type { GroupId } from "../group/spec.ts";

export type MaintenanceType = "transfer" | "snapshot";

/** Asks a replica to transfer its leadership, to take a snapshot, or to propose an empty command. By default it is the first one on its node. */
export type MaintenanceRequest = { readonly group?: GroupId } & (
  | { readonly type: "transfer"; readonly to: ReplicaId }
  | { readonly type: "snapshot" | "empty" }
);

/** A replica's reply to the request for a snapshot. */
export interface SnapshotTaken {
  readonly bytes: number;
  /** With `failed`, the new journal could not be written, and the old one stays. */
  readonly journal: "compacted" | "none" | "failed";
}

export interface MaintenanceStep {
  readonly type: MaintenanceType;
  /** The successor, or the replica that takes the snapshot. */
  readonly replica: ReplicaId;
  readonly from: Micros;
  /** When it was done or had failed. */
  readonly to: Micros;
  readonly done: boolean;
  /** Why it failed, or why it had less to do than usual. */
  readonly note: string | null;
  /** The size of a snapshot's records. */
  readonly bytes?: number;
}

export interface MaintenanceSettings {
  readonly supported: readonly MaintenanceType[];
  readonly witnesses: ReplicaSet;
  /** A transfer has failed if it takes longer, as a client's request would have. */
  readonly timeout: Micros;
}

export const noMaintenance: MaintenanceSettings = { supported: [], witnesses: noReplicas, timeout: 0 };

export const maintenanceOf = (
  protocol: Protocol,
  replicas: number,
  options: object,
  timeout: Micros,
): MaintenanceSettings => ({
  supported: [
    ...(capabilitiesOf(protocol).transfersLeadership ? (["transfer"] as const) : []),
    ...(capabilitiesOf(protocol).snapshots ? (["snapshot"] as const) : []),
  ],
  witnesses: capabilitiesOf(protocol).witnesses(replicas, options),
  timeout,
});

export interface MaintenanceHost {
  readonly now: Micros;
  readonly wantedMembers: ReplicaSet;
  /** Returns whether the replica's process is there to take a request. */
  isRunning(replica: ReplicaId): boolean;
  order(replica: ReplicaId, order: MaintenanceRequest): void;
}

type Step = { -readonly [Key in keyof MaintenanceStep]: MaintenanceStep[Key] };

interface OpenTransfer {
  readonly step: Step;
  /** This is null while the transfer waits for a leader. */
  deadline: Micros | null;
  /** The successors of the transfers that it replaced. They may be elected first, and are then asked to hand over. */
  readonly replaced: readonly ReplicaId[];
}

const unsupported = {
  transfer: "the protocol has no leadership transfer",
  snapshot: "the protocol takes no snapshots",
} as const;

const journalNotes = {
  compacted: null,
  none: "there is no journal to compact",
  failed: "the compacted journal could not be written",
} as const;

/** Asks replicas for transfers and snapshots, and records the outcome of each. */
export class Maintenance {
  readonly #host: MaintenanceHost;
  readonly #settings: MaintenanceSettings;
  readonly #all: Step[] = [];
  readonly #open = new Set<Step>();
  /** This is null before the first election, and from the leader's crash to the next one. */
  #leader: ReplicaId | null = null;
  #transfer: OpenTransfer | null = null;

  constructor(host: MaintenanceHost, settings: MaintenanceSettings) {
    this.#host = host;
    this.#settings = settings;
  }

  /** All steps, in the order of their requests. Call `end` first. */
  get all(): readonly MaintenanceStep[] {
    return this.#all;
  }

  supports(type: MaintenanceType): boolean {
    return this.#settings.supported.includes(type);
  }

  request(type: MaintenanceType, replica: ReplicaId): void {
    const { now } = this.#host;
    const step: Step = { type, replica, from: now, to: now, done: false, note: this.#refusal(type, replica) };
    this.#all.push(step);
    if (step.note !== null) return;
    this.#open.add(step);
    if (type === "snapshot") return this.#host.order(replica, { type });
    const earlier = this.#transfer;
    const replaced =
      earlier !== null && now <= (earlier.deadline ?? -1) ? [...earlier.replaced, earlier.step.replica] : [];
    this.#endTransfer(false, "a later transfer replaced it");
    this.#transfer = { step, deadline: null, replaced };
    if (replica === this.#leader && replaced.length === 0) this.#endTransfer(true, null);
    else this.#askLeader();
  }

  /** A replica has become leader. */
  led(replica: ReplicaId): void {
    const transfer = this.#transfer;
    // A leader that is elected again, for example by new members, has forgotten the request.
    const isExpected = replica === this.#leader || transfer?.replaced.includes(replica) === true;
    if (transfer?.step.replica === replica) this.#endTransfer(true, null);
    this.#leader = replica;
    if (transfer === null || this.#transfer === null) return;
    if (transfer.deadline === null || (isExpected && this.#host.now < transfer.deadline)) this.#askLeader();
    else this.#endTransfer(false, `replica ${replica} was elected instead`);
  }

  /** Replies come in the order of the requests, because a replica writes one snapshot at a time. */
  snapshotTaken(replica: ReplicaId, { bytes, journal }: SnapshotTaken): void {
    const step = [...this.#open].find((open) => open.type === "snapshot" && open.replica === replica);
    if (step === undefined) return;
    step.bytes = bytes;
    this.#close(step, journal !== "failed", journalNotes[journal]);
  }

  crashed(replica: ReplicaId): void {
    if (replica === this.#leader) this.#leader = null;
    if (replica === this.#transfer?.step.replica) this.#endTransfer(false, `replica ${replica} crashed`);
    for (const step of this.#open) if (step.replica === replica) this.#close(step, false, `replica ${replica} crashed`);
  }

  /** Fails the open steps, because the load is over. */
  end(): void {
    if (this.#transfer?.deadline === null) this.#endTransfer(false, "no leader was elected before the load ended");
    this.#endTransfer(false, "the load ended first");
    for (const step of this.#open) this.#close(step, false, "the load ended first");
  }

  #refusal(type: MaintenanceType, replica: ReplicaId): string | null {
    if (!this.supports(type)) return unsupported[type];
    if (!this.#host.isRunning(replica)) return `replica ${replica} is down`;
    if (type === "snapshot") return null;
    if (!hasReplica(this.#host.wantedMembers, replica)) return `replica ${replica} is not a member`;
    return hasReplica(this.#settings.witnesses, replica) ? `replica ${replica} is a witness` : null;
  }

  #askLeader(): void {
    if (this.#leader === null) return;
    this.#transfer!.deadline ??= this.#host.now + this.#settings.timeout;
    this.#host.order(this.#leader, { type: "transfer", to: this.#transfer!.step.replica });
  }

  /** No timer watches the deadline, so whatever ends a transfer after it counts as the timeout. */
  #endTransfer(done: boolean, note: string | null): void {
    if (this.#transfer === null) return;
    const { step, deadline } = this.#transfer;
    const { now } = this.#host;
    const late = `replica ${step.replica} was not elected within ${this.#settings.timeout / millisecond} ms`;
    this.#transfer = null;
    if (step.replica === this.#leader)
      this.#close(step, true, `replica ${step.replica} was the leader already`, step.from);
    else if (deadline === null || now <= deadline) this.#close(step, done, note);
    else this.#close(step, false, late, deadline);
  }

  #close(step: Step, done: boolean, note: string | null, to = this.#host.now): void {
    this.#open.delete(step);
    Object.assign(step, { to, done, note });
  }
}
