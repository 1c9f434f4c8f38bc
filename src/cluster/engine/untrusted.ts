import { DecodeError, type Reader } from "../../sdk/core/bytes.ts";
import { InvariantError } from "../../sdk/core/assert.ts";
import type { ReplicaId } from "../../sdk/core/ids.ts";
import type { Protocol, Replica, Tagged } from "../../sdk/core/protocol.ts";
import { OutOfMemoryError, thrown } from "../../sdk/core/thrown.ts";
import type { Observer } from "./host.ts";

/**
 * Delivers a frame from a peer that may be a traitor, so that nothing in it can stop this replica. The engine's own frames, which
 * forward and reject commands, have tags that no protocol decodes, and are dropped like any garbage.
 *
 * `persisted` returns the number of records so far. A handler that throws after adding one has accepted the message and is left
 * half done, which is this replica's fault even if the sender is a traitor.
 */
export const deliverUntrusted = (
  { messages }: Protocol,
  replica: Replica<Tagged, Tagged, string>,
  from: ReplicaId,
  frame: Reader,
  observer: Observer,
  persisted: () => number,
): void => {
  const before = persisted();
  try {
    const message = messages.read(frame);
    frame.expectDone();
    replica.onMessage(from, message);
  } catch (error) {
    // No message is at fault, and the replica would diverge if it went on without the command.
    if (error instanceof OutOfMemoryError) throw error;
    const isExpected = error instanceof InvariantError || error instanceof DecodeError;
    const reason = isExpected ? error.message : thrown(error);
    if (persisted() === before) observer.dropped?.(from, reason);
    else
      observer.violated(
        `threw after it had journaled a record for a message of replica ${from}: ${reason}`,
        "invariants",
      );
  }
};
