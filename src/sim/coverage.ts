/** Counts how often a fuzzed run reaches rare states: those of the harness, and those that its protocol reports. */
import { type Capabilities, capabilitiesOf } from "../core/capabilities.ts";
import type { ReplicaSet } from "../core/ids.ts";
import type { Protocol } from "../core/protocol.ts";
import type { EngineState } from "../engine/host.ts";

type Applies = (capabilities: Capabilities) => boolean;

const always: Applies = () => true;
const executes: Applies = ({ registers }) => !registers;
const changesMembers: Applies = (capabilities) => capabilities.changesMembers;

/** The harness' own states, each with the protocols whose runs can reach it. */
const harnessStates = {
  "batch of several requests": always,
  "table of puts taken in": always,
  "table of puts executed": executes,
  "retry answered from its session": executes,
  "snapshot installed": ({ snapshots, registers }) => snapshots && !registers,
  "request for a range that has moved": () => false,
  "journal compacted": ({ snapshots }) => snapshots,
  restart: always,
  "crash between messages of a rare type": always,
  "message duplicated": ({ excludes }) => !excludes.includes("duplicate"),
  "read of an absent key": always,
  "pause in the writes": always,
  "service call answered from the idempotency cache": executes,
  "service call with a reused idempotency key": executes,
  "service call with an unmet condition": executes,
  "service call refused": executes,
  "service restored from a snapshot": ({ snapshots, registers }) => snapshots && !registers,
  "change to other members": changesMembers,
  "change to the same members": changesMembers,
} satisfies Record<EngineState, Applies> & Record<string, Applies>;

export type HarnessState = keyof typeof harnessStates;

/** Returns all states that a campaign should reach with this protocol. */
export const statesOf = (protocol: Protocol): string[] => [
  ...Object.entries(harnessStates).flatMap(([state, applies]) => (applies(capabilitiesOf(protocol)) ? [state] : [])),
  ...(protocol.probes ?? []),
];

export class Coverage {
  /** How often each state was reached. */
  readonly counts = new Map<string, number>();
  #members: ReplicaSet;
  #changes = 0;

  /** `members` are the cluster's first members. */
  constructor(members: ReplicaSet) {
    this.#members = members;
  }

  reached(state: HarnessState): void {
    this.#count(state);
  }

  /** This is `Env.probe`. */
  readonly probe = (state: string): void => {
    if (!this.counts.has(state) && (typeof state !== "string" || !/^.+$/.test(state)))
      throw new TypeError(`probe(${JSON.stringify(state)}): allowed: a line of text that names a state`);
    this.#count(state);
  };

  /** Every replica reports each change, so only the first report counts. */
  membersChanged(members: ReplicaSet, change: number): void {
    if (change <= this.#changes) return;
    this.reached(members === this.#members ? "change to the same members" : "change to other members");
    this.#members = members;
    this.#changes = change;
  }

  #count(state: string): void {
    this.counts.set(state, (this.counts.get(state) ?? 0) + 1);
  }
}
