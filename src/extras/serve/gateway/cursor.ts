/**
 * Writes and parses cursors, which clients see as ETags and event IDs. These were plain revisions in 0.3.0, and clients
 * may parse them as numbers. So the store's identity is written as a fraction that is too small for a double to hold:
 * `Number("3.0000000000000000482913507")` is exactly 3.
 */
import type { RangeId } from "../../../sdk/core/ranges.ts";
import { excerpt } from "../../../sdk/core/spelling.ts";
import type { Cursor } from "../../../cluster/machines/service/calls.ts";
import { Refusal } from "../refusal.ts";

const separator = `.${"0".repeat(16)}`;
const syntax = /^(0|[1-9]\d{0,14})(?:\.0{16}([1-9]\d{0,14}))?$/;

export const randomIdentity = (below: (limit: number) => number): number => 1e8 + below(9e8);

/** All stores are alike at revision 0, so that cursor needs no identity. */
export const cursorText = ({ revision, store }: Cursor): string =>
  revision === 0 || store === 0 ? String(revision) : `${revision}${separator}${store}`;

/** Accepts exactly what `cursorText` writes, which includes plain revisions. */
export const parseCursor = (text: string): Cursor | undefined => {
  const [, revision, store = 0] = syntax.exec(text) ?? [];
  return revision === undefined ? undefined : { revision: Number(revision), store: Number(store) };
};

/** With partitions, each range counts its own revisions. A position has a cursor for each of some ranges, in their order. */
export type Position = ReadonlyMap<RangeId, Cursor>;

const partSyntax = /^(0|[1-9]\d{0,2}):(0|[1-9]\d{0,14})(?:\.([1-9]\d{0,14}))?$/;

/** Writes `RANGE:REVISION.IDENTITY` for each range, with underscores between them. */
export const positionText = (position: Position): string =>
  Array.from(
    position,
    ([range, { revision, store }]) => `${range}:${revision}${revision === 0 || store === 0 ? "" : `.${store}`}`,
  ).join("_");

export const parsePosition = (text: string): Position | undefined => {
  const position = new Map<RangeId, Cursor>();
  for (const part of text.split("_")) {
    const [, range, revision, store = 0] = partSyntax.exec(part) ?? [];
    if (range === undefined || position.has(Number(range))) return undefined;
    position.set(Number(range), { revision: Number(revision), store: Number(store) });
  }
  return position;
};

/** The revision of several ranges is the number of their changes. */
export const revisionOf = (position: Position): number =>
  position.values().reduce((sum, { revision }) => sum + revision, 0);

/**
 * Returns what a client's `after` says about the ranges of its request. `count` is the number of all ranges. Throws a
 * `Refusal`.
 */
export const cursorsFor = (
  after: Cursor | Position | undefined,
  ranges: readonly RangeId[],
  count: number,
): Position => {
  if (after === undefined) return new Map();
  if (!("revision" in after)) {
    if (count > 1 && after.keys().every((range) => range < count)) return after;
    throw gone(`${excerpt(positionText(after))} is from a store with other partitions`, { otherStore: true });
  }
  if (ranges.length === 1 || after.revision === 0) return new Map(ranges.map((range) => [range, after]));
  throw new Refusal(
    "bad-request",
    `after: the request spans ${ranges.length} ranges, and each has its own revisions; allowed: 0, an event's id, or a Paxbench-Cursor header`,
  );
};

/** Returns the refusal for a client that cannot continue from its cursor. */
export const gone = (reason: string, details: object = {}): Refusal =>
  new Refusal("gone", `${reason}; read the keys again, and continue after the cursor of that reply`, details);

export const otherStore = (given: Cursor): Refusal =>
  gone(`${cursorText(given)} is from another store, for example one whose data were lost or deleted`, {
    otherStore: true,
  });

/** A plain revision may also be a mistake of the client, so it is a bad request. */
export const unknownRevision = (after: number, latest: number): Refusal =>
  new Refusal("bad-request", `after: revision ${after} is not this store's; allowed: at most ${latest}`);
