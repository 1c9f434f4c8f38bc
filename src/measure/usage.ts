import type { Micros } from "../core/ids.ts";

/**
 * What a node of a live run used of its machine in the measured window: its thread, or of a process the one that takes
 * turns.
 */
export interface Usage {
  readonly window: Micros;
  /** Time in which it ran on a core; NaN: not known. */
  readonly cpu: Micros;
  /** Time in which it had something to do, running or waiting for a core. */
  readonly busy: Micros;
  /** CPU time of its whole process, where it has one of its own; else 0. */
  readonly process: Micros;
  /** Garbage collection: how often, and for how long all else in the thread stood still. */
  readonly pauses: { readonly count: number; readonly total: Micros; readonly longest: Micros };
  /** Absent if the node runs an older version. */
  readonly disk?: DiskTime;
}

/** How many groups of records a replica made durable, and how long its disk took for them. */
export interface DiskTime {
  readonly syncs: number;
  readonly busy: Micros;
}

export const diskTimeSince = (earlier: DiskTime, later: DiskTime): DiskTime => ({
  syncs: later.syncs - earlier.syncs,
  busy: later.busy - earlier.busy,
});

/** The use of disks and links in the measured window. */
export interface IoUsage {
  /** By replica; null if unknown. */
  readonly disks: readonly (DiskTime | null)[];
  /** By sender and receiver: how long the link needs to transmit what was sent. It is 0 if bandwidth is unlimited. */
  readonly links: readonly (readonly Micros[])[];
}

/** CPU time over the cores that the coordinator may use, in the measured window. */
export interface MachineUsage {
  readonly window: Micros;
  readonly cores: number;
  /** Of all programs; null: not known. */
  readonly all: Micros | null;
  /** What a hypervisor gave to other machines. */
  readonly stolen: Micros;
  /** The coordinator's process, with all its threads. */
  readonly coordinator: Micros;
}
