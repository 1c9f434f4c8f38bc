/** The graph of causes behind `--explain`. Each cause knows only the one before it, so those that led nowhere are garbage. */
import type { Micros } from "../../../sdk/core/ids.ts";

export const stepKinds = ["message", "disk", "cpu", "link", "timer", "wait"] as const;

export interface Place {
  /** The number of a node, or -1 for a client. */
  readonly id: number;
  readonly site: number;
}

/** A span of time at whose end a replica or a client could go on. */
export interface Cause {
  readonly kind: (typeof stepKinds)[number];
  readonly name: string;
  readonly start: Micros;
  readonly end: Micros;
  /** For a message, `place` is its receiver. Other causes begin and end at the same place. */
  readonly from: Place;
  readonly place: Place;
  /** The operations on whose way it lies. */
  readonly owners: readonly Operation[];
  /** It ends when this cause starts. */
  parent: Cause | null;
  /** This is true for a timer that was postponed. */
  readonly isTimeout?: boolean;
  readonly depth: number;
  /** Orders the causes that end in the same instant. */
  order: number;
}

/** A client waits for an operation, which is one request, except in a transaction or a scan of several ranges. */
export interface Operation {
  readonly client: Place;
  readonly began: Micros;
  ended: Micros;
  /** The name of the command that has its latest request, or else the name of that request. */
  name: string;
  path: "fast" | "slow" | undefined;
  /** The node that got its latest request, or null if that went to all. */
  asked: number | null;
  /** The causes on its way, from its call on, and those of them in which a replica decided it. */
  visits: Cause[];
  decisions: Cause[];
}

/** Returns a cause and those before it, the latest first. */
export function* chainTo<T extends { readonly parent: T | null }>(last: T | null): Generator<T> {
  for (let cause = last; cause !== null; cause = cause.parent) yield cause;
}
