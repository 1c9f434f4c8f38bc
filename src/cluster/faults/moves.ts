/** Asks the manager to move ranges, and records how long each move takes. The moves of one range run in order. */
import { millisecond, type Micros } from "../../sdk/core/ids.ts";
import type { RangeId, Tenure } from "../../sdk/core/ranges.ts";
import type { Layout } from "../group/layout.ts";
import { decodeMap, isMoving, type MoveOrder, type RangeMap } from "../group/range-map.ts";
import type { GroupId, NodeId } from "../group/spec.ts";

/** An order is repeated at this interval, because the node that took it may have failed. */
export const orderInterval: Micros = 500 * millisecond;

export interface Move {
  readonly range: RangeId;
  /** The range's owner when the move's turn came, or null if it never did. */
  readonly source: GroupId | null;
  readonly target: GroupId;
  /** When the move was requested. */
  readonly from: Micros;
  /** When the source stopped serving the range, or null if it has not. */
  readonly frozen: Micros | null;
  /** When the manager named the new owner. It is Infinity until then. */
  readonly to: Micros;
}

export interface MovesHost {
  readonly now: Micros;
  readonly layout: Layout;
  isRunning(node: NodeId): boolean;
  orderMove(node: NodeId, order: MoveOrder): void;
}

type Entry = { -readonly [Key in keyof Move]: Move[Key] };

export class Moves {
  /** The latest map that a node of the manager has reported. */
  map: RangeMap;
  /** When the latest move completed. */
  completedAt: Micros = 0;
  readonly #host: MovesHost;
  readonly #all: Entry[] = [];
  #open: Entry[] = [];
  /** The epoch for which each open move was last ordered. */
  readonly #ordered = new Map<Entry, number>();
  /** The epoch of the range when each move was last ordered. Unlike `#ordered`, it outlasts a repeat. */
  readonly #epochs = new WeakMap<Entry, number>();
  #turn = 0;

  constructor(host: MovesHost) {
    this.map = decodeMap(null, host.layout.ranges);
    this.#host = host;
  }

  /** All moves, in the order of their requests. */
  get all(): readonly Move[] {
    return this.#all;
  }

  get open(): readonly Move[] {
    return this.#open;
  }

  want(range: RangeId, target: GroupId): void {
    const move = { range, source: null, target, from: this.#host.now, frozen: null, to: Infinity };
    this.#all.push(move);
    this.#open.push(move);
    this.#advance();
  }

  mapChanged(map: RangeMap): void {
    if (map.version <= this.map.version) return;
    this.map = map;
    this.#advance();
  }

  /** A replica has frozen a range, which ends this tenure. A restarted one does that again for earlier moves. */
  frozen({ range, epoch }: Tenure): void {
    const move = this.#open.find((each) => each.range === range && this.#epochs.get(each) === epoch);
    if (move !== undefined) move.frozen ??= this.#host.now;
  }

  /** Call this every `orderInterval` while a move is open. */
  repeat(): void {
    this.#turn++;
    this.#ordered.clear();
    this.#advance();
  }

  #advance(): void {
    const blocked = new Set<RangeId>();
    this.#open = this.#open.filter((move) => {
      if (!blocked.has(move.range) && this.#pursue(move)) return false;
      blocked.add(move.range);
      return true;
    });
  }

  /** Orders the move if its range is at rest. Returns true if it is complete. */
  #pursue(move: Entry): boolean {
    const entry = this.map.ranges[move.range]!;
    const { range, target } = move;
    move.source ??= entry.to ?? entry.owner;
    if (entry.owner === target && entry.to === null) {
      move.to = this.completedAt = this.#host.now;
      this.#ordered.delete(move);
      return true;
    }
    const { groups, manager } = this.#host.layout;
    const nodes = groups[manager!]!.nodes.filter((node) => this.#host.isRunning(node));
    if (isMoving(entry) || this.#ordered.get(move) === entry.epoch || nodes.length === 0) return false;
    this.#ordered.set(move, entry.epoch);
    this.#epochs.set(move, entry.epoch);
    this.#host.orderMove(nodes[this.#turn % nodes.length]!, { range, to: target, epoch: entry.epoch });
    return false;
  }
}
