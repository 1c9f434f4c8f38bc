/**
 * Writes and parses cursors, which clients see as ETags and event IDs. These were plain revisions in 0.3.0, and clients
 * may parse them as numbers. So the store's identity is written as a fraction that is too small for a double to hold:
 * `Number("3.0000000000000000482913507")` is exactly 3.
 */
import { randomInt } from "node:crypto";
import type { Cursor } from "../../machines/service/calls.ts";
import { Refusal } from "../refusal.ts";

const separator = `.${"0".repeat(16)}`;
const syntax = /^(0|[1-9]\d{0,14})(?:\.0{16}([1-9]\d{0,14}))?$/;

export const randomIdentity = (): number => randomInt(1e8, 1e9);

/** All stores are alike at revision 0, so that cursor needs no identity. */
export const cursorText = ({ revision, store }: Cursor): string =>
  revision === 0 || store === 0 ? String(revision) : `${revision}${separator}${store}`;

/** Accepts exactly what `cursorText` writes, which includes plain revisions. */
export const parseCursor = (text: string): Cursor | undefined => {
  const [, revision, store = 0] = syntax.exec(text) ?? [];
  return revision === undefined ? undefined : { revision: Number(revision), store: Number(store) };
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
