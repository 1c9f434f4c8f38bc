/**
 * The state machine of `paxbench serve`. It wraps the key-value machine and intercepts swaps of the reserved key, which
 * carry the service's calls, and those of two more for etcd's API and for backups. All other operations go to the key-value machine,
 * so a run can share a cluster with the service.
 */
import { invariant } from "../../../sdk/core/assert.ts";
import type { Reader, Writer } from "../../../sdk/core/bytes.ts";
import { isSwapNext, readOperation, type Operation, type OperationResult } from "../../../sdk/core/operation.ts";
import type { RequestTable } from "../../../sdk/core/request-table.ts";
import { etcdFormat, type AccessListener, type StateMachine } from "../../engine/machine.ts";
import { encodeStatus, etcdKey } from "../etcd/calls.ts";
import { EtcdState } from "../etcd/state.ts";
import { KvMachine } from "../kv/machine.ts";
import { backupKey } from "./backup-calls.ts";
import { Backups, type BackupHost } from "./backups.ts";
import { decodeLatest, encodeLatest, serviceKey } from "./calls.ts";
import { ServiceState } from "./state.ts";

/** The gateways of etcd's API keep their addresses in this key, with ordinary operations. */
export const rosterKey = "\0etcd/gateways";

export const createServiceMachine = (): StateMachine => new ServiceMachine();

/** Returns the part of a service machine that answers the queries of gateways. */
export const serviceOf = (machine: StateMachine): Pick<ServiceState, "revision" | "phases" | "find"> => {
  invariant(machine instanceof ServiceMachine, "gateways query only replicas that have the service machine");
  return machine.extension;
};

/** A store that has had no call of etcd's API answers its queries as an empty one. */
export const etcdOf = (machine: StateMachine): Pick<EtcdState, "status" | "answer" | "visitsOf"> => {
  invariant(machine instanceof ServiceMachine, "gateways query only replicas that have the service machine");
  return machine.etcd ?? new EtcdState();
};

export const backupHostOf = (machine: StateMachine): Pick<ServiceMachine, "backups" | "isEmpty" | "snapshotBytes"> => {
  invariant(machine instanceof ServiceMachine, "gateways query only replicas that have the service machine");
  return machine;
};

export class ServiceMachine implements BackupHost {
  readonly backups = new Backups(this);
  readonly extension = new ServiceState();
  /** The first call of etcd's API creates this. */
  etcd: EtcdState | null = null;
  protected readonly kv = new KvMachine();

  apply(encoded: Reader, listener: AccessListener): OperationResult {
    if (!isSwapNext(encoded)) return this.kv.apply(encoded, listener);
    const operation = readOperation(encoded);
    if (operation.type === "swap" && operation.key === etcdKey) return this.#applyEtcd(operation.value, listener);
    if (operation.type === "swap" && operation.key === backupKey)
      return { ok: true, value: this.backups.execute(operation.value) };
    if (operation.type !== "swap" || operation.key !== serviceKey) return this.kv.applyDecoded(operation, listener);
    const result = this.extension.apply(operation.value);
    if (this.extension.revision > 0) this.backups.discardParts();
    if (this.extension.phases > 0) this.kv.joinTransactions();
    // The reserved key holds the latest cursor, so a gateway can learn it with an ordinary `get`.
    this.kv.applyDecoded({ type: "put", key: serviceKey, value: encodeLatest(this.extension) }, listener);
    return result;
  }

  read(operation: Operation): OperationResult {
    return this.kv.read(operation);
  }

  get closedTime(): number {
    return this.kv.closedTime;
  }

  readAt(operation: Operation, time: number): OperationResult {
    return this.kv.readAt(operation, time);
  }

  lastVersions(): readonly number[] {
    return this.kv.lastVersions();
  }

  watchScans(returned: (records: number) => void): void {
    this.kv.watchScans(returned);
  }

  get acceptsTables(): boolean {
    return this.kv.acceptsTables;
  }

  applyTable(table: RequestTable): void {
    this.kv.applyTable(table);
  }

  keyOf(key: number): string {
    return this.kv.keyOf(key);
  }

  writeKey(writer: Writer, key: number): void {
    this.kv.writeKey(writer, key);
  }

  /** The digest leaves out the service, because its clients keep writing while a run on the same cluster is checked. */
  digest(): string {
    return this.kv.digest([serviceKey, etcdKey, rosterKey]);
  }

  get snapshotFormat(): number {
    return this.etcd === null ? this.kv.snapshotFormat : etcdFormat;
  }

  snapshotBytes(): number {
    const parts = this.backups.parts.reduce((sum, { value }) => sum + value.length, 0);
    return parts + this.kv.snapshotBytes() + (this.etcd?.snapshotBytes() ?? 0) + this.extension.snapshotBytes();
  }

  snapshot(writer: Writer, canonical?: boolean): void {
    this.kv.snapshot(writer, canonical, this.backups.parts);
    this.etcd?.write(writer);
  }

  install(reader: Reader, format: number): void {
    this.kv.install(reader, format);
    this.etcd = format < etcdFormat ? null : new EtcdState(reader);
    const { store, phases = 0 } = decodeLatest(this.reserved(serviceKey));
    this.extension.store = store;
    this.extension.phases = phases;
    this.backups.installed();
  }

  // --- BackupHost ---

  get isEmpty(): boolean {
    return this.extension.revision === 0 && this.etcd?.isEmpty !== false && this.kv.isEmpty;
  }

  reserved(key: string): Uint8Array | null {
    return this.kv.applyOwn({ type: "get", key }).value;
  }

  setReserved(key: string, value: Uint8Array | null): void {
    this.kv.applyOwn(value === null ? { type: "delete", key } : { type: "put", key, value });
  }

  /** etcd's revision jumps even if the backup has none of its keys, because the former store may have got some later. */
  renew({ store, time }: Parameters<BackupHost["renew"]>[0], install: () => void): void {
    const [roster, position] = [this.reserved(rosterKey), this.etcd?.status.position ?? 0];
    install();
    // The gateways belong to the cluster, and not to its store.
    this.setReserved(rosterKey, roster);
    if (this.extension.revision > 0) this.extension.store = store;
    this.setReserved(serviceKey, encodeLatest(this.extension));
    const etcd = this.#openEtcd();
    etcd.renew(position, time);
    this.setReserved(etcdKey, encodeStatus(etcd.status));
  }

  // --- Helpers. ---

  #openEtcd(): EtcdState {
    // Each format has the sections of the one before.
    this.kv.joinTransactions();
    return (this.etcd ??= new EtcdState());
  }

  #applyEtcd(call: Uint8Array, listener: AccessListener): OperationResult {
    const etcd = this.#openEtcd();
    const value = etcd.execute(call);
    if (!etcd.isEmpty) this.backups.discardParts();
    this.kv.applyDecoded({ type: "put", key: etcdKey, value: encodeStatus(etcd.statusAfterCall) }, listener);
    return { ok: true, value };
  }
}
