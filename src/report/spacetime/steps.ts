/** Follows causality through a trace, to separate the messages that mattered from idle heartbeats. */
import type { Lane, TraceEvent } from "../../hosts/sim/trace.ts";

export interface Causes {
  /** For each event, whether its step or anything that it caused made progress. The other events are called quiet. */
  readonly matters: readonly boolean[];
  /** The delivery events of each `sent` event. */
  readonly deliveries: ReadonlyMap<number, readonly number[]>;
}

const inputs = new Set<TraceEvent["type"]>(["started", "synced", "delivered", "timer", "link", "peerDown"]);
const actions = new Set<TraceEvent["type"]>([
  "persisted",
  "decided",
  "executed",
  "installed",
  "released",
  "received",
  "noted",
  "violated",
]);

/**
 * A step matters if it persisted, executed, decided or served a client, or if it sent a message to a step that matters.
 * A message matters if its sender's step did one of those things itself, or if its delivery matters. So an idle
 * leader's heartbeats and their replies do not matter, and all messages of a vote do.
 */
export const causesOf = (events: readonly TraceEvent[], replicas: number): Causes => {
  const stepOf = stepsOf(events, replicas);
  const deliveries = new Map<number, number[]>();
  events.forEach((event, index) => {
    if (event.type === "delivered") deliveries.set(event.message, [...(deliveries.get(event.message) ?? []), index]);
  });
  const isClient = (lane: Lane): boolean => lane >= replicas;
  const acted = new Set<number>();
  events.forEach((event, index) => {
    const withClient = event.type === "sent" && isClient(event.to);
    const ofClient = event.type === "delivered" && isClient((events[event.message] as { lane: Lane }).lane);
    if (actions.has(event.type) || event.type === "synced" || withClient || ofClient) acted.add(stepOf[index]!);
  });
  // Causes precede effects, so a backward pass settles each step before those that led to it.
  const mattering = new Set(acted);
  for (let index = events.length - 1; index >= 0; index--) {
    const led = (deliveries.get(index) ?? []).some((delivery) => mattering.has(stepOf[delivery]!));
    if (led) mattering.add(stepOf[index]!);
  }
  const matters = events.map((event, index) => {
    const { lane, type } = event;
    if (lane < 0 || isClient(lane) || type === "crashed" || type === "started" || type === "violated") return true;
    if (type === "sent") {
      return (
        acted.has(stepOf[index]!) || (deliveries.get(index) ?? []).some((delivery) => mattering.has(stepOf[delivery]!))
      );
    }
    if (type === "delivered") return mattering.has(stepOf[index]!) || acted.has(stepOf[event.message]!);
    return mattering.has(stepOf[index]!);
  });
  return { matters, deliveries };
};

/** Returns for each event the index of the input that began its step, or its own index if it belongs to no step. */
export const stepsOf = (events: readonly TraceEvent[], replicas: number): number[] => {
  let input = -1;
  return events.map(({ type, lane }, index) => {
    if (lane < 0 || lane >= replicas) return index;
    if (inputs.has(type)) input = index;
    return input === -1 || events[input]!.lane !== lane ? index : input;
  });
};
