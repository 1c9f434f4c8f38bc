/**
 * The ledger is the one execution history of a group, kept outside its replicas. It compares each replica's executions
 * with that history as they happen, and checks that:
 *
 * - all replicas execute the writes of a key in the same order,
 * - a read falls between the same two writes everywhere, and a scan follows the same writes of all keys,
 * - membership changes have the same order everywhere, and
 * - no replica executes a request twice.
 */
import type { Reader } from "../sdk/core/bytes.ts";
import {
  firstReplicas,
  hasReplica,
  membersOf,
  noReplicas,
  withoutReplica,
  withReplica,
  type ReplicaId,
  type ReplicaSet,
} from "../sdk/core/ids.ts";
import { mixBits } from "../sdk/core/random.ts";
import { SequenceSets, type Executed } from "../sdk/core/sequence-sets.ts";
import { Accesses, accessKind } from "./accesses.ts";
import { KeyNumbers } from "./key-numbers.ts";
import { ReadPositions, type OtherPosition } from "./read-positions.ts";
import type { Violation } from "./violation.ts";
import { unknownPosition, WriteOrders, type OtherWrite, type Write } from "./write-orders.ts";

/** Packs a client and a sequence number into one number. Client numbers must be below 2^21. */
const requestOf = (client: number, sequence: number): number => client * 2 ** 32 + sequence;
const requestName = (request: number): string => `${Math.floor(request / 2 ** 32)}.${request % 2 ** 32}`;
const writeName = ({ client, sequence }: Pick<Write, "client" | "sequence">): string => `${client}.${sequence}`;

/** A broken replica differs at every later position too, and more reports would only bury the first. */
const maxViolations = 10;

export interface LostRequest {
  readonly request: string;
  readonly lacking: readonly ReplicaId[];
  /** Whether the request is known to be a write. */
  readonly kind: "writes" | "requests";
}

/**
 * Summarizes how many writes of each key a replica has executed, as a total and two sums of key hashes. The order of a
 * key's writes is compared separately.
 */
interface Fingerprint {
  writes: number;
  low: number;
  high: number;
}

interface LedgerSettings {
  /** Replicas may execute everything again from the start, so the whole history must be kept. */
  readonly restarts: boolean;
  /** The ledgers of a range share what clients have had acknowledged. */
  readonly acknowledged?: Map<number, number>;
}

/** All ledgers of a thread share this table for single executions. */
const single = new Accesses();

export class Ledger {
  readonly violations: Violation[] = [];
  /** This holds the number of executions that each replica has reported, in all its incarnations. */
  readonly executions: Float64Array;
  /** The number of violations of each check. */
  readonly #reported: Partial<Record<Violation["check"], number>> = { ledger: 0 };
  readonly #everyone: ReplicaSet;
  /** The replicas that are down. No history is retained for them. */
  #gone = noReplicas;
  readonly #keepAll: boolean;
  readonly #keys = new KeyNumbers();
  readonly #writes: WriteOrders;
  readonly #reads = new ReadPositions();
  /** Each replica's fingerprint. It is created at the first scan, so runs without scans do not pay for it. */
  readonly #written: (Fingerprint | null)[];
  /**
   * The writes that each scan followed at the first replica that executed it. It is kept until all have executed it.
   */
  readonly #scans = new Map<number, Fingerprint & { readonly by: ReplicaId; seenBy: ReplicaSet }>();
  /** The members after each change, and the replica that reported them first, for the error message. */
  readonly #changes: { readonly members: ReplicaSet; readonly by: ReplicaId }[] = [];
  /** For each client, how many of its first requests were acknowledged. */
  readonly #acknowledged: Map<number, number>;
  /** The requests that each replica has executed. */
  readonly #executed: SequenceSets[];
  /** The same for incarnations that have ended. */
  readonly #executedBefore: SequenceSets[] = [];

  constructor(replicas: number, { restarts, acknowledged = new Map() }: LedgerSettings) {
    this.executions = new Float64Array(replicas);
    this.#acknowledged = acknowledged;
    this.#everyone = firstReplicas(replicas);
    this.#keepAll = restarts;
    this.#executed = Array.from({ length: replicas }, () => new SequenceSets());
    this.#writes = new WriteOrders(replicas);
    this.#written = Array.from({ length: replicas }, () => null);
  }

  /** Records that `replica` starts a new incarnation with an empty store. */
  restart(replica: ReplicaId): void {
    this.#gone = withoutReplica(this.#gone, replica);
    this.#executedBefore.push(this.#executed[replica]!);
    this.#executed[replica] = new SequenceSets();
    this.#written[replica] = null;
    for (let key = 0; key < this.#keys.count; key++) this.#writes.setPosition(key, replica, 0);
  }

  /**
   * Records that `replica` is down until it restarts. Its late reports are still compared with the retained history,
   * but nothing more is retained for it.
   */
  markDown(replica: ReplicaId): void {
    this.#gone = withReplica(this.#gone, replica);
    if (this.#keepAll) return;
    this.#reads.revise((seenBy) => this.#unlessPassed(seenBy));
    dropWhere(this.#scans, ({ seenBy }) => this.#isPassed(seenBy));
  }

  /** Returns whether some replica was seen to execute each of these requests. */
  knows(executed: Executed): boolean {
    const sets = [...this.#executed, ...this.#executedBefore];
    return [...executed].every(([client, intervals]) =>
      sets.some((each) => each.firstMissing(client) > (intervals.at(-1) ?? -1)),
    );
  }

  /**
   * Records that `replica` installed a snapshot that contains these requests. For each key, the snapshot must contain a
   * prefix of the writes, and at least those that the replica had executed.
   */
  installed(replica: ReplicaId, executed: Executed): void {
    const sets = new SequenceSets();
    for (const [client, intervals] of executed) sets.set(client, intervals);
    const covers = (request: number): boolean => sets.has(Math.floor(request / 2 ** 32), request % 2 ** 32);
    this.#written[replica] = null;
    for (let key = 0; key < this.#keys.count; key++) {
      const report = (detail: string): void =>
        this.#violated("ledger", `key ${JSON.stringify(this.#keys.keyOf(key))}: replica ${replica} ${detail}`);
      const lacks = this.#writes.find(key, 0, (client, sequence) => !sets.has(client, sequence));
      const has = lacks && this.#writes.find(key, lacks.position, (client, sequence) => sets.has(client, sequence));
      if (has !== null) report(`installed a state with ${writeName(has)}, but without ${writeName(lacks!)} before it`);
      const [before, position] = [this.#writes.position(key, replica), lacks?.position ?? this.#writes.count(key)];
      if (position < before) report(`had executed ${before} writes, and installed a state with ${position}`);
      // The snapshot of a replica that is down may end anywhere among the writes that were dropped.
      const isUnknown = hasReplica(this.#gone, replica) && position > 0 && position === this.#writes.dropped(key);
      this.#writes.setPosition(key, replica, isUnknown ? unknownPosition : position);
    }
    this.#reads.revise((seenBy, client, sequence) =>
      sets.has(client, sequence) ? this.#unlessPassed(withReplica(seenBy, replica)) : seenBy,
    );
    dropWhere(
      this.#scans,
      (scan, request) => covers(request) && this.#isPassed((scan.seenBy = withReplica(scan.seenBy, replica))),
    );
    this.#executed[replica] = sets;
  }

  /** Records an execution. `further` is true if the same execution was already reported for another key. */
  executed(
    replica: ReplicaId,
    key: string,
    readOnly: boolean,
    client: number,
    sequence: number,
    further = false,
  ): void {
    this.executedOn(this.numberOf(key), replica, readOnly, client, sequence, further);
  }

  /** Returns a key's number for `executedOn`, which saves a lookup for callers that name the key repeatedly. */
  numberOf(key: string): number {
    return this.#withOrder(this.#keys.of(key));
  }

  /** Does the same for a key in its wire encoding. */
  readKey(reader: Reader): number {
    return this.#withOrder(this.#keys.read(reader));
  }

  executedOn(
    key: number,
    replica: ReplicaId,
    readOnly: boolean,
    client: number,
    sequence: number,
    further: boolean,
  ): void {
    const kind = (readOnly ? accessKind.read : 0) | (further ? accessKind.further : 0);
    this.executedAll(replica, single.only(key, kind, client, sequence));
  }

  executedAll(replica: ReplicaId, accesses: Accesses): void {
    this.#checkOnce(replica, accesses);
    const written = this.#written[replica] as Fingerprint | null;
    if (written !== null)
      for (let row = 0; row < accesses.count; row++)
        if ((accesses.kinds[row]! & accessKind.read) === 0) addWrites(written, accesses.keys[row]!, 1);
    const writes = this.#writes.advance(replica, accesses, this.#keepAll ? null : this.#gone);
    for (const other of writes) this.#writeDiffers(replica, accesses, other);
    if (accesses.readCount === 0) return;
    const reads = this.#reads.compare(replica, accesses, (this.#everyone & ~this.#gone) as ReplicaSet, this.#keepAll);
    for (const other of reads) this.#readDiffers(replica, accesses, other);
  }

  /**
   * Records that the first `requests` requests of `client` were acknowledged. Only the client may know this, because a
   * killed replica may not have reported its executions.
   */
  acknowledged(client: number, requests: number): void {
    this.#acknowledged.set(client, requests);
  }

  /**
   * Reports each of `replicas` whose current incarnation lacks an acknowledged request, or a write that another
   * executed.
   */
  checkDurability(replicas: Iterable<ReplicaId>): Violation[] {
    const violations: Violation[] = [];
    for (const replica of replicas) {
      for (const [client, requests] of this.#acknowledged) {
        const missing = this.#executed[replica]!.firstMissing(client);
        if (missing >= requests) continue;
        const detail = `replica ${replica} ended without request ${client}.${missing}, which was acknowledged`;
        violations.push({ check: "durable", detail });
        if (violations.length === maxViolations) return violations;
      }
      for (let key = 0; key < this.#keys.count; key++) {
        const count = this.#writes.count(key);
        const lacking = count - this.#writes.position(key, replica);
        if (lacking === 0) continue;
        const first = this.#writes.find(key, count - lacking, () => true)!;
        const detail =
          `key ${JSON.stringify(this.#keys.keyOf(key))}: replica ${replica} ended without the last ${lacking} of ${count} writes, ` +
          `from ${writeName(first)} on, which replica ${first.by} had executed`;
        violations.push({ check: "durable", detail });
        if (violations.length === maxViolations) return violations;
      }
    }
    return violations;
  }

  /**
   * Finds an acknowledged request that the current incarnations of some `replicas` lack, preferably one that all lack.
   * If only replicas that were killed at once executed it, it may be unknown whether it was a write. The search is
   * complete only with `restarts`.
   */
  lost(replicas: readonly ReplicaId[]): LostRequest | null {
    let found = null as LostRequest | null;
    const isLackedByAll = (client: number, sequence: number): boolean => {
      if (sequence >= (this.#acknowledged.get(client) ?? 0)) return false;
      const lacking = replicas.filter((replica) => !this.#executed[replica]!.has(client, sequence));
      if (lacking.length > (found?.lacking.length ?? 0))
        found = { request: `${client}.${sequence}`, lacking, kind: "writes" };
      return found?.lacking.length === replicas.length;
    };
    for (let key = 0; key < this.#keys.count; key++)
      if (this.#writes.find(key, 0, isLackedByAll) !== null) return found;
    for (const [client, requests] of this.#acknowledged) {
      const firsts = replicas.map((replica) => this.#executed[replica]!.firstMissing(client));
      const lacking = replicas.filter((_, i) => firsts[i]! < requests);
      if (lacking.length > (found?.lacking.length ?? 0))
        found = { request: `${client}.${Math.min(...firsts)}`, lacking, kind: "requests" };
    }
    return found;
  }

  /** Records the execution of a scan, which reads all keys at once. */
  scanned(replica: ReplicaId, client: number, sequence: number): void {
    const request = requestOf(client, sequence);
    this.executions[replica]!++;
    if (!this.#executed[replica]!.add(client, sequence)) {
      this.#violated("exactlyOnce", `replica ${replica} executed scan ${requestName(request)} twice`);
    }
    const written = (this.#written[replica] ??= this.#fingerprintOf(replica));
    // One unknown position makes the sum unknown.
    if (written.writes === unknownPosition) return;
    const first = this.#scans.get(request);
    if (first === undefined) {
      if (!hasReplica(this.#gone, replica))
        this.#scans.set(request, { ...written, by: replica, seenBy: withReplica(noReplicas, replica) });
      return;
    }
    if (written.low !== first.low || written.high !== first.high || written.writes !== first.writes) {
      const others = written.writes === first.writes ? "others" : String(first.writes);
      this.#violated(
        "ledger",
        `replica ${replica} executed scan ${requestName(request)} after ${written.writes} writes, but replica ${first.by} after ${others}`,
      );
    }
    first.seenBy = withReplica(first.seenBy, replica);
    if (this.#isPassed(first.seenBy)) this.#scans.delete(request);
  }

  /** Records that `replica` has executed membership change number `changes`, which resulted in `members`. */
  changed(replica: ReplicaId, members: ReplicaSet, changes: number): void {
    const first = (this.#changes[changes] ??= { members, by: replica });
    if (first.members === members) return;
    this.#violated(
      "ledger",
      `change ${changes} of members: to ${membersOf(members).join(" ")} at replica ${replica}, ` +
        `but to ${membersOf(first.members).join(" ")} at replica ${first.by}`,
    );
  }

  #withOrder(key: number): number {
    return key < this.#writes.keys ? key : this.#writes.addKey();
  }

  /** Returns `seenBy`, or null if no other replica is expected to execute the request. */
  #unlessPassed(seenBy: ReplicaSet): ReplicaSet | null {
    return this.#isPassed(seenBy) ? null : seenBy;
  }

  /** Returns whether no other replica is expected to execute the request. */
  #isPassed(seenBy: ReplicaSet): boolean {
    return !this.#keepAll && (seenBy | this.#gone) === this.#everyone;
  }

  #checkOnce(replica: ReplicaId, accesses: Accesses): void {
    const { count, kinds, clients, sequences } = accesses;
    const executed = this.#executed[replica]!;
    const { further } = accessKind;
    let requests = 0;
    for (let row = 0; row < count; row++) {
      if ((kinds[row]! & further) !== 0) continue;
      requests++;
      if (executed.add(clients[row]!, sequences[row]! >>> 0)) continue;
      const { key, request } = this.#namesAt(accesses, row);
      this.#violated("exactlyOnce", `key ${key}: replica ${replica} executed request ${request} twice`);
    }
    this.executions[replica]! += requests;
  }

  #fingerprintOf(replica: ReplicaId): Fingerprint {
    const written = { writes: 0, low: 0, high: 0 };
    for (let key = 0; key < this.#keys.count; key++) addWrites(written, key, this.#writes.position(key, replica));
    return written;
  }

  #writeDiffers(replica: ReplicaId, accesses: Accesses, { row, write: other }: OtherWrite): void {
    // Without an order, most accesses to a shared key differ, and formatting a message for each would slow the run.
    if (this.#reported.ledger === maxViolations) return;
    const { key, request } = this.#namesAt(accesses, row);
    this.#violated(
      "ledger",
      `key ${key} position ${other.position}: replica ${replica} executed ${request}, ` +
        `but replica ${other.by} executed ${writeName(other)} there before`,
    );
  }

  #readDiffers(replica: ReplicaId, accesses: Accesses, { row, own, position, by }: OtherPosition): void {
    if (this.#reported.ledger === maxViolations) return;
    const { key, request } = this.#namesAt(accesses, row);
    this.#violated(
      "ledger",
      `key ${key}: replica ${replica} executed read ${request} after ${own} writes, but replica ${by} after ${position}`,
    );
  }

  #namesAt({ keys, clients, sequences }: Accesses, row: number): { readonly key: string; readonly request: string } {
    return { key: JSON.stringify(this.#keys.keyOf(keys[row]!)), request: `${clients[row]}.${sequences[row]! >>> 0}` };
  }

  #violated(check: Violation["check"], detail: string): void {
    const before = this.#reported[check] ?? 0;
    if (before === maxViolations) return;
    this.#reported[check] = before + 1;
    this.violations.push({ check, detail });
  }
}

const dropWhere = <T>(map: Map<number, T>, dropped: (value: T, key: number) => boolean): void => {
  for (const [key, value] of map) if (dropped(value, key)) map.delete(key);
};

const addWrites = (written: Fingerprint, key: number, writes: number): void => {
  written.writes += writes;
  written.low = (written.low + Math.imul(mixBits(2 * key + 1), writes)) | 0;
  written.high = (written.high + Math.imul(mixBits(2 * key + 2), writes)) | 0;
};
