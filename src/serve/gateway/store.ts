/**
 * The whole key space, as the HTTP routes and `paxbench client` see it. Each range has its own revisions, change feed and
 * idempotency cache, which move with it. This routes each request to its range, and joins the parts of reads that span several.
 */
import { capabilitiesOf } from "../../core/capabilities.ts";
import type { ReplicaId } from "../../core/ids.ts";
import type { Protocol } from "../../core/protocol.ts";
import { rangeOf, type RangeId } from "../../core/ranges.ts";
import type { ReadKind } from "../../core/read-kind.ts";
import { excerpt } from "../../core/spelling.ts";
import type { Call, Cursor, Entry, Reply } from "../../machines/service/calls.ts";
import { asManyAsFit, type Found, type Query } from "../../machines/service/state.ts";
import { Refusal } from "../refusal.ts";
import { cursorsFor, cursorText, positionText, type Position } from "./cursor.ts";
import { Gateway, type At, type GatewaySettings, type ReadOptions } from "./gateway.ts";
import type { Links } from "./links.ts";
import { Questions } from "./questions.ts";
import { Sessions } from "./sessions.ts";

export interface StoreOptions extends Partial<Pick<GatewaySettings, "homes" | "identifiesStore">> {
  readonly protocol: Protocol;
  /** Each range retries a request for this many ms. */
  readonly timeout: number;
  readonly readBy?: ReadKind;
}

export type KeyQuery = Exclude<Query, { type: "changes" }>;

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
  readonly #splits: readonly string[];

  constructor(links: Links, { protocol, timeout, readBy = "log", homes = [], identifiesStore = true }: StoreOptions) {
    const { config, layout } = links;
    const witnesses = capabilitiesOf(protocol).witnesses(layout.groups[0]!.nodes.length, config.protocolOptions);
    this.sessions = new Sessions(links, witnesses, readBy);
    const transport = { links, sessions: this.sessions, questions: new Questions(links) };
    const settings = { witnesses, homes, timeout, identifiesStore };
    this.ranges = Array.from({ length: layout.ranges }, (_, range) => new Gateway(range, transport, settings));
    this.#splits = config.partitioning?.splits ?? [];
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

  /** All keys of the call must lie in one range. Throws a `Refusal`. */
  async call(asked: Call, replica?: ReplicaId): Promise<At<Reply> & { readonly range: RangeId }> {
    const keys = [...asked.conditions, ...asked.steps].map(({ key }) => key);
    const range = this.rangeOf(keys[0] ?? "");
    const other = keys.find((key) => this.rangeOf(key) !== range);
    if (other !== undefined)
      throw new Refusal(
        "bad-request",
        `${excerpt(keys[0]!)} is in range ${range} and ${excerpt(other)} in range ${this.rangeOf(other)}, and nothing has changed; allowed in one atomic request: keys of one range`,
        { severalRanges: true },
      );
    return { ...(await this.ranges[range]!.call(asked, replica)), range };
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
    const readPart = async (range: RangeId, part: Query): Promise<Found> => {
      const found = await this.ranges[range]!.read(part, { ...options, after: after.get(range) });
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
