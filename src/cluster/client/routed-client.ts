/**
 * A client of a cluster with partitions. It asks the manager for the map of ranges before its first request, and sends each
 * request to the group that serves its range. It has a session with each range, and that session moves with the range. So
 * the client can repeat the same request at the next owner, whatever became of it at the last.
 */
import { UsageError } from "../../sdk/core/errors.ts";
import { millisecond, type Micros, type ReplicaId } from "../../sdk/core/ids.ts";
import type { KeyResult, Operation, OperationResult, ScanResult } from "../../sdk/core/operation.ts";
import { rangeOf, type RangeId } from "../../sdk/core/ranges.ts";
import type { ResponseHeader } from "../../sdk/core/read-kind.ts";
import type { Request } from "../../sdk/core/request.ts";
import type { OperationSource } from "../../sdk/core/workload.ts";
import { decodeMap, mapKey, type RangeMap } from "../group/range-map.ts";
import type { GroupId } from "../group/spec.ts";
import { Client, type ClientHost } from "./client.ts";
import type { Route } from "./route.ts";
import { Session } from "./session.ts";
import type { Think } from "./think.ts";

export type Scan = Operation & { readonly type: "scan" };

/** Decodes the manager's replies. All clients of a host share one, and with it the latest map's memory. */
export class Directory {
  readonly splits: readonly string[];
  readonly #prefix: string;
  #latest: RangeMap;

  /** All keys of these clients begin with `prefix`, which `splits` omit. */
  constructor(splits: readonly string[], prefix = "") {
    this.splits = splits.map((split) => prefix + split);
    this.#prefix = prefix;
    this.#latest = decodeMap(null, this.ranges);
  }

  get ranges(): number {
    return this.splits.length + 1;
  }

  /** The manager's group follows the partitions. */
  get manager(): GroupId {
    return this.ranges;
  }

  decode(stored: Uint8Array | null): RangeMap {
    if (stored === null && this.#latest.version === 0) return this.#latest;
    const map = decodeMap(stored, this.ranges);
    return map.version === this.#latest.version ? this.#latest : (this.#latest = map);
  }

  /** A scan that has not reached its limit continues in the next range. The keys of other runs come last, and do not count. */
  restOf(scan: Scan, { entries }: ScanResult): Scan | null {
    const key = this.splits[rangeOf(this.splits, scan.key)];
    const limit = scan.limit - (entries.findLastIndex((entry) => entry.key.startsWith(this.#prefix)) + 1);
    return key !== undefined && limit > 0 ? { type: "scan", key, limit } : null;
  }
}

/** Holds what a client knows of the cluster. The sessions of an open-loop client share it. */
export interface View {
  readonly directory: Directory;
  /** The route to each group. */
  readonly routes: Pick<readonly Route[], "at">;
  /** Holds the latest map. Several views may share it. */
  readonly known: { map: RangeMap | null };
}

/** While a range moves, the wait before the next attempt doubles from the first of these times to the last. */
const [firstBackoff, lastBackoff] = [5 * millisecond, 80 * millisecond];

export const severalRanges = "a transaction has keys in several ranges; allowed with --set run.transactions=on";

/** A scan on a shared cluster may read beyond the run's own keys. Only the clients of transactions can remove a lock there. */
export const foreignLock =
  "a scan has met a lock of another run on this cluster; allowed with --set run.transactions=on";

export class RoutedClient extends Client {
  /** The range of the latest request. */
  range: RangeId = 0;
  readonly #number: number;
  readonly #view: View;
  readonly #sessions = new Map<RangeId, Session>();
  /** The parts of the operation that are still to be sent. */
  #parts: Operation[] = [];
  /** The range that `submitTo` has named. */
  #named: RangeId | null = null;
  readonly #lookups: Session;
  /** The open request for the map. It is repeated until it is answered, so that its session has no gaps. */
  #lookup: Request | null = null;
  /** The index in the manager's route of the replica that gets lookups, and since when the open one waits there. */
  #lookupAt = 0;
  #lookupSince: Micros = 0;
  /** This is true if the latest attempt was told that its range has moved. */
  #isDisplaced = false;
  #displacedAt: Micros = 0;
  #backoff = firstBackoff;

  /**
   * The client uses the numbers from `number` on, one for each range. It must be a multiple of their count. Clients that share
   * `number`, and keep to one range each, need different numbers at the manager.
   */
  constructor(
    number: number,
    view: View,
    source: OperationSource,
    timeout: Micros,
    host: ClientHost,
    index = 0,
    think: Think | null = null,
    numberAtManager = number,
  ) {
    super(number, view.routes.at(view.directory.manager)!, source, timeout, host, index, think);
    this.#number = number;
    this.#view = view;
    this.#lookups = new Session(numberAtManager);
  }

  override acknowledgedBy(range: RangeId): number {
    return this.#sessions.get(range)?.acknowledged ?? 0;
  }

  /** A transaction may have keys of several ranges here. It is then atomic only within each. */
  override submit(operation: Operation, now: Micros): void {
    if (operation.type !== "txn") return super.submit(operation, now);
    const byRange = Map.groupBy(operation.operations, ({ key }) => rangeOf(this.#view.directory.splits, key));
    const [first = operation, ...rest] = Array.from(byRange.values(), (operations) => ({ ...operation, operations }));
    this.#parts = rest;
    super.submit(first, now);
  }

  /** Sends the operation to this range, whatever its keys are. A scan stays within it. */
  submitTo(range: RangeId, operation: Operation, now: Micros): void {
    this.#named = range;
    super.submit(operation, now);
  }

  override reply(
    sequence: number,
    result: OperationResult | null,
    now: Micros,
    header?: ResponseHeader,
    group = 0,
    range = 0,
    from?: ReplicaId,
  ): void {
    if (group === this.#view.directory.manager) return this.#onLookupReply(sequence, result, now);
    if (this.open === null || range !== this.range || sequence !== this.session.sequence) return;
    // Any former owner may have the result, but only the one that is being asked can refuse.
    if (result !== null && !("moved" in result))
      return super.reply(sequence, result, now, header, group, range, group === this.group ? from : undefined);
    if (group !== this.group) return;
    if (result === null) return super.reply(sequence, result, now);
    if (this.#isDisplaced || this.hasGivenUp) return;
    this.#isDisplaced = true;
    this.#displacedAt = now;
    this.#awaitMove(now);
  }

  override timer(now: Micros): void {
    if (this.open === null || this.hasGivenUp) return super.timer(now);
    // While the range is copied, each attempt would take room in the log through which its parts are fetched.
    if (this.#isDisplaced && this.#isLeaving && now - this.#displacedAt < this.timeout) return this.#awaitMove(now);
    if (this.#isDisplaced || this.#owner !== this.group) return this.#sendToOwner(now);
    super.timer(now);
  }

  override abandon(now: Micros): void {
    this.#parts = [];
    this.#named = null;
    super.abandon(now);
  }

  // --- The steps of `Client`. ---

  protected override begin(operation: Operation, now: Micros): void {
    const range = (this.range = this.#named ?? this.#rangeOf(operation));
    if (!this.#sessions.has(range))
      this.#sessions.set(range, new Session(this.#number + range, this.host.readObservers?.[range]));
    this.session = this.#sessions.get(range)!;
    this.#backoff = firstBackoff;
    this.#aim();
    super.begin(operation, now);
  }

  /** Without a map, the attempts go to the manager, and ask for one. */
  protected override transmit(to: ReplicaId, request: Request): void {
    this.#isDisplaced = false;
    super.transmit(to, this.group === this.#view.directory.manager ? this.#openLookup() : request);
  }

  protected override onTimeout(now: Micros): void {
    super.onTimeout(now);
    // A group that does not reply may have given the range away before it failed.
    if (this.#view.known.map !== null) this.#lookUp(now);
  }

  protected override finish(request: Request, result: OperationResult, now: Micros): void {
    const next = this.#named === null ? (this.#parts.shift() ?? this.#restOfScan(request.operation, result)) : null;
    this.#named = null;
    if (next === null) return super.finish(request, result, now);
    this.host.completedPart?.(request, result, this.index);
    this.begin(next, now);
  }

  // --- Helpers. ---

  #rangeOf(operation: Operation): RangeId {
    const { splits } = this.#view.directory;
    if (operation.type !== "txn") return rangeOf(splits, operation.key);
    const [range = 0, ...others] = operation.operations.map(({ key }) => rangeOf(splits, key));
    if (others.some((other) => other !== range)) throw new UsageError(severalRanges);
    return range;
  }

  #restOfScan(operation: Operation, result: OperationResult): Operation | null {
    if (operation.type !== "scan") return null;
    if (!("entries" in result)) throw new UsageError(foreignLock);
    return this.#view.directory.restOf(operation, result);
  }

  /** The group that the client's next attempt should go to. */
  get #owner(): GroupId {
    return this.#view.known.map?.ranges[this.range]!.owner ?? this.#view.directory.manager;
  }

  /** This is true if the map says that the range is being copied from the group that was asked. */
  get #isLeaving(): boolean {
    const { owner, to } = this.#view.known.map!.ranges[this.range]!;
    return owner === this.group && to !== null;
  }

  #awaitMove(now: Micros): void {
    this.host.setTimer(this.#backoff, this.index);
    this.#backoff = Math.min(2 * this.#backoff, lastBackoff);
    this.#lookUp(now);
  }

  #aim(): void {
    this.group = this.#owner;
    this.route = this.#view.routes.at(this.group)!;
  }

  #sendToOwner(now: Micros): void {
    if (this.group === this.#view.directory.manager) this.outstanding = 0; // The request itself has not been sent yet.
    this.#aim();
    this.sendFirst(now);
  }

  #openLookup(): Request {
    return (this.#lookup ??= this.#lookups.request({ type: "get", key: mapKey }));
  }

  /** Asks for the map beside the open request, which does not wait for it. */
  #lookUp(now: Micros): void {
    const { manager } = this.#view.directory;
    const { replicas } = this.#view.routes.at(manager)!;
    const isReachable = (): boolean => this.host.reachable(replicas[this.#lookupAt]!, this.index, manager);
    if (this.#lookup !== null) {
      if (now - this.#lookupSince < this.timeout && isReachable()) return;
      this.#lookupAt = (this.#lookupAt + 1) % replicas.length;
    }
    for (let tried = 1; tried < replicas.length && !isReachable(); tried++)
      this.#lookupAt = (this.#lookupAt + 1) % replicas.length;
    this.#lookupSince = now;
    this.host.send(replicas[this.#lookupAt]!, this.#openLookup(), this.index, manager);
  }

  #onLookupReply(sequence: number, result: OperationResult | null, now: Micros): void {
    const view = this.#view;
    if (sequence !== this.#lookup?.sequence) return;
    if (result === null) {
      this.#lookupSince = -Infinity;
      if (this.open !== null && this.group === view.directory.manager) this.onRejection();
      return;
    }
    this.#lookup = null;
    const map = view.directory.decode((result as KeyResult).value);
    if (view.known.map === null || map.version > view.known.map.version) view.known.map = map;
    if (this.open !== null && !this.hasGivenUp && this.#owner !== this.group) this.#sendToOwner(now);
  }
}
