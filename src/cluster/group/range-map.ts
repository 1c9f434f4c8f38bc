/**
 * The manager's state: which group serves each range, and which nodes have registered. The manager is an ordinary
 * key-value store, so clients read the map with `get`, and movers change it with `cas`.
 */
import { decode, encode, list, nullable, struct, uint, type Infer } from "../../sdk/core/codec.ts";
import type { RangeId } from "../../sdk/core/ranges.ts";
import type { GroupId, NodeId } from "./spec.ts";

export const mapKey = "map";

/** A node writes its address to this key whenever it starts. */
export const nodeKey = (node: NodeId | ""): string => `node/${node}`;

const entry = struct({
  owner: uint,
  /** The number of moves that the range has begun. */
  epoch: uint,
  /** While the range is copied, this is its next owner. */
  to: nullable(uint),
  /** After the copy, this is its former owner, until that has deleted the range. */
  from: nullable(uint),
});
export type RangeEntry = Infer<typeof entry>;

/** Journals contain this encoding. Each change adds 1 to `version`. */
const rangeMap = struct({ version: uint, ranges: list(entry) });
export type RangeMap = Infer<typeof rangeMap>;

/** Asks the manager for a move. It is ignored unless the range is at rest in that epoch, so it may be repeated. */
export interface MoveOrder {
  readonly range: RangeId;
  readonly to: GroupId;
  readonly epoch: number;
}

export const isMoving = ({ to, from }: RangeEntry): boolean => to !== null || from !== null;

export const encodeMap = (map: RangeMap): Uint8Array => encode(rangeMap, map);

/** The first map for each number of ranges. All nodes of a simulation share it. */
const firstMaps: RangeMap[] = [];

/** The key is absent until the first move. Until then, group g serves range g. */
export const decodeMap = (stored: Uint8Array | null, ranges: number): RangeMap =>
  stored === null
    ? (firstMaps[ranges] ??= {
        version: 0,
        ranges: Array.from({ length: ranges }, (_, owner) => ({ owner, epoch: 0, to: null, from: null })),
      })
    : decode(rangeMap, stored);
