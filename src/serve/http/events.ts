/** Encodes changes as events for subscribers. Each change is encoded once, however many subscribers get it. */
import type { Change, Cursor } from "../../machines/service/calls.ts";
import type { Batch } from "../gateway/changes.ts";
import { cursorText } from "../gateway/cursor.ts";
import type { Refusal } from "../refusal.ts";
import { valueOf } from "./shapes.ts";

interface Event {
  readonly type: string;
  /** A subscriber continues after this. */
  readonly id?: string;
  readonly [field: string]: unknown;
}

const eventOf = (change: Change, store: number): Event => {
  const { type, revision, key } = change;
  const about = type === "message" ? { topic: key } : { key };
  return {
    type,
    revision,
    ...about,
    ...(change.type !== "delete" && { value: valueOf(change.value) }),
    id: cursorText({ revision, store }),
  };
};

const progress = (cursor: Cursor): Event => ({ type: "progress", revision: cursor.revision, id: cursorText(cursor) });

/**
 * An EventSource reconnects whenever a stream ends, and a plain revision of another store may have become valid by then.
 * So `gone` sets this event ID, which is refused with a status that closes the EventSource.
 */
export const goneId = "gone";

export const failure = ({ reason, message, details }: Refusal): Event => ({
  type: "error",
  error: reason,
  message,
  ...details,
});

/** Encodes an event as a WebSocket message. */
export const asMessage = (event: Event): Buffer => Buffer.from(JSON.stringify(event));

/** JSON has no line break, so nothing in a key or a value can begin a field or an event. */
export const asServerSent = (event: Event): Buffer => {
  const id = event["error"] === "gone" ? goneId : event.id;
  return Buffer.from(
    `event: ${event.type}\n${id === undefined ? "" : `id: ${id}\n`}data: ${JSON.stringify(event)}\n\n`,
  );
};

/** An empty batch becomes a progress event. */
const batchEncoder = (encode: (event: Event) => Buffer): ((batch: Batch) => Buffer[]) => {
  const encoded = new WeakMap<Change, Buffer>();
  return (batch) =>
    batch.changes.length === 0
      ? [encode(progress(batch))]
      : batch.changes.map(
          (change) => encoded.get(change) ?? encoded.set(change, encode(eventOf(change, batch.store))).get(change)!,
        );
};

export const batchAsMessages = batchEncoder(asMessage);
export const batchAsServerSent = batchEncoder(asServerSent);
