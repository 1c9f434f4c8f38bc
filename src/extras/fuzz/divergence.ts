/** Compares a replay with the case that it replays. */
import { isDeepStrictEqual } from "node:util";
import type { Recording, TimedCase, WalkCase } from "./schema.ts";
import type { Kept } from "./task.ts";

/** Says where the replay has left the saved case. Returns null if it has followed all that the case records. */
export const divergenceOf = (saved: Kept, replayed: Kept): string | null =>
  ("walk" in saved && "walk" in replayed ? inSteps(saved.walk, replayed.walk) : null) ??
  (saved.recording === undefined ? null : inRecording(saved.recording, replayed.recording!)) ??
  ("run" in saved && "run" in replayed ? inDelays(saved.run, replayed.run) : null);

/** Returns -1 if `replayed` begins with all of `saved`. */
const firstDifference = <T>(saved: readonly T[], replayed: readonly T[] = []): number =>
  saved.findIndex((each, index) => !isDeepStrictEqual(each, replayed[index]));

const inSteps = ({ steps }: WalkCase, replayed: WalkCase): string | null => {
  const index = firstDifference(steps, replayed.steps);
  return index < 0 ? null : `step ${index + 1} of ${steps.length} (${steps[index]!.type}) was not taken`;
};

const inRecording = (saved: Recording, replayed: Recording): string | null => {
  const request = saved.requests[firstDifference(saved.requests, replayed.requests)];
  if (request !== undefined) {
    const [at, client, sequence, replica] = request;
    return `the requests differ from ${client}.${sequence} on, which went to replica ${replica} at ${at} µs`;
  }
  for (const [client, operations] of saved.operations.entries()) {
    const index = firstDifference(operations, replayed.operations[client]);
    if (index >= 0) return `operation ${index + 1} of client ${client} differs`;
  }
  return isDeepStrictEqual(saved.messages, replayed.messages) ? null : "the replicas sent other messages";
};

const inDelays = ({ course: saved = {} }: TimedCase, { course: replayed = {} }: TimedCase): string | null => {
  for (const link of Object.keys({ ...saved, ...replayed })) {
    const [before, after] = [saved[link] ?? [], replayed[link] ?? []];
    if (before.length > after.length) return `link ${link} had ${after.length} messages instead of ${before.length}`;
    const index = firstDifference(before, after);
    if (index >= 0) return `message ${index + 1} on link ${link} could not arrive as recorded`;
  }
  return null;
};
