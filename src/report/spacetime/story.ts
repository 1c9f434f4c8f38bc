/** Tells a run that fails a check as a numbered list of steps, in the way that a textbook gives a counterexample. */
import { type Fault, isTreachery } from "../../cluster/faults/scenario.ts";
import type { TracedRun, TracedVote, TraceEvent } from "../../hosts/sim/trace.ts";
import { firstReplicas, membersOf, type Micros } from "../../sdk/core/ids.ts";
import { distinct, plural } from "../../sdk/core/lists.ts";
import { faultInWords } from "../faults.ts";
import { conflictingOf, focusOf } from "./focus.ts";
import { withoutArrow, withoutPayloads } from "./labels.ts";
import { clock } from "./scene.ts";

/** A longer run is easier to follow in its diagram. */
const maxSteps = 120;

export interface Story {
  /** These lines tell a shrunk run step by step. */
  readonly story?: readonly string[] | undefined;
  /** If the story is too long to print, this line takes its place. */
  readonly storyNote?: string | undefined;
}

/** The settings that the fuzzer has drawn for a run. */
interface Drawn {
  readonly spares?: number | undefined;
  readonly options?: object | undefined;
  readonly readBy?: string | undefined;
  /** A run in simulated time has distances, and a walk has none. */
  readonly rttMs?: unknown;
}

type Timer = Extract<TraceEvent, { type: "timer" }>;

/** An input, a fault or an action of the operator, and what a replica did in response. */
interface Step {
  readonly input: string;
  /** The indexes of its events. */
  readonly events: number[];
  at: Micros;
  readonly lane: number;
  /** The timers of one replica that fired in a row, as long as none had an effect. */
  readonly timers: Timer[];
  /** These are sentences without their full stop. */
  readonly effects: string[];
  readonly sent: Set<string>;
  /** A first start is listed only if something follows from it. So is news of a link, unless a walk has a step for that link. */
  matters: boolean;
  /** Faults, restarts and elections are listed even in an outline. */
  isLandmark: boolean;
  isConflicting: boolean;
}

/** `kind` is that of the finding above the story. Lanes must be replicas, so a run with partitions has no story. */
export function storyOf(
  run: TracedRun,
  { spares = 0, options = {}, readBy = "log", rttMs }: Drawn,
  kind?: string,
): Story {
  if (run.places !== undefined) return {};
  const isTimed = rttMs !== undefined;
  const [steps, omission] = selected(run, isTimed);
  const members = membersOf(firstReplicas(run.replicas - spares)).join(", ");
  const cluster = plural(run.replicas, "replica") + (spares === 0 ? "" : ` (members at first: ${members})`);
  const settings = [cluster, ...Object.entries(options).map(([name, value]) => `${name}=${value}`)];
  if (readBy !== "log") settings.push(`${readBy} reads`);
  if (steps.length === 0) return { story: [`The run has ${settings.join(", ")}.`] };
  const culprits = steps.flatMap(({ isConflicting }, at) => (isConflicting ? at + 1 : []));
  const width = Math.max(2, String(steps.length).length);
  // Only with leases do the replicas of a walk share one clock.
  const timeOf = (step: Step): string => (isTimed || readBy === "lease" ? timeText(step, run) : "");
  // Simulated time goes on after a violation, and the checkers do not report in the order of time.
  const first = run.events.find((event) => event.type === "violated");
  const isAnother = first !== undefined && kind !== undefined && first.check !== kind;
  const story = [
    `With ${settings.join(", ")}:`,
    ...steps.flatMap((step, at) => [
      `${String(at + 1).padStart(width)}. ${timeOf(step)}${stepText(step)}`,
      ...step.effects.map((effect) => `${" ".repeat(width + 4)}${effect}.`),
    ]),
    ...(culprits.length > 1 ? [`Steps ${culprits.join(" and ")} contradict each other.`] : []),
    ...(isAnother ? [`The story ends at the first violation of the run: ${first.detail.split("\n")[0]!}`] : []),
    omission,
  ];
  if (steps.length <= maxSteps) return { story };
  const storyNote = `The ${steps.length} steps of this failure among ${cluster} are too many to list here. The replay draws them in a diagram, and lists them with --json.`;
  return { story, storyNote };
}

/** Returns the indexes of the events of each step that the story numbers, so that the diagram can have the same numbers. */
export const numberedSteps = (run: TracedRun, { rttMs }: Drawn): number[][] =>
  run.places === undefined ? selected(run, rttMs !== undefined)[0].map(({ events }) => events) : [];

function timeText({ at, events }: Step, run: TracedRun): string {
  const { gain } = run.events[events.at(-1)!]!;
  return `at ${clock(at)}${gain === undefined ? "" : ` (${clock(at + gain)} on its clock)`}, `;
}

const stepText = ({ input, timers, sent }: Step): string =>
  (timers.length > 0 ? timeoutText(timers) : input) + (sent.size > 0 ? `; it sends ${[...sent].join(", ")}` : "");

const only = (what: string): string => `Only ${what} are listed. The replay draws the other steps in a diagram.`;

/**
 * Returns the steps to tell, and a sentence about the others. Shrinking usually leaves a walk only the steps that its violation needs.
 * It cannot remove single steps from simulated time, or from the wait for a check at the end. A run that stays long gets an outline.
 */
function selected(run: TracedRun, isTimed: boolean): [steps: Step[], omission: string] {
  const end = run.events.findIndex(({ type }) => type === "violated");
  const steps = stepsIn(run, end < 0 ? run.events : run.events.slice(0, end + 1), isTimed);
  if (end >= 0 && steps.length <= maxSteps)
    return [steps, "Other messages are lost or late. Those that a replica sends to itself are not listed."];
  const focus = focusOf(run)?.events;
  const leading = steps.filter(
    ({ isLandmark, events, effects }) =>
      isLandmark || (focus === undefined ? effects.length > 0 : events.some((event) => focus.has(event))),
  );
  if (end >= 0 && leading.length <= maxSteps)
    return [leading, only(`faults, elections and ${focus ? "the steps that led to the violation" : "outcomes"}`)];
  const landmarks = steps.filter(({ isLandmark }) => isLandmark);
  // The operator repeats an open request until the time is up.
  const wanted = landmarks.map(({ events }) => {
    const event = run.events[events[0]!]!;
    return event.type === "fault" && event.fault.type === "members" ? event.fault.members.join() : null;
  });
  const isNew = ({ effects }: Step, at: number): boolean =>
    effects.length > 0 || wanted[at] === null || wanted[at] !== wanted[at - 1];
  return [landmarks.filter(isNew), only("faults and elections")];
}

function stepsIn(run: TracedRun, events: readonly TraceEvent[], isTimed: boolean): Step[] {
  const addTo = outputsIn(run, events);
  const steps: Step[] = [];
  const begin = (input: string, index: number, more: Partial<Step>): Step => {
    const { at, lane } = events[index]!;
    const flags = { matters: false, isLandmark: false, isConflicting: false };
    steps.push({ input, events: [index], at, lane, timers: [], effects: [], sent: new Set(), ...flags, ...more });
    return steps.at(-1)!;
  };
  const [crashed, arrived] = [new Set<number>(), new Set<number>()];
  let followsFault = false;
  for (const [index, event] of events.entries()) {
    const { type, lane, at } = event;
    const previous = steps.at(-1);
    if (type === "returned" && run.clientsLearn) {
      const text = acceptedText(index, run);
      // In a walk a reply arrives at once, so a client accepts a result in the step that has sent it.
      const step = isTimed ? begin(`client ${lane - run.replicas} gets a reply`, index, { matters: true }) : previous;
      step?.effects.push(text);
    }
    if (lane >= run.replicas) continue;
    if (type === "crashed") crashed.add(lane);
    // Crashes and restarts cause news of links too, but are listed themselves.
    if (type === "fault" || type === "crashed" || type === "started") followsFault = type === "fault";
    if (type === "timer" && previous?.timers[0]?.lane === lane && previous.effects.length === 0) {
      previous.timers.push(event);
      previous.events.push(index);
      previous.at = at;
      continue;
    }
    const isAgain = type === "delivered" ? arrived.has(event.message) : crashed.has(lane);
    if (type === "delivered") arrived.add(event.message);
    const input = type === "fault" && isTimed ? timedFaultText(event.fault) : inputText(index, run, isAgain);
    if (input !== null) {
      const isLandmark = type === "fault" || type === "crashed" || (type === "started" && isAgain);
      const matters = type === "started" ? isAgain : type !== "link" || (followsFault && !isTimed);
      const timers = type === "timer" ? [event] : [];
      begin(input, index, { matters, isLandmark, timers });
    } else if (type !== "fault") {
      // In simulated time, a replica proposes its requests at the end of a turn, which is no input.
      const isOwn = previous !== undefined && (!isTimed || (previous.lane === lane && previous.at === at));
      addTo(isOwn ? previous : begin(`replica ${lane} goes on`, index, {}), index);
    }
  }
  return steps.filter(({ matters }) => matters);
}

/** Returns a function that adds an event which is no input to its step. */
function outputsIn(run: TracedRun, events: readonly TraceEvent[]): (step: Step, index: number) => void {
  const conflicting = conflictingOf(run);
  const delivered = new Set(events.flatMap((event) => (event.type === "delivered" ? event.message : [])));
  // What a client learns from votes may be wrong although every replica is right, so its replies always belong to the story.
  const showsReplies = run.clientsLearn === true || (events.at(-1)?.lane ?? 0) >= run.replicas;
  return (step, index) => {
    const [event, isConflicting] = [events[index]!, conflicting.includes(index)];
    step.events.push(index);
    step.isConflicting ||= isConflicting;
    step.isLandmark ||= event.type === "noted" && event.note === "leader";
    if (event.type === "sent" && event.to < run.replicas) {
      step.sent.add(event.name);
      step.matters ||= delivered.has(index);
      return;
    }
    // A restarted replica reports its old decisions again.
    const isOld = event.type === "decided" && events[step.events[0]!]!.type === "started" && !isConflicting;
    const effect = isOld ? null : effectText(event, showsReplies, isConflicting);
    if (effect === null) return;
    step.effects.push(`It ${effect}`);
    step.matters = true;
  };
}

/** Returns null for an event that begins no step. `isAgain` is true for a restart, and for a message that has arrived before. */
function inputText(index: number, run: TracedRun, isAgain: boolean): string | null {
  const event = run.events[index]!;
  const replica = `replica ${event.lane}`;
  switch (event.type) {
    case "delivered": {
      const { lane, name, content } = run.events[event.message] as Extract<TraceEvent, { type: "sent" }>;
      if (lane >= run.replicas) return `${replica} gets from client ${lane - run.replicas}: request ${content}`;
      return `${replica} gets ${isAgain ? "a duplicate " : ""}from replica ${lane}: ${name} ${withoutPayloads(content)}`.trim();
    }
    case "timer":
      return timeoutText([event]);
    case "crashed":
      return `${replica} crashes${event.lost === 0 ? "" : `, and loses ${lostText(index, run)}`}`;
    case "started":
      return `${replica} ${isAgain ? "restarts" : "starts"}`;
    case "synced":
      return `${replica} syncs its journal`;
    case "link":
      return `${replica} learns that its link to replica ${event.peer} is ${event.up ? "up" : "down"}`;
    case "peerDown":
      return `${replica} is told that replica ${event.peer} is down`;
    case "fault":
      return faultText(event.fault, run.events[index + 1]);
    default:
      return null;
  }
}

/** A crash may keep some records of a step and lose the others, so the lost ones are named. */
function lostText(crash: number, { events }: TracedRun): string {
  const journal: string[] = [];
  let lost: string[] = [];
  for (const event of events.slice(0, crash + 1).filter(({ lane }) => lane === events[crash]!.lane)) {
    if (event.type === "persisted") journal.push(event.name);
    if (event.type === "crashed") lost = journal.splice(journal.length - event.lost);
  }
  return `its last ${lost.length === 1 ? "record" : `${lost.length} records`} (${distinct(lost).join(", ")})`;
}

function voteText(name: string, { request, fields, result }: TracedVote): string {
  const vote = `${name} ${withoutPayloads(fields)}`.trim();
  return `votes on request ${request}: ${vote}${result === null ? "" : `, with the result ${withoutArrow(result)}`}`;
}

function acceptedText(index: number, { events, replicas }: TracedRun): string {
  const { lane, result } = events[index] as Extract<TraceEvent, { type: "returned" }>;
  const call = events.slice(0, index).findLast((event) => event.type === "called" && event.lane === lane);
  const request = call?.type === "called" ? ` for request ${call.request}` : "";
  return `Client ${lane - replicas} accepts a result${request}: ${withoutArrow(result)}`;
}

function timeoutText(timers: readonly Timer[]): string {
  const names = distinct(timers.map(({ name }) => `timer "${name}"`)).join(", ");
  return `replica ${timers[0]!.lane} ${timers.length > 1 ? `has a timer fire ${timers.length} times` : "times out"} (${names})`;
}

const wordsOf = (fault: Fault): string =>
  fault.type === "members"
    ? `change the members to ${fault.members.join(", ")}`
    : faultInWords(fault, (replica) => `replica ${replica}`);

/** A trace does not say which replica the operator has asked, but the `next` event is that replica's if it has reacted. */
function faultText(fault: Fault, next: TraceEvent | undefined): string | null {
  const words = wordsOf(fault);
  if (isTreachery(fault)) return `a traitor acts from now on: ${words}`;
  if (fault.type !== "transfer" && fault.type !== "members") return null;
  const hasReacted = next !== undefined && ["sent", "persisted", "violated"].includes(next.type);
  return `${hasReacted ? `replica ${next.lane}` : "a replica"} gets from the operator: ${words}`;
}

/** Crashes and restarts are events of their replicas. */
function timedFaultText(fault: Fault): string | null {
  if (fault.type === "crash" || fault.type === "restart") return null;
  const words = wordsOf(fault);
  return `${isTreachery(fault) ? "a traitor acts from now on" : "the fuzzer acts"}: ${words}`;
}

function effectText(event: TraceEvent, showsReplies: boolean, isConflicting: boolean): string | null {
  switch (event.type) {
    case "decided":
      return `decides ${event.command} at position ${event.position}`;
    case "violated":
      return event.check === "invariants" ? "fails in this step" : null;
    case "noted":
      return event.note === "leader" ? "becomes the leader" : null;
    case "executed":
      return isConflicting ? `executes request ${event.request}` : null;
    case "sent":
      if (event.vote !== undefined) return voteText(event.name, event.vote);
      return showsReplies && event.name === "reply" ? `replies to request ${event.content}` : null;
    default:
      return null;
  }
}
