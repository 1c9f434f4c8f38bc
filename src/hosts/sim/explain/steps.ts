/**
 * Turns the causes of a reply into steps that add up to its latency. It walks back from the reply. Where that chain leaves
 * the operation's own way, it finds the point at which the operation began to wait, and goes on from there.
 */
import type { Micros } from "../../../sdk/core/ids.ts";
import { type Cause, chainTo, type Operation } from "./cause.ts";

export const timeParts = [
  "leader",
  "rounds",
  "commands",
  "disks",
  "cpus",
  "links",
  "timers",
  "other",
  "unknown",
] as const;
export type TimePart = (typeof timeParts)[number];

/** A step with sites by their numbers. It refers to no cause, so that keeping it keeps no chain. */
export interface Step extends Pick<Cause, "kind" | "name" | "from" | "place"> {
  readonly time: Micros;
  readonly own: boolean;
  /** This is true if it had begun before the operation waited for it. */
  readonly isPartial: boolean;
  readonly awaited: Pick<Operation, "name" | "client" | "path"> | undefined;
  part: TimePart;
}

const unknownCause = "no known cause";
const partOfKind = {
  message: "rounds",
  disk: "disks",
  cpu: "cpus",
  link: "links",
  timer: "timers",
  wait: "other",
} as const;

type Span = Pick<Cause, "kind" | "name" | "from" | "place" | "start" | "end">;

function stepOf({ kind, name, from, place, start, end }: Span, since: Micros, own: boolean, awaited?: Operation): Step {
  let part: TimePart = name === unknownCause ? "unknown" : partOfKind[kind];
  // A disk, CPU, link or timer is the cause of a delay, whichever command's way it is on.
  if (awaited !== undefined && (kind === "message" || kind === "wait")) part = "commands";
  else if (!own && kind === "message") part = "other";
  return { kind, name, from, place, time: end - Math.max(start, since), own, isPartial: start < since, awaited, part };
}

/** The name of a wait for a command that its client has yet to send. Results store it. */
export const notYetSent = "its client to send it";

export const unexplained = (place: Cause["place"], start: Micros, end: Micros): Step =>
  stepOf({ kind: "wait", name: unknownCause, from: place, place, start, end }, start, true);

/** Returns the steps from `due`, when the client wanted to send the operation, to the end of `last`. */
export function stepsTo(last: Cause, operation: Operation, due: Micros): Step[] {
  const backwards: Step[] = [];
  let cause: Cause | null = last;
  let reached = last.end;
  while (cause !== null) {
    if (!cause.owners.includes(operation)) {
      const anchor = findAnchor(cause, operation);
      backwards.push(...waitBetween(anchor, cause, operation, due));
      cause = anchor;
    }
    backwards.push(stepOf(cause, due, true));
    reached = cause.start;
    cause = cause.parent;
  }
  backwards.push(unexplained(operation.client, due, reached));
  const steps = backwards.filter(({ time }) => time > 0).toReversed();
  markLeader(steps, operation);
  return steps;
}

/** Returns the end of the operation's own way before `last`, which is not on it. */
function findAnchor(last: Cause, operation: Operation): Cause {
  const { visits, decisions, began, client } = operation;
  // A transaction has several requests, and the decision of an earlier one says nothing about this wait.
  const sent = visits.findLast(({ place, order }) => place === client && order < last.order) ?? visits[0]!;
  const latestAt = (causes: readonly Cause[], { place, order }: Cause) =>
    causes.findLast((one) => one.place === place && one.order < order && one.order >= sent.order);
  for (const cause of chainTo(last)) {
    if (cause.end < began) break;
    if (cause.owners.includes(operation)) return cause;
    const decision = latestAt(decisions, cause);
    if (decision !== undefined) return decision;
    // The operation came to this replica while the chain was held up there, as by the timer of a batch.
    const visit = cause.kind === "message" || cause.kind === "link" ? undefined : latestAt(visits, cause);
    if (visit !== undefined && visit.end >= cause.start) return visit;
  }
  return latestAt(visits, last) ?? sent;
}

/** Returns the part of the chain of `last` that comes after `anchor`, the latest step first. */
function waitBetween(anchor: Cause, last: Cause, operation: Operation, due: Micros): Step[] {
  const since = Math.max(due, anchor.end);
  const causes: Cause[] = [];
  for (let cause: Cause | null = last; cause !== null && cause.end > since; cause = cause.parent) causes.push(cause);
  const first = causes.at(-1);
  if (first === undefined) return [];
  // A replica that holds an operation back has delayed its own way, if one message follows, or none of another operation.
  const isReleased =
    first.isTimeout === false && anchor.kind === "message" && causes.every(({ owners }) => owners.length === 0);
  const isShort = causes.filter(({ kind }) => kind === "message").length <= 1;
  const own = first.start <= since && first.from === anchor.place && (isShort || isReleased);
  const awaitedIn = ({ owners }: Cause) =>
    own ? undefined : owners.find((other) => other !== operation && other.ended >= operation.began);
  const steps = causes.map((cause) => stepOf(cause, since, own, awaitedIn(cause)));
  if (first.name !== "call") return [...steps, unexplained(anchor.place, since, first.start)];
  return [...steps, stepOf({ ...first, name: notYetSent, start: since }, since, false, first.owners[0])];
}

/** The engine and the library for protocols pass a request on with these messages. */
const toLeader = ["forward", "reject", "askIndex"];

/** The leader is the replica to which the request was forwarded, or else the one that got it and decided it first. */
function markLeader(steps: readonly Step[], { asked, client, decisions }: Operation): void {
  if (asked === null) return;
  const messages = steps.filter(({ part }) => part === "rounds");
  const isPassedOn = ({ name }: Step): boolean => toLeader.includes(name);
  const between = messages.filter(({ from, place }) => from !== client && place !== client);
  const [first, last] = [between[0], between.at(-1)];
  const there = between.findLast(isPassedOn) ?? (first?.place === decisions[0]?.place ? first : undefined);
  const back = there !== undefined && last?.from === there.place && last.place.id === asked ? last : undefined;
  for (const step of messages)
    if (!between.includes(step) || isPassedOn(step) || step === there || step === back) step.part = "leader";
}
