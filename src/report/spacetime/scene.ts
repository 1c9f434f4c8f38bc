/** Selects the part of a run that a space-time diagram shows, and computes where everything goes. */
import type { Micros } from "../../sdk/core/ids.ts";
import type { Lane, TracedRun, TraceEvent } from "../../hosts/sim/trace.ts";
import { advance, boldAdvance } from "../figures/font.ts";
import { axisOf, type Axis } from "./axis.ts";
import { bandsOf } from "./faults.ts";
import { causesOf } from "./steps.ts";

export interface Scene {
  readonly run: TracedRun;
  readonly axis: Axis;
  /** The lanes that are drawn, from left to right. */
  readonly lanes: readonly Lane[];
  /** The position of each of those, in px from the left. */
  readonly xs: readonly number[];
  /** If this is true, the lanes stand close together and have short names, to leave room for the labels on a phone. */
  readonly isNarrow: boolean;
  /** The width of the margin. */
  readonly gutter: number;
  /** The width of the margin and all lanes. */
  readonly width: number;
  /** The labels begin here, after the numbers of the steps. */
  readonly labelsAt: number;
  /** Maps the first event that is drawn of each step to the step's number in the story. */
  readonly numbers: ReadonlyMap<number, number>;
  /** The events that have a row for a label. */
  readonly labelled: ReadonlySet<number>;
  /** The widths of the labels that have been written so far. */
  readonly labelWidths: number[];
  readonly matters: readonly boolean[];
  /** If this is true, clients and all that does not matter are left out. */
  readonly isFocused: boolean;
  readonly deliveries: ReadonlyMap<number, readonly number[]>;
  /** The events in [first, end) are drawn. */
  readonly first: number;
  readonly end: number;
  /** Returns an event's position in px from the top, or the nearest edge if it is outside the window. */
  y(event: number): number;
}

/** At most this many events are drawn, namely the last ones. Only a few follow the first violation. */
const most = 600;
const after = 20;

const ofFaults = new Set<TraceEvent["type"]>(["fault", "crashed", "started"]);

export const top = 56;
/** The width of the margin with and without faults. */
const gutters = { faults: 130, none: 76 };
/** The room in px for a replica's line and its name. */
const replicaWidths = { wide: 96, narrow: 24 };

/** The indexes of the events of each step of the story. */
export type Steps = readonly (readonly number[])[];

/** With a `focus`, the scene has only those events, and the faults since the first of them. Only a scene with few decisions can label them. */
export const sceneOf = (
  run: TracedRun,
  steps: Steps,
  focus: ReadonlySet<number> | undefined,
  labelsDecisions: boolean,
  isNarrow: boolean,
): Scene => {
  const { events, replicas } = run;
  const causes = causesOf(events, replicas);
  const { deliveries } = causes;
  // The nodes of `exec:` do not say what a message has caused.
  const all = run.clientNames === undefined ? withInputs(causes.matters, steps, events) : events.map(() => true);
  const [first, end] = focus ? [Math.min(...focus), Math.max(...focus) + 1] : windowOf(events, all);
  const involved = lanesIn(
    events.filter(({ type }, index) => (focus ? focus.has(index) : index < end && (all[index]! || type === "sent"))),
  );
  const matters = focus
    ? events.map(
        ({ type, lane }, index) => focus.has(index) || (ofFaults.has(type) && (lane < 0 || involved.has(lane))),
      )
    : all;
  const shown: number[] = [];
  for (let index = first; index < end; index++) if (matters[index]!) shown.push(index);
  const until = events[end - 1]?.at ?? 0;
  const isLost = (index: number, event = events[index]!): boolean =>
    event.type === "sent" && !deliveries.has(index) && event.due <= until;
  const numbers = new Map<number, number>();
  for (const [at, step] of steps.entries()) {
    const drawn = step.find((index) => matters[index]! && index >= first && index < end);
    if (drawn !== undefined) numbers.set(drawn, at + 1);
  }
  const labelled = new Set(
    shown.filter((index) =>
      events[index]!.type === "decided" ? labelsDecisions : hasLabel(run, index, isLost(index), focus !== undefined),
    ),
  ).union(numbers);
  const axis = axisOf(
    shown.map((index) => ({ at: events[index]!.at, hasLabel: labelled.has(index) })),
    top + 24,
  );
  const rows = new Map(shown.map((index, i) => [index, axis.ys[i]!]));
  const from = events[first]?.at ?? 0;
  const faulty = bandsOf(run).some((band) => band.until >= from && band.from <= until);
  const gutter = faulty ? gutters.faults : gutters.none;
  const { lanes, xs, width } = layoutOf(run, involved, gutter, isNarrow);
  const y = (index: number): number => {
    if (index < first) return top + 8;
    if (index >= end) return axis.height - 8;
    return rows.get(index) ?? axis.yOf(events[index]!.at);
  };
  return {
    run,
    axis,
    lanes,
    xs,
    isNarrow,
    gutter,
    width,
    labelsAt: width + (numbers.size === 0 ? 0 : Math.ceil(boldAdvance(`${steps.length}.`, 12)) + 8),
    numbers,
    labelled,
    labelWidths: [],
    matters,
    isFocused: focus !== undefined,
    deliveries,
    first,
    end,
    y,
  };
};

/** The story also tells steps of which nothing came, and a reader must find each of them in the diagram. */
const withInputs = (matters: readonly boolean[], steps: Steps, events: readonly TraceEvent[]): boolean[] => {
  const told = [...matters];
  for (const [input] of steps) {
    const event = events[input!]!;
    told[input!] = true;
    if (event.type === "delivered") told[event.message] = true;
  }
  return told;
};

/** Returns the lanes that take part in these events. Every replica starts, so that alone is no part. */
const lanesIn = (events: readonly TraceEvent[]): Set<Lane> =>
  new Set(
    events.flatMap((event) =>
      event.type === "sent" ? [event.lane, event.to] : event.type === "started" && event.at === 0 ? [] : event.lane,
    ),
  );

const windowOf = (events: readonly TraceEvent[], matters: readonly boolean[]): [first: number, end: number] => {
  const violation = events.findIndex(({ type }) => type === "violated");
  const shown = matters.flatMap((matter, index) => (matter ? [index] : []));
  const last = violation === -1 ? shown.length - 1 : Math.min(shown.length - 1, shown.indexOf(violation) + after);
  const end = last === shown.length - 1 ? events.length : shown[last]! + 1;
  return [last < most ? 0 : shown[last - most + 1]!, end];
};

/** A message between replicas is labelled where it arrives, or else where it was sent. So is one that a client learns from. */
const hasLabel = (
  { events, replicas, clientsLearn }: TracedRun,
  index: number,
  isLost: boolean,
  isFocused: boolean,
): boolean => {
  const event = events[index]!;
  switch (event.type) {
    case "persisted":
    case "synced":
      return false;
    case "started":
      return event.at > 0;
    case "executed":
      return isFocused || !executesMore(events, index);
    case "sent":
      return isLost && event.lane < replicas && event.to < replicas;
    case "delivered":
      return (event.lane < replicas || clientsLearn === true) && events[event.message]!.lane < replicas;
    default:
      return true;
  }
};

/** Returns whether the same step has already executed something. All of a step's executions share one label. */
export const executesMore = (events: readonly TraceEvent[], index: number): boolean => {
  let before = index - 1;
  while (events[before]?.type === "decided") before--;
  return events[before]?.type === "executed" && events[before]!.lane === events[index]!.lane;
};

/** Lays out one site after another, each with its clients and then its replica. */
const layoutOf = (
  { replicas, clientNames = [] }: TracedRun,
  involved: ReadonlySet<Lane>,
  gutter: number,
  isNarrow: boolean,
) => {
  const clientWidth = Math.ceil(Math.max(20, ...clientNames.map((name) => advance(name, 13)))) + (isNarrow ? 0 : 6);
  const lanes = [...involved]
    .filter((lane) => lane >= 0)
    .sort((a, b) => (a % replicas) - (b % replicas) || Number(a < replicas) - Number(b < replicas) || a - b);
  const xs: number[] = [];
  let width = gutter;
  for (const lane of lanes) {
    const room = lane < replicas ? replicaWidths[isNarrow ? "narrow" : "wide"] : clientWidth;
    xs[lane] = Math.round(width + room / 2);
    width += room;
  }
  return { lanes, xs, width };
};

/** Returns, for example, `replica 0`, `client 3`, `partition 1, replica 0` or `manager 2`. */
export const laneName = ({ replicas, places, clientNames }: TracedRun, lane: Lane): string => {
  if (clientNames !== undefined) return clientNames[lane - replicas] ?? `n${lane}`;
  if (lane >= replicas) return `client ${lane - replicas}`;
  if (places === undefined) return `replica ${lane}`;
  const { group, replica } = places[lane]!;
  return group === places.at(-1)!.group ? `manager ${replica}` : `partition ${group}, replica ${replica}`;
};

/** Formats a time in ms with one decimal. */
export const clock = (at: Micros): string => `${(at / 1000).toFixed(1)} ms`;
