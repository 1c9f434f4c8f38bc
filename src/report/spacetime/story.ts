/** Tells a short run that ends in a violation as a numbered list of steps, in the way that a textbook gives a counterexample. */
import type { TracedRun, TraceEvent } from "../../hosts/sim/trace.ts";
import { focusOf } from "./focus.ts";
import { messageText } from "./labels.ts";
import { stepsOf } from "./steps.ts";

/** A longer run is easier to follow in its diagram. */
const maxSteps = 50;

/** The settings that the fuzzer has drawn for a run. */
interface Drawn {
  readonly options?: object | undefined;
  readonly readBy?: string | undefined;
}

/** Returns the lines of the story, or none if it would be too long. Lanes must be replicas, so partitions have no story. */
export function storyOf(run: TracedRun, { options = {}, readBy = "log" }: Drawn): string[] {
  const end = run.events.findIndex(({ type }) => type === "violated");
  if (end < 0 || run.places !== undefined) return [];
  const events = run.events.slice(0, end + 1);
  const stepOf = stepsOf(events, run.replicas);
  const conflicting = focusOf(run)?.conflicting ?? [];
  const showsReplies = run.events[end]!.lane >= run.replicas;
  const steps = new Map<number, string[]>();
  const sent = new Map<number, Set<string>>();
  const crashed = new Set<number>();
  for (const [index, event] of events.entries()) {
    if (event.lane < 0 || event.lane >= run.replicas) continue;
    if (event.type === "crashed") crashed.add(event.lane);
    const step = event.type === "crashed" ? index : stepOf[index]!;
    // A restarted replica reports its old decisions again.
    const isRepeated = events[step]!.type === "started" && !conflicting.includes(index);
    if (step !== index && isRepeated) continue;
    if (event.type === "sent" && event.to < run.replicas) {
      sent.set(step, (sent.get(step) ?? new Set()).add(event.name));
      continue;
    }
    const text =
      step === index ? inputText(event, run, crashed) : effectText(event, showsReplies, conflicting.includes(index));
    if (text === null) continue;
    if (!steps.has(step)) steps.set(step, step === index ? [] : [subjectOf(events[step]!)]);
    steps.get(step)!.push(text);
  }
  if (steps.size > maxSteps) return [];
  const numbers = [...steps.keys()];
  const lines = [...steps].flatMap(([step, [input, ...effects]], at) => [
    `${String(at + 1).padStart(2)}. ${input}${sent.has(step) ? `; it sends ${[...sent.get(step)!].join(", ")}` : ""}`,
    ...effects.map((effect) => `      It ${effect}.`),
  ]);
  const culprits = [...new Set(conflicting.map((index) => numbers.indexOf(stepOf[index]!) + 1))].filter(Boolean);
  const settings = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  if (readBy !== "log") settings.push(`${readBy} reads`);
  return [
    ...(settings.length === 0 ? [] : [`With ${settings.join(", ")}:`]),
    ...lines,
    ...(culprits.length > 1 ? [`Steps ${culprits.sort((a, b) => a - b).join(" and ")} contradict each other.`] : []),
    "Other messages are lost or late. Those that a replica sends to itself are not listed.",
  ];
}

/** Returns null for the inputs that are listed only if they have an effect. */
function inputText(event: TraceEvent, run: TracedRun, crashed: ReadonlySet<number>): string | null {
  const replica = `replica ${event.lane}`;
  switch (event.type) {
    case "delivered": {
      const { lane, name, content } = run.events[event.message] as Extract<TraceEvent, { type: "sent" }>;
      if (lane >= run.replicas) return `${replica} gets request ${content}`;
      return `${replica} gets from replica ${lane}: ${messageText(name, content)}`;
    }
    case "timer":
      return `${replica} times out (timer "${event.name}")`;
    case "crashed":
      return `${replica} crashes${event.lost === 0 ? "" : ", and loses the records that were not durable"}`;
    case "started":
      return crashed.has(event.lane) ? `${replica} restarts` : null;
    case "synced":
      return `${replica} syncs its journal`;
    case "peerDown":
      return `${replica} is told that replica ${event.peer} is down`;
    default:
      return null;
  }
}

const subjectOf = (input: TraceEvent): string =>
  input.type === "link"
    ? `replica ${input.lane} learns that its link to replica ${input.peer} is ${input.up ? "up" : "down"}`
    : `replica ${input.lane} starts`;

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
      return showsReplies && event.name === "reply" ? `replies to request ${event.content}` : null;
    default:
      return null;
  }
}
