/**
 * Runs the tasks of coordinator.ts on the gateways of the ranges. Besides calls across ranges, these are the calls and reads
 * that have met a lock: they take locks too, because a steady stream of transactions would otherwise starve them.
 */
import { removeLocks, type CoordinatorHost, type Task } from "../../../cluster/client/transactions/coordinator.ts";
import { millisecond, type ReplicaId } from "../../../sdk/core/ids.ts";
import type { RangeId } from "../../../sdk/core/ranges.ts";
import type { CallReply } from "../../../sdk/core/transaction-calls.ts";
import { accessesOf } from "../../../cluster/machines/service/participant.ts";
import type { Found, KeyQuery } from "../../../cluster/machines/service/state.ts";
import { randomClientOffset } from "../../../hosts/runtime/client-numbers.ts";
import { Refusal } from "../refusal.ts";
import { notAccepted, operationOf, ServiceCoordinator, withoutLocks } from "./coordinator.ts";
import type { GatewayEnv } from "./env.ts";
import type { At, Gateway } from "./gateway.ts";
import { readingPart, type Outcome, type Part, type SplitCall } from "./parts.ts";
import { Turns, type Turn } from "./turns.ts";

/** Each range is asked for abandoned transactions at this interval, in ms. */
const sweepInterval = 1000;
/**
 * A transaction is expected to take at most this share of the timeout. One whose turn comes with less time left is refused,
 * because under overload each would otherwise begin just before its deadline, and none would commit.
 */
const turnShare = 1 / 8;

/** The calls of one request share this state. `replica` is tried first, and `answering` has replied last. */
interface Context {
  readonly parts: readonly Part[];
  readonly deadline: number;
  readonly replica?: ReplicaId | undefined;
  readonly turn?: Turn;
  answering?: ReplicaId;
}

export class Transactions {
  readonly #ranges: readonly Gateway[];
  readonly #timeout: number;
  readonly #idle: ServiceCoordinator[] = [];
  readonly #env: GatewayEnv;
  readonly #host: CoordinatorHost;
  readonly #turns: Turns;

  /** A request is retried for `timeout` ms. */
  constructor(ranges: readonly Gateway[], timeout: number, env: GatewayEnv) {
    this.#ranges = ranges;
    this.#timeout = timeout;
    this.#env = env;
    this.#turns = new Turns(env, turnShare * timeout);
    this.#host = {
      get now() {
        return Math.round(env.now() * millisecond);
      },
      // Transactions of all gateways are compared by age, so this is the time of day. A wrong clock costs only retries.
      latest: () => env.timeOfDay() * millisecond,
      // If this is not answered in time, the sweep removes the lock.
      later: (call) => void this.#ranges[call.range]!.submit(operationOf(call), this.#deadline),
      counted: () => {},
    };
  }

  /** The request counts towards the limit of its first range. Throws a `Refusal`. */
  async commit(split: SplitCall, deadline: number, replica?: ReplicaId): Promise<At<Outcome>> {
    const { parts, whole } = split;
    const ranges = parts.map(({ range }) => range);
    const first = this.#ranges[ranges[0]!]!;
    first.requireReplica(replica);
    const outcome = await first.admitted(() =>
      this.#turns.take(accessesOf(whole), ranges, deadline - turnShare * this.#timeout, (turn) =>
        this.#commit(split, { parts, deadline, replica, turn }),
      ),
    );
    if (outcome === null) throw notAccepted("earlier transactions on the same keys have used up the timeout");
    return outcome;
  }

  /** Calls `read` while no transaction may write the query's keys. Throws a `Refusal`. */
  read(range: RangeId, query: KeyQuery, deadline: number, read: () => Promise<At<Found>>): Promise<At<Found>> {
    const context = { parts: [readingPart(range, query)], deadline };
    const readLocked = async (coordinator: ServiceCoordinator): Promise<At<Found>> => {
      // An older transaction may take the locks away, and the read then meets it.
      for (const began = this.#host.latest(); ;) {
        const { ticket } = await this.#drive(coordinator.lock(context.parts, began), context);
        const found = await read().finally(() => coordinator.unlock(ticket, context.parts));
        if (found.attempts === undefined) return found;
      }
    };
    return this.#ranges[range]!.admitted(() => this.#coordinate(readLocked));
  }

  /**
   * Keeps finishing the transactions that have outlived their timeout, until `signal` aborts. Otherwise watches would miss a part
   * of a commit whose gateway has died, for as long as no request needs its keys.
   */
  async sweep(range: RangeId, signal: AbortSignal): Promise<void> {
    const gateway = this.#ranges[range]!;
    for (let turn = 0; !signal.aborted; turn++) {
      const question = { query: { type: "attempts" }, atLeast: 0, counts: false } as const;
      const { attempts = [] } = (await gateway.ask(question, turn % gateway.replicas, 0)) ?? {};
      const overdue = attempts.filter(({ began }) => this.#host.latest() - began > this.#timeout * millisecond);
      // Each has a task of its own, so one whose coordinating range is down does not hold up the others.
      const finishing = overdue.map((ticket) =>
        this.#drive(removeLocks([{ ticket, range, keys: [] }]), { parts: [], deadline: this.#deadline }).catch(
          (error: unknown) => {
            if (!(error instanceof Refusal)) throw error;
          },
        ),
      );
      await Promise.all([...finishing, this.#env.sleep(sweepInterval)]);
    }
  }

  get #deadline(): number {
    return this.#env.now() + this.#timeout;
  }

  /** A transaction's age counts from its turn, so it does not abort those that other gateways have begun meanwhile. */
  async #commit(split: SplitCall, context: Context): Promise<At<Outcome>> {
    // The lock that this call has met may be gone. If it took locks anyway, the next calls would meet those, and so on.
    let outcome = split.parts.length === 1 ? await this.#drive(withoutLocks(split.parts[0]!), context) : null;
    outcome ??= await this.#coordinate((own) => this.#drive(own.commit(split, this.#host.latest()), context));
    return { ...outcome, replica: context.answering! };
  }

  async #coordinate<T>(work: (coordinator: ServiceCoordinator) => Promise<T>): Promise<T> {
    // A request that waits for a dead gateway's lock must have time left once it has removed it.
    const lockTimeout = (this.#timeout * millisecond) / 4;
    const coordinator =
      this.#idle.pop() ?? new ServiceCoordinator(randomClientOffset(this.#env.below), lockTimeout, this.#host);
    try {
      return await work(coordinator);
    } finally {
      this.#idle.push(coordinator);
    }
  }

  async #drive<T>(task: Task<T>, context: Context): Promise<T> {
    const { parts, deadline, replica, turn } = context;
    for (let step = task.next(); ;) {
      if (step.done === true) return step.value;
      const calls = typeof step.value === "number" ? [] : step.value;
      if (typeof step.value === "number") await this.#env.sleep(step.value / millisecond);
      const sentAt = this.#env.now();
      const answers = await Promise.all(
        calls.map((call) => {
          const part = parts.find(({ range }) => range === call.range)?.call;
          const answer = this.#ranges[call.range]!.submit(operationOf(call), deadline, part, replica);
          return turn === undefined ? answer : this.#turns.watch(turn, call.range, answer);
        }),
      );
      const silent = calls.find((_, index) => answers[index] === null);
      context.answering = answers[0]?.replica ?? context.answering ?? 0;
      step =
        silent === undefined
          ? task.next(answers as CallReply[])
          : task.throw(new Refusal("unavailable", this.#whyLate(silent.range, deadline - sentAt)));
    }
  }

  /** A range that had only the end of the timeout, `left` ms, is not to blame. */
  #whyLate(range: RangeId, left: number): string {
    return left > this.#timeout / 2
      ? this.#ranges[range]!.noQuorum(Math.round(left / 100) * 100)
      : `locks or slow replicas have used up the timeout of ${this.#timeout / 1000} s`;
  }
}
