/** Computes the horizontal positions and the rows of the timeline of a linearizability violation. */
import { answerLine, callLine, type FaultEvent } from "../../check/history.ts";
import type { ViewedOperation, ViewedStep, WitnessView } from "../../check/linearizability/witness-view.ts";
import type { Fault } from "./faults.ts";
import { fitted } from "./label.ts";

/** A long label gets at least this many px. */
const barLabel = 120;
const stateLabel = 52;
const padding = 16;
const eventGap = 10;
const badgeGap = 3;
/** The room after the culprit's return. */
const afterwards = 28;
/** Only the latest faults are drawn. */
const faultsShown = 6;

/** A `blocked` operation cannot follow the order. An `open` one could, but would not help. */
export type Kind = "placed" | "blocked" | "open";

/** An operation as it is drawn. Positions are in px from the left end of the axis. */
export interface Bar {
  readonly operation: ViewedOperation;
  readonly kind: Kind;
  readonly label: string;
  readonly from: number;
  /** The operation `returned` within the picture, returned `later` than the culprit, or has an `unknown` outcome. */
  readonly end: "returned" | "later" | "unknown";
  readonly to: number;
  /** Where it takes effect, if it is part of the order. */
  readonly point: number | undefined;
  readonly step: ViewedStep | undefined;
  /** Its lane within the row of its process. */
  readonly lane: number;
}

/** A part of the order over which the state stays the same. */
export interface Segment {
  readonly state: string;
  readonly label: string;
  readonly from: number;
  readonly to: number;
}

/** A fault as it is drawn. It may have begun before the picture, and may last beyond it. */
export interface FaultBar {
  readonly fault: Fault;
  readonly label: string;
  readonly from: number;
  readonly to: number;
  readonly beganEarlier: boolean;
  readonly lastsLonger: boolean;
  readonly lane: number;
}

export interface Layout {
  readonly faults: readonly FaultBar[];
  readonly width: number;
  readonly rows: readonly {
    readonly process: number;
    readonly name: string;
    readonly lanes: number;
    readonly bars: readonly Bar[];
  }[];
  readonly segments: readonly Segment[];
  /** The calls and returns in the order of lines, with their recorded times in ns. */
  readonly events: readonly { readonly line: number; readonly time: number | null; readonly x: number }[];
  /** Where the culprit returns. */
  readonly refuted: number;
}

/** A point on the axis at which something is drawn. */
interface Mark {
  /** The line number. The instant at which an operation takes effect lies between two lines. */
  readonly at: number;
  readonly event: { readonly line: number; readonly time: number | null } | undefined;
  /** The width of what is drawn around it. */
  readonly width: number;
  x: number;
}

/** A minimum distance between two marks. */
interface Distance {
  readonly from: Mark;
  readonly to: Mark;
  readonly width: number;
}

interface Draft {
  readonly operation: ViewedOperation;
  readonly kind: Kind;
  readonly call: Mark;
  readonly back: Mark;
  readonly point: Mark | undefined;
  readonly step: ViewedStep | undefined;
}

/**
 * Lays out the last `count` steps and all operations outside the order. Every call, return and step gets its own
 * position, in the order of lines and with room for its label. The rest of `width` is distributed in proportion to
 * time.
 */
export const layout = (view: WitnessView, count: number, width: number, faults: readonly Fault[] = []): Layout => {
  const culprit = view.cannotFollow[0]!;
  const steps = view.steps.slice(view.steps.length - count);
  const edge: Mark = { at: Infinity, event: undefined, width: 2 * afterwards, x: 0 };
  const points = pointsOf(steps, culprit);
  const drafts = [
    ...steps.map((step, i) =>
      draft(step, step.number === view.culpritStep ? "blocked" : "placed", culprit, edge, points[i], step),
    ),
    ...view.cannotFollow
      .slice(steps.some((step) => step.number === view.culpritStep) ? 1 : 0)
      .map((one) => draft(one, "blocked", culprit, edge)),
    ...view.open.map((one) => draft(one, "open", culprit, edge)),
  ];
  const events = drafts.flatMap(({ call, back }) => (back === edge ? [call] : [call, back]));
  const spans = spansOf(faults, events, culprit, edge);
  const ends = spans.flatMap(({ from, to }) => [from, to]).filter((mark) => mark !== edge);
  const marks = [...new Set([...events, ...points, ...ends])].sort((a, b) => a.at - b.at);
  marks.push(edge);

  const start = view.steps[view.steps.length - count - 1]?.state ?? view.stateBefore;
  const runs = runsOf(start, steps, points, marks[0]!, edge);
  position(marks, [
    ...drafts.map(({ operation, call, back }) => ({ from: call, to: back, width: roomFor(operation.text, barLabel) })),
    ...spans.map(({ fault, from, to }) => ({ from, to, width: roomFor(fault.name, barLabel) + padding })),
    ...runs.map(({ state, from, to }) => ({ from, to, width: roomFor(state, stateLabel) })),
  ]);
  spread(marks, width);

  const bars = drafts.map((one): Bar => ({
    operation: one.operation,
    kind: one.kind,
    label: inside(one.operation.text, one.call, one.back),
    from: one.call.x,
    end: one.back !== edge ? "returned" : one.operation.returned === Infinity ? "unknown" : "later",
    to: one.back.x,
    point: one.point?.x,
    step: one.step,
    lane: 0,
  }));
  return {
    width: edge.x,
    faults: inLanes(
      spans.map(({ fault, from, to, beganEarlier }) => ({
        fault,
        label: faultLabel(fault, to.x - from.x - 2 * padding),
        from: from.x,
        to: to.x,
        beganEarlier,
        lastsLonger: to === edge,
      })),
    ),
    rows: rowsOf(bars),
    segments: runs.map(({ state, from, to }) => ({ state, label: inside(state, from, to), from: from.x, to: to.x })),
    events: marks.flatMap(({ event, x }) => (event === undefined ? [] : [{ ...event, x }])),
    refuted: marks.find(({ at }) => at === culprit.returned)!.x,
  };
};

/** Returns the faults that overlap the picture, with marks for their ends. */
const spansOf = (faults: readonly Fault[], events: readonly Mark[], culprit: ViewedOperation, edge: Mark) => {
  if (faults.length === 0) return [];
  const sorted = events.toSorted((a, b) => a.at - b.at);
  const first = sorted[0]!;
  const placeOf = ({ position, time }: FaultEvent): number =>
    position ?? (time === null ? NaN : (sorted.findLast(({ event }) => event!.time! <= time)?.at ?? -Infinity) + 0.25);
  const markOf = (event: FaultEvent): Mark => ({
    ...eventAt(placeOf(event), event.line, event.time),
    // One event without a time would hide the times of all.
    ...(event.time === null && culprit.calledAt !== null && { event: undefined }),
  });
  return faults
    .filter(({ from, to }) => placeOf(from) < culprit.returned && (to === null || placeOf(to) > first.at))
    .slice(-faultsShown)
    .map((fault) => {
      const beganEarlier = placeOf(fault.from) < first.at;
      const to = fault.to === null || placeOf(fault.to) > culprit.returned ? edge : markOf(fault.to);
      return { fault, from: beganEarlier ? first : markOf(fault.from), to, beganEarlier };
    });
};

const roomFor = (text: string, most: number): number => fitted(text, most).width + padding;

/** Returns the name of a fault, and its details if enough of them fit. */
const faultLabel = ({ name, detail }: Fault, width: number): string => {
  const head = fitted(name, width);
  const room = width - head.width - padding;
  return detail === "" || room < stateLabel ? head.text : `${name}: ${fitted(detail, room).text}`;
};

const inside = (text: string, from: Mark, to: Mark): string => fitted(text, to.x - from.x - padding).text;

const eventAt = (at: number, line: number, time: number | null): Mark => ({
  at,
  event: { line, time },
  width: eventGap,
  x: 0,
});

const draft = (
  operation: ViewedOperation,
  kind: Kind,
  culprit: ViewedOperation,
  edge: Mark,
  point?: Mark,
  step?: ViewedStep,
): Draft => {
  const { called, calledAt, returned, returnedAt } = operation;
  return {
    operation,
    kind,
    call: eventAt(called, callLine(operation), calledAt),
    back: returned <= culprit.returned ? eventAt(returned, answerLine(operation), returnedAt) : edge,
    point,
    step,
  };
};

/**
 * Puts each step halfway between its earliest instant, when it and all before it have been called, and its latest, when
 * it or a later step returns.
 */
const pointsOf = (steps: readonly ViewedStep[], culprit: ViewedOperation): Mark[] => {
  const latest: number[] = [];
  let limit = culprit.returned;
  for (const step of steps.toReversed()) latest.unshift((limit = Math.min(limit, step.returned)));
  let earliest = -Infinity;
  return steps.map(({ called, number }, i) => {
    earliest = Math.max(earliest, called);
    return { at: (earliest + latest[i]!) / 2, event: undefined, width: badgeWidth(number) + badgeGap, x: 0 };
  });
};

/** Returns the width in px of a step's round badge. */
export const badgeWidth = (number: number): number => Math.max(16, String(number).length * 7.5 + 6);

/** Returns the successive states, each from the step that produced it to the next that changes it. */
const runsOf = (before: string, steps: readonly ViewedStep[], points: readonly Mark[], start: Mark, edge: Mark) => {
  const runs = [{ state: before, from: start }];
  steps.forEach(({ state }, i) => state !== runs.at(-1)!.state && runs.push({ state, from: points[i]! }));
  return runs.map(({ state, from }, i) => ({ state, from, to: runs[i + 1]?.from ?? edge }));
};

const position = (marks: readonly Mark[], distances: readonly Distance[]): void => {
  const ending = Map.groupBy(distances, ({ to }) => to);
  marks.forEach((mark, i) => {
    const before = marks[i - 1];
    const least = before === undefined ? 0 : before.x + (before.width + mark.width) / 2;
    mark.x = Math.max(least, ...(ending.get(mark) ?? []).map(({ from, width }) => from.x + width));
  });
};

/** Distributes the rest of `width` in proportion to time, or evenly if times are missing and between two events. */
const spread = (marks: readonly Mark[], width: number): void => {
  const left = width - marks.at(-1)!.x;
  const times = timesOf(marks);
  const [first, last] = [times[0]!, times.at(-1)!];
  if (left > 0 && last > first) marks.forEach((mark, i) => (mark.x += (left * (times[i]! - first)) / (last - first)));
};

/**
 * Returns a time for each mark. Times never decrease, because clocks may disagree with the order of lines, which
 * decides.
 */
const timesOf = (marks: readonly Mark[]): number[] => {
  const events = marks.flatMap(({ event }, i) => (event === undefined ? [] : [{ i, time: event.time }]));
  if (events.some(({ time }) => time === null)) return marks.map((_, i) => i);
  const times = [events[0]!.time!];
  let before = 0;
  for (const { i, time } of events.slice(1)) {
    const from = times[before]!;
    const gap = Math.max(0, time! - from) / (i - before);
    for (let j = before + 1; j <= i; j++) times[j] = from + gap * (j - before);
    before = i;
  }
  return marks.map((_, i) => times[Math.min(i, before)]!);
};

/**
 * Returns a row per process. A row has several lanes if the process continued after an operation with an unknown
 * outcome.
 */
const rowsOf = (bars: readonly Bar[]): Layout["rows"] =>
  [...Map.groupBy(bars, ({ operation }) => operation.process)]
    .sort(([a], [b]) => a - b)
    .map(([process, own]) => {
      const placed = inLanes(own);
      return { process, name: own[0]!.operation.client ?? `process ${process}`, lanes: lanesOf(placed), bars: placed };
    });

export const lanesOf = (bars: readonly { readonly lane: number }[]): number =>
  Math.max(0, ...bars.map(({ lane }) => lane + 1));

/** Puts each bar into the first lane in which it overlaps no other. */
const inLanes = <T extends { readonly from: number; readonly to: number }>(
  bars: readonly T[],
): (T & { lane: number })[] => {
  const ends: number[] = [];
  return bars
    .toSorted((a, b) => a.from - b.from)
    .map((bar) => {
      const free = ends.findIndex((end) => end < bar.from);
      const lane = free < 0 ? ends.length : free;
      ends[lane] = bar.to;
      return { ...bar, lane };
    });
};
