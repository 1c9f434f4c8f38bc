/** Turns the lines of Jepsen's nemesis into faults with a beginning and an end. */
import type { FaultEvent } from "../../check/history.ts";
import { excerpt, onOneLine } from "../../sdk/core/spelling.ts";

export interface Fault {
  /** The operation that injected it, such as `start-partition`. */
  readonly name: string;
  /** The value that the nemesis reported, such as the nodes that it affected. */
  readonly detail: string;
  readonly from: FaultEvent;
  /** The line on which it was healed or, for a single action, completed. It is null if the fault never ended. */
  readonly to: FaultEvent | null;
}

/** paxbench uses the nemesis for these notes on its own histories. */
const notes = new Set(["cut", "sample"]);

/** Each verb that injects a lasting fault, and the verbs that end it. Jepsen has no rule for this, but these are usual. */
const endings = new Map(
  Object.entries({
    start: "stop end heal recover",
    partition: "stop end heal",
    isolate: "stop end heal",
    pause: "resume unpause stop heal",
    kill: "start restart recover stop heal",
    crash: "start restart recover stop heal",
    bump: "reset",
    strobe: "reset",
  }).map(([verb, ends]) => [verb, ends.split(" ")]),
);
const healing = new Set([...endings.values()].flat());

/** Splits a name such as `stop-partition` or `partition-stop` into its verb and its subject. */
const partsOf = (name: string): { readonly verb: string; readonly subject: string } => {
  const words = name.toLowerCase().split(/[-_ /]/);
  const verb = words.find((word) => healing.has(word)) ?? words.find((word) => endings.has(word)) ?? "";
  return { verb, subject: words.filter((word) => word !== verb && word !== "node").join("-") };
};

/** An operation with a subject ends only the faults that name it: `stop-partition` does not end `kill`. */
const ends = (name: string, fault: string): boolean => {
  const { verb, subject } = partsOf(name);
  return endings.get(partsOf(fault).verb)?.includes(verb) === true && fault.toLowerCase().includes(subject);
};

export const faultsOf = (events: readonly FaultEvent[]): Fault[] => {
  const faults: { -readonly [K in keyof Fault]: Fault[K] }[] = [];
  let open: typeof faults = [];
  const lines = events.filter(({ f }) => !notes.has(f));
  const startRestarts = lines.some(({ f }) => f === "kill");
  for (let i = 0; i < lines.length; i++) {
    // Jepsen writes one line when the nemesis starts an operation, and another when it has finished.
    const from = lines[i]!;
    const to = lines[i + 1]?.f === from.f ? lines[++i]! : from;
    const ended = open.filter((fault) => ends(from.f, fault.name));
    for (const fault of ended) fault.to = to;
    open = open.filter((fault) => fault.to === null);
    if (ended.length > 0) continue;
    // Jepsen's combined nemesis also restarts nodes that are running, with a bare `start`.
    const lasts = endings.has(partsOf(from.f).verb) && !(from.f === "start" && startRestarts);
    const fault = { name: from.f, detail: detailOf(to.value) || detailOf(from.value), from, to: lasts ? null : to };
    faults.push(fault);
    if (lasts) open.push(fault);
  }
  return faults;
};

const detailOf = (value: unknown): string => {
  if (value === null || value === undefined || value === "nil") return "";
  const text =
    typeof value === "string"
      ? value
      : JSON.stringify(value, (_, part: unknown) => (typeof part === "bigint" ? String(part) : part));
  return excerpt(onOneLine(text), 300);
};

/** Says on which lines a fault began and ended. */
export const faultSpan = ({ from, to }: Fault): string => {
  if (to === null) return `from line ${from.line}, never ended`;
  if (to.f !== from.f) return `from line ${from.line} until ${to.f} on line ${to.line}`;
  return to.line === from.line ? `line ${from.line}` : `lines ${from.line}–${to.line}`;
};
