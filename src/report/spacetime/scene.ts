/** Selects the part of a run that a space-time diagram shows, and computes where everything goes. */
import type { Micros } from "../../sdk/core/ids.ts";
import type { Lane, TracedRun, TraceEvent } from "../../hosts/sim/trace.ts";
import { axisOf, type Axis } from "./axis.ts";
import { bandsOf } from "./faults.ts";
import { Room } from "./room.ts";
import { causesOf } from "./steps.ts";

export interface Scene {
  readonly run: TracedRun;
  readonly axis: Axis;
  /** The position of each lane, in px from the left. */
  readonly xs: readonly number[];
  /** The width of the margin. */
  readonly gutter: number;
  readonly width: number;
  readonly room: Room;
  readonly matters: readonly boolean[];
  /** If this is true, clients and all that does not matter are left out, which leaves a row for each event. */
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
const gutters = { faults: 230, none: 84 };
/** The window of a small laptop. Sites move closer to fit it, as long as their labels keep some room. */
export const windowWidth = 1036;
const site = { least: 155, most: 313 };
/** The space after the last site. */
const edge = 24;
/** The distance between the clients of a site, and from the last to their replica, relative to a site's width. */
const clientShare = 0.36;

/** With a `focus`, the scene has only those events, and the faults since the first of them. */
export const sceneOf = (run: TracedRun, focus?: ReadonlySet<number>): Scene => {
  const { events, replicas } = run;
  const causes = causesOf(events, replicas);
  const { deliveries } = causes;
  // The nodes of `exec:` do not say what a message has caused.
  const all = run.clientNames === undefined ? causes.matters : events.map(() => true);
  const matters = focus ? events.map(({ type }, index) => focus.has(index) || ofFaults.has(type)) : all;
  const [first, end] = focus ? [Math.min(...focus), Math.max(...focus) + 1] : windowOf(events, matters);
  const shown: number[] = [];
  for (let index = first; index < end; index++) if (matters[index]!) shown.push(index);
  const axis = axisOf(
    shown.map((index) => ({
      at: events[index]!.at,
      column: focus && events[index]!.type !== "sent" ? 0 : columnOf(run, index),
      above: events[index]!.type === "violated" ? 1 : focus && events[index]!.type === "delivered" ? 1.5 : 0,
    })),
    top + 24,
  );
  const rows = new Map(shown.map((index, i) => [index, axis.ys[i]!]));
  const [from, until] = [events[first]?.at ?? 0, events[end - 1]?.at ?? 0];
  const faulty = bandsOf(run).some((band) => band.until >= from && band.from <= until);
  const gutter = faulty ? gutters.faults : gutters.none;
  const { xs, width } = lanesOf(focus ? { ...run, clients: replicas } : run, gutter);
  const y = (index: number): number => {
    if (index < first) return top + 8;
    if (index >= end) return axis.height - 8;
    return rows.get(index) ?? axis.yOf(events[index]!.at);
  };
  return {
    run,
    axis,
    xs,
    gutter,
    width,
    room: new Room(width, xs.slice(0, replicas)),
    matters,
    isFocused: focus !== undefined,
    deliveries,
    first,
    end,
    y,
  };
};

const windowOf = (events: readonly TraceEvent[], matters: readonly boolean[]): [first: number, end: number] => {
  const violation = events.findIndex(({ type }) => type === "violated");
  const shown = matters.flatMap((matter, index) => (matter ? [index] : []));
  const last = violation === -1 ? shown.length - 1 : Math.min(shown.length - 1, shown.indexOf(violation) + after);
  const end = last === shown.length - 1 ? events.length : shown[last]! + 1;
  return [last < most ? 0 : shown[last - most + 1]!, end];
};

/** A site's replica and clients share a column, so their labels need separate rows. Faults use the margin. */
const columnOf = ({ events, replicas }: TracedRun, index: number): number | null => {
  const event = events[index]!;
  switch (event.type) {
    case "sent":
    case "persisted":
    case "decided":
    case "synced":
    case "returned":
      return null;
    case "executed":
      return executesMore(events, index) ? null : event.lane;
    case "delivered":
      return event.lane >= replicas || events[event.message]!.lane >= replicas ? null : event.lane;
    case "fault":
      return -1;
    default:
      return event.lane >= replicas ? (event.lane - replicas) % replicas : event.lane;
  }
};

/** Returns whether the same step has already executed something. All of a step's executions share one label. */
export const executesMore = (events: readonly TraceEvent[], index: number): boolean => {
  let before = index - 1;
  while (events[before]?.type === "decided") before--;
  return events[before]?.type === "executed" && events[before]!.lane === events[index]!.lane;
};

/** Lays out one site after another, each with its clients and then its replica. */
const lanesOf = ({ replicas, places, clients }: TracedRun, gutter: number): { xs: number[]; width: number } => {
  const perSite = places === undefined ? clients / replicas : Math.ceil(clients / replicas);
  const [least, most] = [site.least, site.most].map((width) => width * (1 + clientShare * Math.max(0, perSite - 1)));
  const siteWidth = Math.floor(Math.min(most!, Math.max(least!, (windowWidth - gutter - edge) / replicas)));
  const clientWidth = (siteWidth * clientShare) / (1 + clientShare * Math.max(0, perSite - 1));
  const left = gutter + 12;
  const xs: number[] = [];
  for (let replica = 0; replica < replicas; replica++)
    xs[replica] = Math.round(left + replica * siteWidth + perSite * clientWidth);
  for (let client = 0; client < clients; client++) {
    xs[replicas + client] = Math.round(
      left + (client % replicas) * siteWidth + Math.floor(client / replicas) * clientWidth,
    );
  }
  return { xs, width: gutter + replicas * siteWidth + edge };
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
