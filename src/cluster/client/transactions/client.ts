/**
 * A client whose operations are strictly serializable transactions, whatever ranges their keys are in. An operation within one
 * range is one command. One across ranges takes two-phase commit, unless it is a snapshot read.
 *
 * Snapshot reads rest on TrueTime (Corbett et al., Spanner, §4.1.2): a transaction's time is not before its beginning, and it
 * returns only once that time has passed. So the order of times respects real time, as long as clocks keep their promise.
 */
import { second, type Micros } from "../../../sdk/core/ids.ts";
import {
  isReadOnly,
  type Entry,
  type KeyOperation,
  type Operation,
  type OperationResult,
  type ScanResult,
  type TxnResult,
} from "../../../sdk/core/operation.ts";
import { rangeOf, type RangeId } from "../../../sdk/core/ranges.ts";
import { encodeCall, type CallReply } from "../../../sdk/core/transaction-calls.ts";
import type { Draw, OperationSource } from "../../../sdk/core/workload.ts";
import type { Scan } from "../routed-client.ts";
import type { Think } from "../think.ts";
import { Coordinator, type Call, type CoordinatorHost, type Done, type Part, type Task } from "./coordinator.ts";
import { LanedClient, type Seat } from "./lanes.ts";
import type { TransactionSettings } from "./settings.ts";

export interface TransactionHost extends Pick<CoordinatorHost, "later" | "counted"> {
  /** Returns what the client's clock shows. */
  clock(): Micros;
  /** The workload has found a result wrong. */
  violated(detail: string): void;
  /** A watcher has ended the client, so the outcome of its operation stays unknown. */
  died(): void;
}

type Outcome = Pick<Done, "time" | "result">;

const failedCondition: TxnResult = { ok: false, results: [] };

export class TransactionClient extends LanedClient {
  readonly #settings: TransactionSettings;
  readonly #load: TransactionHost;
  readonly #coordinator: Coordinator;
  readonly #splits: readonly string[];
  readonly #hasVersions: boolean;
  /** Holds the workload's latest draw until the client begins it. */
  readonly #drawn: { draw: Draw | null };
  /** The latest call of the open operation went to this range. */
  range: RangeId = 0;
  /** This is true from a simulated death until the client's last calls are answered. */
  #isDying = false;
  /** Some range has dropped its versions before this time. On a shared cluster, another run may keep fewer than this one. */
  #horizon: Micros = 0;

  constructor(
    seat: Seat,
    source: OperationSource,
    think: Think | null,
    settings: TransactionSettings,
    load: TransactionHost,
  ) {
    const drawn = { draw: null as Draw | null };
    super(seat, { next: (sequence) => (drawn.draw = source.next(sequence)) }, think);
    this.#drawn = drawn;
    this.#settings = settings;
    this.#load = load;
    this.#splits = seat.view?.directory.splits ?? [];
    const hasVersions = (this.#hasVersions = seat.host.readObservers?.[0]?.by === "snapshot");
    // Renewals are commands, so a run would measure something else if a longer timeout made them rarer.
    const renewal = Math.floor(Math.min(seat.timeout, second) / 3);
    this.#coordinator = new Coordinator(
      { client: seat.number, timeout: seat.timeout, renewal, hasVersions, lockRules: seat.lockRules },
      {
        ...load,
        get now() {
          return seat.host.now;
        },
        latest: () => this.#latest,
        later: (call, answered) => {
          for (const sent of this.#unlessDead([call])) load.later(sent, answered);
        },
      },
    );
  }

  protected override begin(operation: Operation): void {
    const { draw } = this.#drawn;
    this.#drawn.draw = null;
    this.isRead = isReadOnly(operation);
    this.#record(operation);
    this.#resume(this.#run(operation, draw), []);
  }

  // --- The steps of an operation. ---

  *#run(operation: Operation, draw: Draw | null): Task<OperationResult> {
    const began = this.#latest;
    const parts = operation.type === "scan" ? [] : this.#partsOf(operation);
    // The final sample, whose operations are no draws, must see the latest writes.
    const staleness = draw === null ? 0 : this.#settings.staleness;
    let outcome: Outcome;
    if (this.isRead && this.#hasVersions) outcome = yield* this.#readSnapshot(operation, parts, staleness);
    else if (operation.type === "scan") outcome = yield* this.#scanEachRange(operation);
    else if (parts.length === 1) outcome = yield* this.#runInOneRange(operation, parts[0]!);
    else {
      const { time, results } = yield* this.#coordinator.commit(parts);
      outcome = { time, result: results === null ? failedCondition : this.#joined(operation, parts, results) };
    }
    const { result } = outcome;
    // A read waits too, if it has seen a write whose time has not certainly passed. A later read might miss that write.
    yield* this.#commitWait(this.isRead ? outcome.time : Math.max(outcome.time, began));
    this.#load.counted(result.ok ? "commits" : "aborts");
    if (result.ok && !this.isRead) this.#load.counted("writeCommits");
    if (result.ok && parts.length > 1) this.#load.counted("crossGroup");
    draw?.onResult?.(result);
    if (draw?.audit !== undefined) {
      const problem = draw.audit(result);
      this.#load.counted("audits");
      if (problem !== null) this.#load.violated(problem);
    }
    return result;
  }

  *#commitWait(time: Micros): Task {
    while (this.#earliest < time) yield time - this.#earliest;
  }

  *#runInOneRange(operation: Operation, { range, operations }: Part): Task<Outcome> {
    if (!this.#hasVersions) return yield* this.#sendOne(range, operation);
    const call = encodeCall({ type: "write", time: this.#latest }, operations);
    const { time, result } = yield* this.#sendOne(range, call);
    if (operation.type === "txn") return { time, result };
    return { time, result: (result as TxnResult).results[0] ?? { ok: false, value: null } };
  }

  /** Takes no locks. If a replica has dropped the versions of the read's time, the read begins again with a later one. */
  *#readSnapshot(operation: Operation, parts: readonly Part[], staleness: Micros): Task<Outcome> {
    for (;;) {
      const at = Math.max(this.#latest - staleness, this.#horizon);
      const outcome = yield* operation.type === "scan"
        ? this.#scanAt(operation, at)
        : this.#readAt(operation, parts, at);
      if (outcome !== null) return outcome;
      this.#load.counted("expiredReads");
      this.#load.counted("retries");
    }
  }

  *#readAt(operation: Operation, parts: readonly Part[], at: Micros): Task<Outcome | null> {
    const replies = yield* this.#sendReads(
      parts.map(({ range, operations }) => ({
        range,
        operation: parts.length === 1 ? operation : { type: "txn", operations },
        at,
      })),
    );
    if (!replies.every((reply) => reply?.type === "done")) return null;
    const results = replies.map(({ result }) => result);
    const time = Math.max(...replies.map((reply) => reply.time));
    return { time, result: parts.length === 1 ? results[0]! : this.#joined(operation, parts, results) };
  }

  *#scanAt(scan: Scan, at: Micros): Task<Outcome | null> {
    const entries: Entry[] = [];
    let time = 0;
    for (let rest: Scan | null = scan; rest !== null;) {
      const [reply] = yield* this.#sendReads([{ range: rangeOf(this.#splits, rest.key), operation: rest, at }]);
      if (reply?.type !== "done") return null;
      time = Math.max(time, reply.time);
      for (const entry of (reply.result as ScanResult).entries) entries.push(entry);
      rest = this.#restOf(rest, reply.result);
    }
    return { time, result: { ok: true, entries } };
  }

  *#sendReads(calls: readonly Call[]): Task<(CallReply | undefined)[]> {
    const replies = yield* this.#coordinator.send(calls);
    for (const reply of replies) if (reply?.type === "expired") this.#horizon = Math.max(this.#horizon, reply.horizon);
    return replies;
  }

  /** Without a snapshot each range is read at a moment of its own, so the history has an operation for each. */
  *#scanEachRange(scan: Scan): Task<Outcome> {
    for (let part = scan; ;) {
      const outcome = yield* this.#sendOne(rangeOf(this.#splits, part.key), part);
      const rest = this.#restOf(part, outcome.result);
      if (rest === null) return outcome;
      this.host.completedPart?.(this.open!, outcome.result, this.index);
      this.#record((part = rest));
    }
  }

  *#sendOne(range: RangeId, operation: Operation): Task<Outcome> {
    return (yield* this.#coordinator.send([{ range, operation }]))[0] as Done;
  }

  // --- Helpers. ---

  #resume(task: Task<OperationResult>, replies: readonly CallReply[]): void {
    if (this.#isDying) return this.#die();
    const step = task.next(replies);
    if (this.#isDying) return this.#die();
    if (step.done === true) {
      const open = this.open!;
      this.open = null;
      return this.finish(open, step.value, this.seat.host.now);
    }
    if (typeof step.value === "number") return this.setAlarm(step.value, () => this.#resume(task, []));
    const calls = this.#unlessDead(step.value);
    if (calls.length === 0) return this.#die();
    const collected: CallReply[] = [];
    let open = calls.length;
    for (const [index, call] of calls.entries()) {
      this.range = call.range;
      this.call(call, (reply) => {
        collected[index] = reply;
        if (--open === 0) this.#resume(task, collected);
      });
    }
  }

  /** Returns the calls that the client lives to send. */
  #unlessDead(calls: readonly Call[]): readonly Call[] {
    if (this.#isDying) return [];
    const last = this.seat.watcher?.lastCalls(calls, this.index) ?? null;
    this.#isDying = last !== null;
    return last ?? calls;
  }

  /** The next operation stands for a new process, which knows nothing of this one's locks. */
  #die(): void {
    this.#isDying = false;
    this.seat.watcher!.died(this.index);
    this.#load.died();
  }

  /** The lanes send the requests. This one only stands for the operation. */
  #record(operation: Operation): void {
    this.open = { client: this.seat.number, sequence: this.requests, operation };
    this.seat.watcher?.began(operation, this.index);
    this.host.began?.(operation, this.index);
  }

  get #earliest(): Micros {
    return this.#load.clock() - this.#settings.epsilon;
  }

  get #latest(): Micros {
    return this.#load.clock() + this.#settings.epsilon;
  }

  /** The part of the first key comes first, and its range coordinates. */
  #partsOf(operation: Exclude<Operation, Scan>): Part[] {
    const all: readonly KeyOperation[] = operation.type === "txn" ? operation.operations : [operation];
    const byRange = Map.groupBy(all, ({ key }) => rangeOf(this.#splits, key));
    return Array.from(byRange, ([range, operations]) => ({ range, operations }));
  }

  /** Puts the results of the parts into the order of the transaction's operations. */
  #joined(operation: Operation, parts: readonly Part[], results: readonly OperationResult[]): TxnResult {
    const left = new Map(parts.map(({ range }, index) => [range, (results[index] as TxnResult).results.values()]));
    const { operations } = operation as Operation & { type: "txn" };
    return { ok: true, results: operations.map(({ key }) => left.get(rangeOf(this.#splits, key))!.next().value!) };
  }

  #restOf(scan: Scan, result: OperationResult): Scan | null {
    return this.seat.view?.directory.restOf(scan, result as ScanResult) ?? null;
  }
}
