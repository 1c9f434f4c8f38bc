/**
 * The whole key space, as the HTTP routes and `paxbench client` see it. Each range has its own revisions, change feed and
 * idempotency cache, which move with it. This routes each request to its range, and joins the parts of those that span several.
 */
import { capabilitiesOf } from "../../../sdk/core/capabilities.ts";
import type { ReplicaId, ReplicaSet } from "../../../sdk/core/ids.ts";
import type { Protocol } from "../../../sdk/core/protocol.ts";
import { rangeOf, type RangeId } from "../../../sdk/core/ranges.ts";
import type { ReadKind } from "../../../sdk/core/read-kind.ts";
import type { Call, Cursor, Entry } from "../../../cluster/machines/service/calls.ts";
import { asManyAsFit, type Found, type KeyQuery } from "../../../cluster/machines/service/state.ts";
import { cursorsFor, cursorText, positionText, type Position } from "./cursor.ts";
import type { GatewayEnv } from "./env.ts";
import { Gateway, type At, type GatewaySettings, type ReadOptions } from "./gateway.ts";
import type { Links } from "./links.ts";
import { outcomeOf, SplitCall, type Outcome } from "./parts.ts";
import { Questions } from "./questions.ts";
import { Sessions } from "./sessions.ts";
import { Transactions } from "./transactions.ts";

export interface StoreOptions extends Partial<Pick<GatewaySettings, "homes" | "identifiesStore">> {
  readonly protocol: Protocol;
  /** Each range retries a request for this many ms. */
  readonly timeout: number;
  readonly readBy?: ReadKind;
  /** The length of a generation of sessions, in ms. `fuzz` shortens it. */
  readonly generation?: number;
}

/** Without partitions, and for a request within one range, `after` may be a plain cursor. */
export type StoreReadOptions = Omit<ReadOptions, "after"> & { readonly after?: Cursor | Position | undefined };

export interface Page extends Pick<Found, "entries" | "next"> {
  /**
   * The state in which each range was read. For the ranges of later pages it has the latest known state, so that a watch
   * from here misses no change of them.
   */
  readonly position: Position;
}

export class Store {
  /** The gateway of each range. */
  readonly ranges: readonly Gateway[];
  readonly sessions: Sessions;
  readonly questions: Questions;
  /** These replicas of a partition have no store. */
  readonly witnesses: ReplicaSet;
  readonly #splits: readonly string[];
  readonly #transactions: Transactions;
  readonly #timeout: number;
  readonly #env: GatewayEnv;

  constructor(links: Links, options: StoreOptions) {
    const { protocol, timeout, readBy = "log", homes = [], identifiesStore = true, generation } = options;
    const { config, layout } = links;
    const witnesses = capabilitiesOf(protocol).witnesses(layout.groups[0]!.nodes.length, config.protocolOptions);
    this.sessions = new Sessions(links, witnesses, readBy, generation);
    this.questions = new Questions(links);
    this.witnesses = witnesses;
    const transport = { links, sessions: this.sessions, questions: this.questions };
    const settings = { witnesses, homes, timeout, identifiesStore };
    this.ranges = Array.from({ length: layout.ranges }, (_, range) => new Gateway(range, transport, settings));
    this.#splits = config.partitioning?.splits ?? [];
    this.#transactions = new Transactions(this.ranges, timeout, links.env);
    this.#timeout = timeout;
    this.#env = links.env;
    links.on("linked", (_, up) => {
      if (up) for (const gateway of this.ranges) void gateway.recheck();
    });
  }

  rangeOf(key: string): RangeId {
    return rangeOf(this.#splits, key);
  }

  /** Returns the ranges that can hold keys with this prefix, from `from` up to but excluding `to`. */
  rangesOf(prefix: string, from = "", to: string | null = null): RangeId[] {
    const first = this.rangeOf(from > prefix ? from : prefix);
    const later = this.#splits.slice(first).filter((split) => split.startsWith(prefix) && (to === null || split < to));
    return [first, ...later.map((_, index) => first + 1 + index)];
  }

  /** Writes a position as clients see it. */
  textOf(position: Position): string {
    return this.ranges.length === 1 ? cursorText(position.get(0)!) : positionText(position);
  }

  /** Finishes the transactions that gateways have abandoned, until `signal` aborts. */
  sweep(signal: AbortSignal): void {
    if (this.ranges.length > 1) for (const range of this.ranges.keys()) void this.#transactions.sweep(range, signal);
  }

  /** Throws a `Refusal` unless each range answers a linearizable read within `timeout` ms. */
  async probe(timeout: number): Promise<void> {
    await Promise.all(this.ranges.map((gateway) => gateway.probe(timeout)));
  }

  /** A call within one range is a single command, unless it meets a lock. Throws a `Refusal`. */
  async call(asked: Call, replica?: ReplicaId): Promise<At<Outcome>> {
    const deadline = this.#env.now() + this.#timeout;
    const keys = [...asked.conditions, ...asked.steps].map(({ key }) => key);
    const range = this.rangeOf(keys[0] ?? "");
    if (keys.every((key) => this.rangeOf(key) === range)) {
      const reply = await this.ranges[range]!.call(asked, replica);
      if (reply !== null) return { ...outcomeOf(range, reply), replica: reply.replica };
    }
    const identify = (each: RangeId): number => this.ranges[each]!.proposeIdentity();
    return this.#transactions.commit(new SplitCall(asked, (key) => this.rangeOf(key), identify), deadline, replica);
  }

  /** Reads each range at a moment of its own. Throws a `Refusal`. */
  async read(query: KeyQuery, options: StoreReadOptions): Promise<At<Page>> {
    const keysByRange = Map.groupBy(query.type === "get" ? query.keys : [], (key) => this.rangeOf(key));
    const ranges =
      query.type === "get"
        ? [...keysByRange.keys()].sort((a, b) => a - b)
        : this.rangesOf(query.prefix, query.from, query.to);
    const after = cursorsFor(options.after, ranges, this.ranges.length);
    const parts = new Map<RangeId, At<Found>>();
    const readPart = async (range: RangeId, part: KeyQuery): Promise<Found> => {
      const deadline = this.#env.now() + this.#timeout;
      const read = (): Promise<At<Found>> => this.ranges[range]!.read(part, { ...options, after: after.get(range) });
      let found = await read();
      if (found.attempts !== undefined && options.consistency === "linearizable")
        found = await this.#transactions.read(range, part, deadline, read);
      parts.set(range, found);
      return found;
    };
    let page: Pick<Found, "entries" | "next"> = { entries: [], next: null };
    if (query.type === "get") {
      const found = ranges.map((range) => readPart(range, { ...query, keys: keysByRange.get(range)! }));
      page = inOrder(query.keys, await Promise.all(found));
    } else {
      // The ranges are read in turn, so a page does not wait for those after its end.
      for (const range of ranges) {
        const { entries, next } = await readPart(range, { ...query, limit: query.limit - page.entries.length });
        const fitting = asManyAsFit([...page.entries, ...entries], query.limit);
        page = { entries: fitting.entries, next: fitting.next ?? next };
        if (page.next !== null) break;
      }
    }
    const position = new Map(ranges.map((range) => [range, parts.get(range) ?? this.ranges[range]!.seen]));
    return { ...page, position, replica: parts.get(ranges[0]!)!.replica };
  }
}

/** Returns the entries of the keys, up to the first that did not fit into its part or does not fit into the whole. */
const inOrder = (keys: readonly string[], parts: readonly Found[]): Pick<Found, "entries" | "next"> => {
  const found = new Map(parts.flatMap(({ entries }) => entries.map((entry) => [entry.key, entry])));
  const missing = keys.findIndex((key) => !found.has(key));
  const entries = keys.slice(0, missing < 0 ? undefined : missing).map((key): Entry => found.get(key)!);
  const fitting = asManyAsFit(entries, Infinity);
  return { entries: fitting.entries, next: fitting.next ?? keys[missing] ?? null };
};
